using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime.Links;

/// <summary>
/// The links of a large cluster's new voter, which are opened one node after another. Each node costs it four TLS handshakes; a
/// thousand nodes at once would outlast their deadline and begin again. Until its turn, a message opens a link as usual.
/// </summary>
internal sealed class StaggeredLinks
{
    private static readonly TimeSpan s_step = VoterSpread.LinkTimePerNode;

    private readonly Dictionary<NodeId, MonotonicTime> _dueAt = [];
    private MonotonicTime _lookAt = MonotonicTime.DistantPast;

    public bool Contains(NodeId peer) => _dueAt.ContainsKey(peer);

    /// <param name="peer">The other end.</param>
    /// <param name="place">Where the end without a vote stands among the members, so that both ends agree.</param>
    /// <param name="now">The time.</param>
    public void Add(NodeId peer, int place, MonotonicTime now) => _dueAt.TryAdd(peer, now + (s_step * place));

    public NodeId[] TakeDue(MonotonicTime now)
    {
        if (_dueAt.Count == 0 || now < _lookAt)
        {
            return [];
        }

        _lookAt = now + s_step;
        NodeId[] due = [.. _dueAt.Where(each => each.Value <= now).Select(each => each.Key)];
        Array.ForEach(due, peer => _dueAt.Remove(peer));
        return due;
    }
}
