using System.Text.RegularExpressions;

namespace PcmkKpatch.Core;

/// <summary>
/// The addresses in a tool's message. The user, the path and the query of a repository or a proxy may all be
/// credentials. Even root does not see them, because cron and Ansible pass on what a command prints.
/// </summary>
public static partial class Addresses
{
    /// <summary>The text with only the scheme, the host and the port of each address. One of a file stays.</summary>
    public static string KeepHosts(string text) => Address().Replace(text, Shorten);

    private static string Shorten(Match address)
    {
        var (scheme, rest) = (address.Groups["scheme"].Value, address.Groups["rest"].Value);
        if (scheme == "file://")
            return address.Value;
        // A password may have any character. If an @ comes after a /, it is not certain which part is the host.
        var (at, end) = (rest.LastIndexOf('@'), rest.IndexOfAny(['/', '?', '#']));
        var host = at > end && end >= 0 ? "" : HostAndPort().Match(rest[(at + 1)..]).Value;
        return scheme + host + (host.Length == rest.Length ? "" : "/...");
    }

    // A proxy needs no scheme: user:password@host.
    [GeneratedRegex(@"(?<scheme>\b[a-zA-Z][a-zA-Z0-9]{0,9}://)(?<rest>\S+)|(?<!\S)(?<rest>(?!\S*://)[^\s:]+:\S*@\S+)")]
    private static partial Regex Address();

    [GeneratedRegex(@"^([\w.-]+|\[[\da-fA-F:]+\])(:\d{1,5})?(?![\w.:-])")]
    private static partial Regex HostAndPort();
}
