using CsCheck;
using NUnit.Framework;

namespace PcmkKpatch.Tests.Input;

/// <summary>No reader crashes, and each one reads what the program prints. Every run tries the same values.</summary>
[Parallelizable(ParallelScope.All)]
public sealed class ReaderPropertyTests
{
    private const int Tries = 3000;

    private static readonly DateTimeOffset s_now = new(2026, 3, 1, 22, 15, 20, TimeSpan.Zero);

    // Random letters would never get past the first check of a reader.
    private static readonly Gen<string> s_piece = Gen.OneOf(
        Gen.OneOf(
            " ", " ", "-", "-", ":", ":", ".", "..", ",", ";", "/", "+", "=", "*", "@", "\n", "\u2013", "T", "P", "W",
            "Z", "s", "M", "h", "d", "min", "years", "am", "pm", "noon", "Sat", "monday", "daily", "to", "and", "Dec",
            "UTC", "CEST", "Europe", "Berlin", "ago", "tomorrow", "infinity", "yes", "warn", "fencing.disabled", "(",
            "00", "24:00", "22:00", "9999", "0001", "2026-12-24", "12-31", "02-29", "Sat 22:00-04:00", "\u212a"),
        Gen.Int[0, 60].Select(number => $"{number}"),
        Gen.ULong.Select(number => $"{number}"),
        Gen.Char.Select(letter => $"{letter}"));

    private static readonly Gen<string> s_text = s_piece.Array[0, 7].Select(pieces => string.Concat(pieces));

    private static readonly Gen<TimeZoneInfo> s_zone =
        Gen.OneOf("UTC", "Europe/Berlin", "America/St_Johns", "Australia/Lord_Howe", "Pacific/Kiritimati")
            .Select(TimeZoneInfo.FindSystemTimeZoneById);

    private static IEnumerable<string> ParameterNames => Parameters.All.Select(parameter => parameter.Name);

    [TestCaseSource(nameof(ParameterNames))]
    public void any_value_is_refused_by_name_or_reaches_the_worker_unchanged(string name) => ForAll(s_text, text =>
    {
        string? Value(string asked) => asked == name ? text : null;
        if (Parameters.Parse(Value, out var errors) is not { } policy)
            return errors is [var error] && error.StartsWith($"{name}=", StringComparison.Ordinal);
        _ = policy.Timetable().Open(s_now);
        return Parameters.FromText(Parameters.Text(Value), out _) == policy;
    });

    [Test]
    public void any_time_is_read_or_refused_with_a_reason() => ForAll(s_text.Select(s_zone), typed =>
        (TypedTime.Future(typed.Item1, s_now, typed.Item2, out var ofFuture) is null) == (ofFuture is not null)
        && (TypedTime.Past(typed.Item1, s_now, typed.Item2, out var ofPast) is null) == (ofPast is not null));

    [Test]
    public void any_date_or_duration_is_read_or_refused_with_a_reason() => ForAll(s_text, text =>
        (Dates.Read(text, out var ofDate) is null) == (ofDate is not null)
        && (Durations.Read(text, out var ofDuration) is null) == (ofDuration is not null)
        && !(Durations.ReadIntervalAsPacemaker(text) < TimeSpan.Zero));

    [Test]
    public void a_printed_duration_is_read_back() => ForAll(Gen.Long[0, 1L << 33].Select(Gen.Int[0, 24]), random =>
    {
        var time = TimeSpan.FromMilliseconds(random.Item1 >> random.Item2);
        // It has at most two units, so a little is lost.
        var shown = Durations.Read(TimeText.Duration(time), out _)!.Value;
        return Durations.Read(Durations.Write(time), out _) == time
            && (shown - time).Duration() <= (time / 20) + TimeSpan.FromMilliseconds(50);
    });

    [Test]
    public void a_printed_moment_is_read_back() => ForAll(Gen.Int[1, 5_000_000].Select(s_zone), random =>
    {
        var (moment, zone) = (s_now.AddSeconds(40).AddMinutes(random.Item1), random.Item2);
        var timetable = Parameters.Defaults.Timetable() with { Zone = zone };
        string[] printed = [TimeText.Utc(moment), timetable.Describe(moment), $"{moment:s}Z", $"{moment:O}"];
        return printed.All(text => TypedTime.Future(text, s_now, zone, out _) == moment);
    });

    [Test]
    public void a_date_is_read_back_in_each_form() => ForAll(Gen.Int[0, DateOnly.MaxValue.DayNumber], number =>
    {
        var day = DateOnly.FromDayNumber(number);
        string[] forms = ["yyyyMMdd", "yyyy/M/d", "d.M.yyyy", "d MMM yyyy", "dddd, MMMM d, yyyy", "ddd yyyy-MM-dd"];
        return forms.Select(day.ToString).Append(Dates.Write(day)).All(text => Dates.Read(text, out _) == day);
    });

    [Test]
    public void a_time_of_day_is_read_back() => ForAll(Gen.Int[0, 86399], seconds =>
    {
        var time = TimeSpan.FromSeconds(seconds);
        return ClockTimes.Read(ClockTimes.Write(time)) == time
            && ClockTimes.Read(TimeOnly.FromTimeSpan(time).ToString("h:mm:ss tt")) == time;
    });

    [Test]
    public void a_window_with_english_names_and_twelve_hours_is_the_plain_one() => ForAll(
        Gen.Select(Gen.Enum<DayOfWeek>(), Gen.Enum<DayOfWeek>(), Gen.Int[0, 1439], Gen.Int[0, 1439]),
        random =>
        {
            var (first, last) = (random.Item1, random.Item2);
            var (start, end) = (TimeOnly.MinValue.AddMinutes(random.Item3), TimeOnly.MinValue.AddMinutes(random.Item4));
            var plain = $"{$"{first}"[..3]}..{$"{last}"[..3]} {start:HH:mm}-{end:HH:mm}";
            return Parameters.Respell("window", $"{first}-{last} {start:h:mmtt} to {end:h:mm tt}") == plain
                && Parameters.Respell("window", plain) == plain;
        });

    [Test]
    public void an_attribute_is_plain_ascii_and_keeps_what_can_be_seen() => ForAll(s_text, text =>
    {
        const string Start = "Größe \U0001f525 C:\\users ";
        var attribute = PlainText.ToAscii(Start + text);
        return attribute.All(sign => sign is >= ' ' and <= '~')
            && PlainText.FromAscii(attribute) == Start + PlainText.Clean(text, text.Length);
    });

    [Test]
    public void any_text_can_be_an_environment_file() => ForAll(Gen.String[Gen.Char["A= \"'\\\r\n"], 0, 12], text =>
        EnvironmentFile.Find($"B = 1 \n{text}", "B") == "1"
        && !(EnvironmentFile.Find(text, "A")?.Length > text.Length));

    // The seed of Sample() only fixes its first value. So draw all of them here.
    private static void ForAll<T>(Gen<T> values, Func<T, bool> holds)
    {
        var random = new PCG(stream: 1, seed: 1);
        for (var i = 0; i < Tries; i++)
        {
            values.Sample(holds, seed: random.ToString(), iter: 1, threads: 1);
            _ = values.Generate(random, null, out _);
        }
    }
}
