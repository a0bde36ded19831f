using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Livepatch;

/// <summary>The administrator's own health check. The labs have the other checks.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class HealthReaderTests
{
    [Test]
    public void a_successful_check_has_no_complaint() => Assert.That(Ask("echo all well; exit 0"), Is.Null);

    [TestCase("echo looking; echo 'Größe: 0'", "Größe: 0")]
    [TestCase("echo 'the database is slow' >&2", "the database is slow")]
    [TestCase("echo 'db is slow'; echo 'Warning: old' >&2", "db is slow (on standard error: Warning: old)")]
    public void a_failed_check_is_quoted(string script, string said) =>
        Assert.That(Ask($"{script}; exit 3"), Is.EqualTo($"exit code 3: {said}"));

    [TestCase(@"#!/bin/sh\nexit 0\n", "644", "is not executable. Run: chmod +x ")]
    [TestCase(@"#!/bin/sh\r\nexit 0\r\n", "755", "CRLF")]
    [TestCase(@"#!/usr/bin/env sh\r\nexit 0\r\n", "755", "CRLF")]
    [TestCase(@"exit 0\n", "755", "does not begin with a line such as #!/bin/sh")]
    [TestCase("", "755", "does not begin with a line such as #!/bin/sh")]
    [TestCase(@"\357\273\277#!/bin/sh\nexit 0\n", "755", "byte order mark")]
    [TestCase(@"#! /bin/none -e\n", "755", "needs the interpreter /bin/none,")]
    public void a_run_and_check_say_why_a_program_cannot_be_started(string content, string mode, string why)
    {
        using var folder = new TempFolder();
        var file = folder.At("check");
        Shell.Run("sh", ["-c", "printf \"$2\" >\"$1\"; chmod $3 \"$1\"", "sh", file, content, mode]);

        var found = AdminProgram.CheckFiles(Parameters.Defaults with { HealthCheck = file }).Single();

        Assert.That(new HealthReader().RunCheck(file), Does.StartWith($"not run: {file} ").And.Contain(why));
        Assert.That(found.Why, Does.Contain(why));
    }

    [TestCase("/usr/bin/true", null)]
    [TestCase("/usr/bin/true -p secret", "\"/usr/bin/true …\" is not a file. The program gets no arguments")]
    [TestCase("/nowhere/tell -p secret", "/nowhere/tell … is not installed")]
    [TestCase("/usr/bin", "is a folder")]
    [TestCase("/nowhere/tell", "is not installed")]
    public void check_reports_a_path_that_names_no_program(string path, string? why) => Assert.That(
        AdminProgram.CheckFiles(Parameters.Defaults with { Notify = path }).SingleOrDefault()?.Why,
        why is null ? Is.Null : Does.Contain(why));

    [Test]
    public void a_failed_check_without_output_is_reported_with_its_exit_code() =>
        Assert.That(Ask("exit 9"), Is.EqualTo("exit code 9"));

    [Test]
    public void a_killed_check_has_failed() => Assert.That(Ask("kill -SEGV $$"), Does.Contain("signal 11"));

    [Test]
    public void a_missing_check_has_failed() =>
        Assert.That(new HealthReader().RunCheck("/nowhere/check"), Does.Contain("/nowhere/check"));

    [Test]
    public void a_check_cannot_read_an_answer() =>
        Assert.That(
            Ask("read -r answer && exit 0; echo no answer; exit 1"), Is.EqualTo("exit code 1: no answer"));

    // Otherwise, it would fail after a minute.
    [Test]
    public void a_check_that_must_end_is_killed_and_has_no_complaint() =>
        Assert.That(Ask("sleep 300", () => true), Is.Null);

    [Test]
    public void a_check_continues_if_it_is_unknown_whether_it_must_end()
    {
        var questions = 0;
        bool Fail()
        {
            questions++;
            throw new ToolFailedException("crm_mon", 102, "sorry");
        }

        Assert.That(Ask("sleep 5", Fail), Is.Null);
        Assert.That(questions, Is.Positive);
    }

    // Returns the failure, and what was kept of the output.
    private static string? Ask(string script, Func<bool>? mustEnd = null)
    {
        using var folder = new TempFolder();
        var file = Path.Combine(folder.Path, "check");
        Shell.WriteProgram(file, script);
        var failure = new HealthReader().RunCheck(file, mustEnd);
        Assert.That(failure, Is.Null.Or.Match("^(exit code|killed by signal) [0-9]+(: .message [0-9]+ of check,.*)?$"));
        return failure.Shown;
    }
}
