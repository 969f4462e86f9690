using Cluster.Membership;
using Cluster.Simulation.Fleet;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;

namespace Cluster.Simulation.Worlds;

/// <summary>
/// The end of every world: all faults are healed, and within a bounded time there must be a leader, every node up as a member that knows itself one, who is to leave
/// gone, who is to come there, every fence operation closed, every group ready with all processes in it, and all events delivered everywhere (L1, L2). The time is longer only
/// as far as the governor's window paces fencing.
/// </summary>
internal sealed class Recovery(World world)
{
    private static readonly long s_bound = SimTime.Seconds(45);
    private static readonly long s_calm = SimTime.Seconds(1);

    // Nodes whose fencing the governor's window has held back since the faults ended.
    private readonly SortedSet<uint> _paced = [];
    private long _overrideAt;
    private long _confirmAt;

    // Watchdogs may have to be waited out one after the other.
    private long _bound = s_bound + (world.Plan.NodeCount * SimTime.Of(
        world.Plan.Watchdog?.GuardWith(world.Plan.HasTolerance ? TolerancePlan.MaxAmongFaults : TimeSpan.Zero) ?? TimeSpan.Zero));

    public void Run()
    {
        world.Heal();

        // A process that acknowledges nothing stays so until it is ended, and such processes are blamed one at a time.
        int deaf = world.Machines.Sum(machine => machine.Holders.Count(holder => holder is { IsDeaf: true, Alive: true }));
        _bound += deaf * SimTime.Of(SeedPlan.AckDeadline);
        long begin = world.Now;
        long calmSince = long.MaxValue;
        while (true)
        {
            world.RunUntil(world.Now + SimTime.Ms(100));
            SwitchOnForgotten();
            LetGoOn();
            ConfirmOff();
            world.Keeper.Tend();
            GrantPace();
            string? missing = Missing();
            if (missing is not null)
            {
                calmSince = long.MaxValue;
                if (world.Now - begin > _bound)
                {
                    throw new ViolationException(
                        missing.StartsWith("no leader", StringComparison.Ordinal) ? "L1" : "L2",
                        $"{SimTime.Text(_bound)} after the last fault: {missing}");
                }
            }
            else if (calmSince == long.MaxValue)
            {
                calmSince = world.Now;
            }
            else if (world.Now - calmSince >= s_calm)
            {
                world.Trace.Line(0, $"recovered {SimTime.Text(calmSince - begin)} after the last fault");
                return;
            }
        }
    }

    /// <summary>
    /// Somebody on the site switches on what the cluster has switched off for good. What the cluster means to switch on itself is left to it, and
    /// a cluster that has switched off its own majority gets no help.
    /// </summary>
    private void SwitchOnForgotten()
    {
        Daemon? leader = Faults.Victim.Leader(world)?.Daemon;
        foreach (Machine machine in world.Members)
        {
            if (!machine.IsOn
                && machine.Duty == MachineDuty.Serves
                && world.Now - machine.OffSince > SimTime.Seconds(3)
                && leader is not null
                && !leader.Core.State.Operations.Any(operation => operation.Node == machine.Id && operation.Phase != FencePhase.Closed))
            {
                machine.PowerOn("by hand");
            }
        }
    }

    /// <summary>An operator lets go on what has used up its attempts, or costs a second machine, and no more.</summary>
    private void LetGoOn()
    {
        if (world.Now >= _overrideAt && Faults.Victim.Leader(world)?.Daemon is { } leader)
        {
            _overrideAt = world.Now + SimTime.Seconds(1);
            if (leader.Core.State.UnfinishedOperations.Any(
                operation => operation.Hold is Membership.Protocol.HoldCause.Attempts or Membership.Protocol.HoldCause.Repeat))
            {
                Faults.OperatorOverride.LetGoOn(world, leader);
            }
        }
    }

    /// <summary>
    /// Of two voters one was switched off while its devices were being configured anew, and the other one has none any more with which to prove it: it asks for a human's
    /// word, and gets it.
    /// </summary>
    private void ConfirmOff()
    {
        if (world.Now < _confirmAt || Faults.Victim.Leader(world) is not null)
        {
            return;
        }

        _confirmAt = world.Now + SimTime.Seconds(1);
        foreach (Machine machine in world.Members)
        {
            if (machine.Daemon is { Paused: false } daemon
                && daemon.Core.StandoffState(machine.Clock.Now).Contains("no fencing level", StringComparison.Ordinal)
                && world.Members.FirstOrDefault(other => other.Id == daemon.Core.Log.Configuration.PartnerOf(machine.Id)) is { IsOn: false } peer)
            {
                daemon.ConfirmPeer(peer);
            }
        }
    }

    /// <summary>
    /// The settings say how many operations may begin to act by themselves within a window: one node after the other takes as long as that says, however well the cluster is. Each
    /// node is granted its share once, and one window goes by before the first: a new leader counts from the beginning.
    /// </summary>
    private void GrantPace()
    {
        if (Faults.Victim.Leader(world)?.Daemon is not { } leader)
        {
            return;
        }

        FencePolicy policy = leader.Core.State.Settings.Values.Fencing;
        foreach (FenceOperation operation in leader.Core.State.UnfinishedOperations)
        {
            if (operation.Hold == Membership.Protocol.HoldCause.Window && _paced.Add(operation.Node.Value))
            {
                int windows = 1 + ((_paced.Count + policy.WindowMax - 1) / policy.WindowMax);
                _bound = Math.Max(_bound, s_bound + (windows * SimTime.Ms(policy.Window.TotalMilliseconds)));
            }
        }
    }

    /// <summary>What is still missing, in words; null when nothing is.</summary>
    private string? Missing()
    {
        Daemon? leader = Faults.Victim.Leader(world)?.Daemon;
        if (leader is null)
        {
            return "no leader";
        }

        foreach (Machine machine in world.Machines)
        {
            string? missing = machine.Duty switch
            {
                MachineDuty.Serves => MissingOn(machine, leader),
                MachineDuty.Departs => $"{machine.Name} has not left: {Describe(machine, leader)}",
                _ => null,
            };
            if (missing is not null)
            {
                return missing;
            }
        }

        foreach (FenceOperation operation in leader.Core.State.Operations)
        {
            if (operation.Phase != FencePhase.Closed)
            {
                return $"fence operation {operation.Id} of {operation.NodeName} is {operation.Phase} after {operation.Attempts.Count} attempts ({operation.Reason})";
            }
        }

        if (leader.Core.State.Releases.FirstOrDefault() is { } pending)
        {
            return $"the release of {pending.NodeName} is not finished: {pending.Release}";
        }

        return MissingVoters(leader)
            ?? MissingInGroups(leader)
            ?? world.Checks.LockSpaces.Select(space => space.Finish()).FirstOrDefault(waiting => waiting is not null);
    }

    private string? MissingInGroups(Daemon leader)
    {
        int wanted = world.Members.Count(machine => !machine.IsArbiter && machine.Number <= world.Plan.Fleet.MachinesWithHolders);
        foreach (GroupRecord group in leader.Core.State.Groups)
        {
            if (group.Phase != GroupPhase.Ready || group.Members.Count != wanted)
            {
                return $"group {group.Name} is {group.Phase} with {group.Members.Count} members of {wanted} and waits for: "
                    + string.Join(", ", leader.Core.WaitsFor(group, leader.Machine.Clock.Now));
            }
        }

        return null;
    }

    /// <summary>Who takes part in the log is who is listed, and as many vote as are to.</summary>
    private string? MissingVoters(Daemon leader)
    {
        Consensus.ClusterConfiguration configuration = leader.Core.Log.Configuration;
        int listed = leader.Core.State.Nodes.Count;
        int wanted = Math.Min(leader.Core.Settings.Quorum.VotersWanted, listed);
        bool isRight = !configuration.IsJoint
            && configuration.Voters.Length >= wanted
            && configuration.Members.Length == listed
            && leader.Core.State.Nodes.All(node => configuration.IsMember(node.Id) && world.MachineOf(node.Id.Value).Id == node.Id);
        return isRight ? null
            : $"{configuration} take part, {string.Join(' ', leader.Core.State.Nodes.Select(node => node.Id))} are listed, {wanted} are to vote ({leader.Core.VotersHeldUp})";
    }

    private static string Describe(Machine machine, Daemon leader) =>
        leader.Core.State.FindNode(machine.Id) is { } record
            ? $"it is {record.State} as {record.Incarnation}{(record.IsDraining ? ", draining" : "")}, its daemon is {machine.Daemon?.Core.Incarnation}, {machine.Holders.Count} lock holders"
            : "it is not listed";

    /// <summary>Every working device earns its evidence again. Other classes may end with no second member to probe it.</summary>
    private DeviceView? UnseenDevice(Machine machine, NodeRecord record, Daemon leader) =>
        world.Plan.Class != SeedClass.Swarm || leader.Core.State.FeatureLevel < FeatureLevels.EarnedEvidence
            ? null
            : DeviceView.InUse(world, leader, machine).Find(device => !record.DeviceTrust.Any(trust =>
                trust.Standing == Membership.Protocol.DeviceStanding.StandingSeenOn
                && new DeviceKey(trust.Device, trust.IsOfFile, trust.Version) == device.Key));

    private string? MissingOn(Machine machine, Daemon leader)
    {
        if (machine.AwaitsNumber)
        {
            return $"{machine.Name} has not been added as a new node: {Describe(machine, leader)}";
        }

        if (machine.Daemon is not Daemon daemon)
        {
            return $"{machine.Name} runs no daemon (power {(machine.IsOn ? "on" : "off")})";
        }

        if (leader.Core.State.FindNode(machine.Id) is not { } record || record.State != NodeLifeState.Up || daemon.Core.Incarnation != record.Incarnation)
        {
            return $"{machine.Name}, node {machine.Id}, is no member: {Describe(machine, leader)}";
        }

        if (UnseenDevice(machine, record, leader) is { } device)
        {
            return $"the state does not record that {device.Selection} has reported {machine.Name} as on";
        }

        if (record.IsSuspect || record.IsDraining || record.IsMaintained)
        {
            return $"{machine.Name} is still suspect, drained or in maintenance";
        }

        if (!daemon.Core.IsQuorate(machine.Clock.Now) || daemon.Core.LeaseDeadline <= machine.Clock.Now)
        {
            return $"{machine.Name} holds no lease";
        }

        if (world.Checks.ShownBy(daemon) != world.Checks.EventCount)
        {
            return $"{machine.Name} has shown {world.Checks.ShownBy(daemon)} of {world.Checks.EventCount} events";
        }

        if (machine.Kernel is { IsControlled: false } kernel && kernel.Mounted != MemberId.None)
        {
            return $"the kernel of {machine.Name} is mounted and has no controller";
        }

        foreach (ToyLockHolder holder in machine.Holders)
        {
            if (!holder.MemberKnown)
            {
                return $"{holder.Endpoint} is in no group";
            }
        }

        return null;
    }
}
