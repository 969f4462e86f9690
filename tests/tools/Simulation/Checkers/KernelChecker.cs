using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Checkers;

/// <summary>
/// S3 for the kernel-held group: no generation starts without a kernel that is still mounted. And each start names, with the true
/// cause, every member that is gone since the last ready one: a survivor replays only the journals of those that failed.
/// </summary>
internal sealed class KernelChecker(World world) : Checker(world)
{
    private readonly SortedSet<ulong> _released = [];
    private ulong[] _started = [];
    private ulong[] _ready = [];

    public override string Rule => "S3";

    /// <summary>A member asks to leave: its kernel has released the lock space, or never had it.</summary>
    public void Released(MemberId member) => _released.Add(member.Value);

    public override void EventSeen(Daemon at, ClusterEvent clusterEvent, bool first)
    {
        switch (first ? clusterEvent : null)
        {
            case { GroupReady.Group: ToyKernel.Group }:
                _ready = _started;
                break;
            case { GroupStart: { Group: ToyKernel.Group } start }:
                _started = [.. start.Members.Select(member => member.Member)];
                RequireMounted(start);
                RequireDepartures(start);
                break;
        }
    }

    private void RequireMounted(GroupStartEvent start)
    {
        foreach (Machine machine in World.Machines)
        {
            if (machine is { IsCutOff: false, Kernel.Mounted: var id } && id != MemberId.None && !_started.Contains(id.Value))
            {
                Fail($"generation {start.Generation} starts without {id}, whose kernel on {machine.Name} is still mounted");
            }
        }
    }

    private void RequireDepartures(GroupStartEvent start)
    {
        // Only a member of the last ready generation has the others in its kernel.
        foreach (ulong gone in _ready.Intersect(_started).Any() ? _ready.Except(_started) : [])
        {
            if (start.Departed.All(departed => departed.Member != gone))
            {
                Fail($"generation {start.Generation} does not name m{gone} as departed, which the others' kernels still have");
            }
        }

        foreach (GroupMemberInfo departed in start.Departed)
        {
            bool isTrue = departed.Departure switch
            {
                DepartureCause.Left => _released.Contains(departed.Member),
                DepartureCause.Rebooted => departed.BootId != World.MachineOf(departed.Node).BootId,
                _ => departed.Departure == DepartureCause.Fenced,
            };
            if (!isTrue)
            {
                Fail($"generation {start.Generation} gives a false cause for m{departed.Member}: {departed.Departure}");
            }
        }
    }
}
