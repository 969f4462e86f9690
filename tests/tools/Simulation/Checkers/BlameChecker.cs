using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// L3, in seeds with one partial fault at a time: no healthy member is expelled, and no healthy node is fenced. A cut lock link
/// may cost one of its ends its membership, but not one that has fewer cut links than another, and no node its power.
/// </summary>
internal sealed class BlameChecker(World world, Facts facts) : Checker(world)
{
    // How long reports may still blame a member whose fault has ended.
    private static readonly long s_stale = SimTime.Seconds(3);

    private readonly SortedDictionary<ulong, (ToyLockHolder Process, long Since)> _members = [];

    public override string Rule => "L3";

    private long Recently => World.Now - s_stale;

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { GroupStart: { } start }:
                foreach (GroupMemberInfo member in start.Members)
                {
                    _members.TryAdd(member.Member, (facts.Process(member.Endpoint), World.Now));
                }

                break;
            case { GroupStop: { } stop }:
                foreach (ulong member in stop.Departed)
                {
                    if (stop.Reason.Contains("expelled", StringComparison.Ordinal))
                    {
                        CheckExpelled(member, stop.Reason);
                    }

                    _members.Remove(member);
                }

                break;
            case { FenceOpened: { Kind: not FenceKind.On } opened }:
                Machine machine = World.MachineOf(opened.Node);
                if (!HasFaultyLog(machine) && !facts.ProcessesOf(opened.Incarnation).Any(IsFaulty))
                {
                    Fail($"{machine.Name} is to be fenced ({opened.Reason}), but it and its lock managers are healthy");
                }

                break;
        }
    }

    private void CheckExpelled(ulong member, string reason)
    {
        if (!_members.TryGetValue(member, out (ToyLockHolder Process, long Since) expelled))
        {
            Fail($"m{member} is expelled before its first generation ({reason})");
        }

        ToyLockHolder process = expelled.Process;
        if (IsFaulty(process) || HasFaultyLog(process.Machine))
        {
            return;
        }

        // The links of a member that has only just come may not have been reported yet.
        List<(ToyLockHolder Process, long Since)> group = [.. _members.Values.Where(each => each.Process.Group == process.Group)];
        var settled = group.FindAll(each => World.Now - each.Since > SilentStallChecker.Bound);
        int own = CutLinks(process, group);
        if (own == 0 || settled.Exists(other => CutLinks(other.Process, settled) > own))
        {
            Fail($"{process.Endpoint} is expelled ({reason}), but it is healthy and not the cause; it has {own} cut links");
        }
    }

    private int CutLinks(ToyLockHolder process, List<(ToyLockHolder Process, long Since)> members) =>
        members.Count(other => World.LockLinks.WasCutSince(process.Machine, other.Process.Machine, Recently));

    private bool IsFaulty(ToyLockHolder process) => (process.IsDeaf && process.Alive) || process.HangsUntil > Recently;

    // Where all links are blocked, no node is the cause.
    private bool HasFaultyLog(Machine machine) => World.BulkLinks.Victim == machine && World.BulkLinks.FaultyUntil > Recently;
}
