using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// The leader's duty to have empty groups forgotten. They stay listed for a moment, for programs that wait to see one empty.
/// </summary>
internal sealed class EmptyGroupWatch(ClusterState state, DutyLog log, LeaseGrantor grantor) : IDuty
{
    /// <summary>Of more empty groups, the oldest are forgotten early.</summary>
    public const int MaxListed = 256;

    public static readonly TimeSpan ListedFor = TimeSpan.FromSeconds(30);

    private const int MaxPerCommand = 64;
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);

    private readonly Proposal _proposal = new(log);
    private readonly SortedDictionary<string, (Generation Generation, MonotonicTime Since)> _empty = new(StringComparer.Ordinal);
    private MonotonicTime _nextAt = MonotonicTime.DistantPast;
    private LogIndex _proposedAfter;

    public void Tick(IDutyHost host, MonotonicTime now)
    {
        if (now < _nextAt || state.FeatureLevel < FeatureLevels.Tolerance || !grantor.MayGrant(now))
        {
            return;
        }

        _nextAt = now + s_interval;
        foreach (GroupRecord group in state.Groups)
        {
            if (group.MayBeForgotten
                && (!_empty.TryGetValue(group.Name, out var seen) || seen.Generation != group.Generation))
            {
                _empty[group.Name] = (group.Generation, now);
            }
        }

        // Repeats would fill a log that commits nothing.
        if (_empty.Count > 0 && state.AppliedIndex != _proposedAfter)
        {
            ProposeDue(now);
        }
    }

    private void ProposeDue(MonotonicTime now)
    {
        foreach (string name in _empty.Keys.Where(each => state.FindGroup(each) is not { MayBeForgotten: true }).ToArray())
        {
            _empty.Remove(name);
        }

        IEnumerable<string> due = _empty
            .OrderByDescending(each => each.Value.Since)
            .Where((each, newer) => newer >= MaxListed || now - each.Value.Since >= ListedFor)
            .Select(each => each.Key);
        foreach (string[] names in due.Chunk(MaxPerCommand))
        {
            Command command = new() { RequiredLevel = FeatureLevels.Tolerance, GroupForget = new() { Groups = { names } } };
            _proposedAfter = _proposal.TryPropose(command, now) ? state.AppliedIndex : _proposedAfter;
        }
    }
}
