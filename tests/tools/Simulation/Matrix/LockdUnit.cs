using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>Starts, replaces and stops a machine's lock server, as its unit, its own shell and the daemon's shell do.</summary>
internal sealed class LockdUnit(World world, Machine machine)
{
    // A member counts as hung after 5 s, and is ended after 15 s more.
    private const double HangSeconds = 20;

    private static readonly long s_restart = SimTime.Seconds(2);

    private long _startAt;
    private long _seenAt = world.Now;
    private long? _cutSince;
    private double _hung;
    private string? _objection;

    /// <summary>What the daemon's shell has found out about it.</summary>
    public NodeCondition Condition => new()
    {
        HasLostLockd = machine.HasRunHolder && world.Now - _seenAt > SimTime.Seconds(10),
        RefusedLockManagers = _objection is null ? [] : [(Group, _objection)],
    };

    public ToyLockHolder? Process => machine.Holders is [var process] ? process : null;

    private string Group => world.Plan.Groups[1];

    private bool HasHolders => machine.LockNode!.Clients.Exists(client => client.Locks.Exists(each => each.IsHeld));

    /// <param name="daemon">Null unless it answers and has joined.</param>
    /// <param name="mayStart">False while the machine stops.</param>
    public void Tick(Daemon? daemon, bool mayStart)
    {
        bool isDrained = daemon?.Core.State.FindNode(machine.Id) is { IsDraining: true };
        if (isDrained)
        {
            EndClients(evenPaused: false);
        }

        if (Process is { } process)
        {
            (_seenAt, _startAt, _objection) = (world.Now, world.Now + s_restart, null);
            _hung = !process.Hangs ? 0 : _hung + (machine.Clock.Now < daemon?.Core.LeaseDeadline ? Units.TickSeconds : 0);
            if (_hung > HangSeconds)
            {
                process.Exit("it was hung");
            }
            else if (machine.IsLockdDisabled || (isDrained && !HasHolders))
            {
                TryStop();
            }
        }
        else if (daemon is not null && mayStart && world.Now >= _startAt && (!isDrained || HasHolders)
            && machine is { IsLockdBroken: false, IsLockdDisabled: false })
        {
            _startAt = world.Now + s_restart;
            if (IsAdmitted(daemon))
            {
                machine.StartHolder(Group);
            }
        }
    }

    /// <summary>Stops it for good, which makes its clients let go. True once it has exited.</summary>
    public bool TryStop()
    {
        if (Process is { Hangs: false } process)
        {
            EndClients(evenPaused: false);
            process.Leave();
            if (!process.MemberKnown || machine.Daemon is null)
            {
                process.Exit("it is stopped");
            }
        }

        return Process is null;
    }

    public void EndClients(bool evenPaused) => machine.LockNode!.Clients
        .FindAll(client => evenPaused || !client.IsPaused).ForEach(client => client.Exit("it is stopped"));

    /// <summary>As <c>JoinAdmission</c>: each member that answers tries the joiner's port, and the joiner tries theirs.</summary>
    private bool IsAdmitted(Daemon daemon)
    {
        GroupMember[] asked = [.. daemon.Core.State.FindGroup(Group)?.Members.Select(each => each.Member).Where(Answers) ?? []];
        _objection = asked.Where(each => !world.LockLinks.Carries(MachineOf(each), machine))
            .Select(each => $"{each.NodeName} can't reach it").FirstOrDefault();
        GroupMember[] cutOff = [.. asked.Where(each => !world.LockLinks.Carries(machine, MachineOf(each)))];
        _cutSince = cutOff.Length == 0 ? null : _cutSince ?? world.Now;
        MembershipTiming timing = daemon.Core.Settings.Timing;
        if (_objection is null && world.Now > _cutSince + SimTime.Of(timing.Tolerance + timing.LeaseBound))
        {
            _cutSince = null;
            foreach (GroupMember member in cutOff)
            {
                CutReport report = new() { From = machine.Id.Value, To = member.Node.Value, Endpoint = member.Endpoint };
                report.JoinerEndpoint = $"{machine.Name}:{Group}";
                daemon.Submit(new Command { CutReport = report }, static _ => { });
            }
        }

        return _objection is null && _cutSince is null;
    }

    private bool Answers(GroupMember member) =>
        MachineOf(member) is { Daemon.Paused: false, Units.Lockd.Process.Hangs: false } peer
        && !world.Network.IsCut(peer.Number, machine.Number) && !world.Network.IsCut(machine.Number, peer.Number);

    private Machine MachineOf(GroupMember member) => world.MachineOf(member.Node.Value);
}
