using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L4, in seeds with one partial fault at a time. Within <see cref="Bound"/>, the state names a hung member or a cut lock link, a
/// daemon whose request is not decided shows a stall, and all daemons show that the leader commits nothing.
/// </summary>
internal sealed class SilentStallChecker(World world, Facts facts) : Checker(world)
{
    /// <summary>The stated 7 s, on a slow clock and between two looks.</summary>
    public static readonly long Bound = SimTime.Seconds(7.5);

    private SortedDictionary<string, long> _since = new(StringComparer.Ordinal);
    private long _lookAt;

    public override string Rule => "L4";

    public override void Stepped(Daemon daemon)
    {
        if (World.Now < _lookAt)
        {
            return;
        }

        _lookAt = World.Now + SimTime.Ms(100);
        SortedDictionary<string, long> lasting = new(StringComparer.Ordinal);
        foreach ((string stall, bool isShown) in Victim.Leader(World)?.Daemon is { } leader ? Stalls(leader) : [])
        {
            long since = lasting[stall] = _since.GetValueOrDefault(stall, World.Now);
            if (!isShown && World.Now - since > Bound)
            {
                Fail($"for {SimTime.Text(World.Now - since)}, {stall}, and no stall is shown");
            }
        }

        _since = lasting;
    }

    // A stall lasts for as long as its text stays the same. A new leader counts from zero.
    private IEnumerable<(string Stall, bool IsShown)> Stalls(Daemon leader)
    {
        ReplicatedLogStatus status = leader.Core.Log.Status;
        foreach (Machine machine in World.Members)
        {
            if (machine.Daemon is not { } daemon)
            {
                continue;
            }

            if (status.LastIndex > status.CommitIndex)
            {
                yield return (
                    $"{machine.Name} is in term {status.Term}, whose leader commits nothing after {status.CommitIndex}",
                    daemon.Core.Stall is { CommitsStopped: true });
            }

            // A node without a lease is not shown as healthy anyway, and after the fault a request may wait for its repetition.
            bool isCovered = machine.Clock.Now < daemon.Core.LeaseDeadline && World.Now < World.BulkLinks.FaultyUntil;
            if (isCovered && daemon.OldestRequest is { } request)
            {
                yield return ($"request {request} of {machine.Name} waits in term {status.Term}", daemon.Core.Stall is not null);
            }
        }

        // Reports travel in the log; while that is faulty, its own stall is the one to show.
        foreach (GroupRecord group in World.Now < World.BulkLinks.FaultyUntil ? [] : leader.Core.State.Groups)
        {
            foreach ((string stall, bool isShown) in Stalls(group))
            {
                yield return (stall, isShown);
            }
        }
    }

    private IEnumerable<(string Stall, bool IsShown)> Stalls(GroupRecord group)
    {
        GroupStall? shown = group.Stall;
        ToyLockHolder[] members = [.. group.Members.Select(member => facts.Process(member.Member.Endpoint))];
        foreach (ToyLockHolder member in members.Where(member => member.Alive))
        {
            if (member.Hangs)
            {
                yield return (
                    $"{member.Endpoint} hangs",
                    shown is { Cause: GroupStallCause.Hung } && shown.Member.Endpoint == member.Endpoint);
            }

            // A joiner has no links before the group starts.
            foreach (ToyLockHolder other in group.Phase == GroupPhase.Stopped ? [] : members)
            {
                if (!World.LockLinks.Carries(member.Machine, other.Machine))
                {
                    yield return ($"{member.Endpoint} can't reach {other.Endpoint}", shown?.Cause == GroupStallCause.Unreachable);
                }
            }
        }
    }
}
