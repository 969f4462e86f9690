using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// Each start names every member that is gone since the last ready generation, also if the group was empty in between, and none
/// that a ready generation has recovered.
/// </summary>
internal sealed class DepartureChecker(World world) : Checker(world)
{
    private readonly SortedDictionary<string, SortedSet<ulong>> _unrecovered = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, GroupStartEvent> _started = new(StringComparer.Ordinal);
    private readonly SortedSet<ulong> _recovered = [];
    private ulong _promisedAfter = ulong.MaxValue;

    public override string Rule => "departures";

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        if (at.Core.State.FeatureLevel >= FeatureLevels.Rules)
        {
            _promisedAfter = Math.Min(_promisedAfter, at.Core.State.AppliedIndex.Value);
        }

        switch (first && clusterEvent.Index > _promisedAfter ? clusterEvent : null)
        {
            case { GroupStart: { } start } when IsPromisedTo(start.Group):
                Check(start);
                break;
            case { GroupReady.Group: { } group } when _started.TryGetValue(group, out GroupStartEvent? ready):
                _unrecovered[group] = [.. ready.Members.Select(member => member.Member)];
                _recovered.UnionWith(ready.Departed.Select(member => member.Member));
                break;
        }
    }

    private bool IsPromisedTo(string group) =>
        group != ToyKernel.Group && !ServiceNames.IsOwnGroup(group) && !World.Plan.HasSessionsIn(group);

    private void Check(GroupStartEvent start)
    {
        SortedSet<ulong> owed = _unrecovered.GetValueOrDefault(start.Group) ?? [];
        foreach (ulong missed in owed.Except(start.Members.Concat(start.Departed).Select(member => member.Member)))
        {
            Fail($"generation {start.Generation} of {start.Group} does not name m{missed}, which no generation has recovered");
        }

        foreach (GroupMemberInfo again in start.Departed.Where(member => _recovered.Contains(member.Member)))
        {
            Fail($"generation {start.Generation} of {start.Group} names m{again.Member}, which was recovered");
        }

        owed.UnionWith(start.Members.Select(member => member.Member));
        (_unrecovered[start.Group], _started[start.Group]) = (owed, start);
    }
}
