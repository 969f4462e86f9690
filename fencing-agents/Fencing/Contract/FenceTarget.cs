namespace Cluster.Fencing;

/// <summary>A target as its device knows it.</summary>
/// <param name="Plug">What it is called at the device.</param>
/// <param name="Alias">Another name that the device knows it by; empty when it knows none.</param>
/// <param name="Power">Its power state, where the device tells.</param>
public sealed record FenceTarget(string Plug, string Alias, PowerState Power)
{
    /// <summary>
    /// Whether it is taken for a node: plug or alias is the node's name, or one is the other's first part, as in <c>n1</c> and <c>n1.example.org</c>; capitals don't count.
    /// </summary>
    public bool IsFor(string node) => Is(Plug, node) || Is(Alias, node);

    /// <summary>
    /// The nodes that it may stand for: those that it names in full, else those for which <see cref="IsFor"/> holds. If there are
    /// several, as for <c>db</c> among <c>db.east</c> and <c>db.west</c>, it must not be switched for any of them.
    /// </summary>
    /// <param name="nodes">The names of all nodes.</param>
    public IReadOnlyList<string> Candidates(IEnumerable<string> nodes)
    {
        string[] alike = [.. nodes.Where(IsFor)];
        var full = Array.FindAll(alike, IsNamed);
        return full.Length > 0 ? full : alike;
    }

    /// <summary>Whether plug or alias is the node's full name.</summary>
    internal bool IsNamed(string node) =>
        node.Equals(Plug, StringComparison.OrdinalIgnoreCase) || node.Equals(Alias, StringComparison.OrdinalIgnoreCase);

    private static bool Is(string word, string node) =>
        word.Length > 0
        && node is { Length: > 0 }
        && (string.Equals(word, node, StringComparison.OrdinalIgnoreCase)
            || word.StartsWith(node + ".", StringComparison.OrdinalIgnoreCase)
            || (node.StartsWith(word + ".", StringComparison.OrdinalIgnoreCase) && !IsNumber(word)));

    // Outlet 10 is not the node 10.0.0.1.
    private static bool IsNumber(string word) => word.All(letter => char.IsAsciiDigit(letter) || letter == '.');
}
