namespace Cluster.Fencing.Exec;

/// <summary>Takes the given secrets, and those in the agents' environment, out of text before it is shown.</summary>
internal sealed class SecretCleaner(IEnumerable<string> secrets)
{
    private const string Mask = "***";
    private const int LongestText = 300;
    private const int ShortestLine = 4;

    // Longest first: a secret that contains another one must go as a whole.
    private readonly string[] _secrets =
    [
        .. secrets.Concat(ChildEnvironment.OfAgents.Secrets).SelectMany(WithItsLines).Where(secret => secret.Length > 0)
            .Distinct(StringComparer.Ordinal).OrderByDescending(secret => secret.Length),
    ];

    /// <summary>The text on one line, without secrets, cut where it becomes a burden.</summary>
    public string Masked(string text) =>
        _secrets.Aggregate(text, (masked, secret) => masked.Replace(secret, Mask, StringComparison.Ordinal));

    public string OneLine(string text)
    {
        var line = string.Join(' ', Masked(text).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        return line.Length <= LongestText ? line : string.Concat(line.AsSpan(0, LongestText), " [...]");
    }

    // What is printed often comes line by line, so each line of a key counts too. One of a few letters says nothing of it, and would take every bracket out of the text.
    private static IEnumerable<string> WithItsLines(string secret) =>
        secret.Split(['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Where(line => line.Length >= ShortestLine).Prepend(secret);
}
