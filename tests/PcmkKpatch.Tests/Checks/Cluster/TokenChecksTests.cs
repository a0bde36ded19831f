using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class TokenChecksTests
{
    private static readonly DateTimeOffset s_night = new(2026, 1, 31, 22, 15, 0, TimeSpan.Zero);
    private static readonly Moment s_now = new(s_night, TimeSpan.FromHours(1));

    [Test]
    public void a_free_token_allows_a_run_and_a_missing_one_needs_an_administrator()
    {
        Assert.That(TokenChecks.Check(Token.Free, Parameters.Defaults, s_now), Is.Empty);
        Assert.That(TokenChecks.CheckPermission(Token.Free), Is.Empty);
        Assert.That(TokenChecks.CheckPermission(null).Single().Id, Is.EqualTo("token.missing"));
    }

    [Test]
    public void a_held_token_is_waited_for_and_an_overdue_one_needs_an_administrator()
    {
        Expect("token.held", Token.Held("b", "r", "boot", s_night.AddMinutes(-1)), isAction: false);
        Expect(
            "token.overdue",
            Token.Held("b", "r", "boot", s_night - Parameters.Defaults.LongestRun - TimeSpan.FromMinutes(1)),
            isAction: true);
    }

    [Test]
    public void a_halted_or_parked_rollout_needs_an_administrator()
    {
        Expect("token.parked", Token.Parked("b", "r", "boot", s_night, "oops"), isAction: true);
        Expect("token.halted", Token.Halted("b", "r", "boot", s_night, "oops"), isAction: true);
        Expect("token.unreadable", Token.Parse("held by a later version"), isAction: true);
    }

    [TestCase(TokenUse.Run, "pcmk-kpatch resume")]
    [TestCase(TokenUse.Rehearsal, "pcmk-kpatch hold --all && pcmk-kpatch resume && pcmk-kpatch rehearse")]
    public void only_after_a_real_run_resume_is_enough(TokenUse use, string command)
    {
        var halted = Token.Halted("b", "r", "boot", s_night, "db is down", use);

        Assert.That(
            Adviser.Advise(new(Views.Cluster, halted, s_now.Wall)).WhatToDo, Does.Contain($": {command}"));
    }

    private static void Expect(string id, Token token, bool isAction)
    {
        var issue = TokenChecks.Check(token, Parameters.Defaults, s_now).Single();
        Assert.That((issue.Id, issue.Kind.ActionRequired), Is.EqualTo((id, isAction)));
    }
}
