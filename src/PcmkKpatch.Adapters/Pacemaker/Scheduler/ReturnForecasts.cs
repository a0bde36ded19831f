namespace PcmkKpatch.Pacemaker;

/// <summary>
/// Asks the scheduler what would happen if a drained node returned. A run asks that every two seconds while a service
/// is down, and a parked node for days. So the answer is kept until the CIB changes.
/// </summary>
internal sealed class ReturnForecasts
{
    private (string Question, ReturnForecast Answer)? _last;

    /// <inheritdoc cref="IImpactForecast.Return"/>
    public ReturnForecast Read(string node, IReadOnlyDictionary<string, string> attributes)
    {
        // Read the version first. If the CIB changes in between, the next call simulates again.
        var question = $"{node} {string.Join(' ', attributes)} {CibAdmin.QueryVersion()}";
        if (_last is { } last && last.Question == question)
            return last.Answer;
        using var simulation = new Simulation(CibAdmin.Query);
        var answer = simulation.Return(node, attributes);
        _last = (question, answer);
        return answer;
    }
}
