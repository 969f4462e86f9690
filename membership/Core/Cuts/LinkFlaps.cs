using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Remembers the cuts that ended by themselves, so that a link that keeps failing is shown between its failures too (L4). A busy
/// or paused member causes no cut, and so is not counted.
/// </summary>
internal sealed class LinkFlaps(ClusterState state)
{
    private const int Failures = 3;

    private static readonly TimeSpan s_kept = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_shown = TimeSpan.FromMinutes(1);

    private readonly List<((uint One, uint Other) Link, MonotonicTime At)> _ended = [];
    private (uint One, uint Other)[] _broken = [];
    private LogIndex _lookedAt;

    public void Look(MonotonicTime now)
    {
        if (_lookedAt != state.AppliedIndex)
        {
            _lookedAt = state.AppliedIndex;
            Note([.. state.CutLinks.Select(link => KeyOf(link.Loser.Node.Value, link.Peer.Node.Value)).Distinct()], now);
        }
    }

    public IReadOnlyList<(uint One, uint Other)> Find(MonotonicTime now) =>
    [
        .. _ended.GroupBy(each => each.Link, each => each.At)
            .Where(times => times.Count() >= Failures && now - times.Last() < s_shown)
            .Select(times => times.Key),
    ];

    private static (uint One, uint Other) KeyOf(uint one, uint other) => (Math.Min(one, other), Math.Max(one, other));

    private void Note((uint One, uint Other)[] broken, MonotonicTime now)
    {
        var resolved = state.Cuts.Select(cut => KeyOf(cut.From, cut.To));
        _ended.RemoveAll(each => now - each.At > s_kept);
        _ended.AddRange(_broken.Except(broken).Except(resolved).Select(link => (link, now)));
        _broken = broken;
    }
}
