namespace Cluster.Membership;

/// <summary>
/// The version of what is kept of a node and can be changed: addresses, votes, labels, maintenance, draining, and whether it is an arbiter. It says whether that is still what somebody saw who
/// decides on a change.
/// </summary>
/// <remarks>
/// It is made of the values themselves (FNV-1a, 64 bits), so nothing more stands in the state, and a change that is taken back has the old version again: then the
/// decision holds again, too. All builds must come to the same number, or they would judge a change differently (S1): what counts, and in which order, is fixed. A value that can be changed
/// from a later feature level on counts from that level on.
/// </remarks>
internal static class NodeVersions
{
    private const ulong Basis = 14695981039346656037;
    private const ulong Prime = 1099511628211;

    /// <summary>Never 0.</summary>
    public static ulong Of(NodeRecord node)
    {
        ulong hash = Mix(Basis, (uint)node.Votes);
        hash = Mix(hash, node.IsMaintained ? 1u : 0u);
        hash = Mix(hash, node.IsDraining ? 1u : 0u);
        hash = Mix(hash, node.IsArbiter ? 1u : 0u);
        hash = Mix(hash, (uint)node.ReplicatedAddresses.Count);
        foreach (string address in node.ReplicatedAddresses)
        {
            hash = Mix(hash, address);
        }

        hash = Mix(hash, (uint)node.Labels.Count);
        foreach ((string key, string value) in node.LabelMap)
        {
            hash = Mix(Mix(hash, key), value);
        }

        return hash == 0 ? 1 : hash;
    }

    private static ulong Mix(ulong hash, uint number)
    {
        for (int shift = 0; shift < 32; shift += 8)
        {
            hash = unchecked((hash ^ ((number >> shift) & 0xFF)) * Prime);
        }

        return hash;
    }

    private static ulong Mix(ulong hash, string text)
    {
        hash = Mix(hash, (uint)text.Length);
        foreach (char c in text)
        {
            hash = Mix(hash, c);
        }

        return hash;
    }
}
