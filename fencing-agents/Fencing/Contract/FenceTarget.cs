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

    private static bool Is(string word, string node) =>
        word.Length > 0
        && node is { Length: > 0 }
        && (string.Equals(word, node, StringComparison.OrdinalIgnoreCase)
            || word.StartsWith(node + ".", StringComparison.OrdinalIgnoreCase)
            || node.StartsWith(word + ".", StringComparison.OrdinalIgnoreCase));
}
