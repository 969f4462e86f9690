using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Holders;

/// <summary>
/// The kernel of one boot, with one lock space, and the controller that speaks for it. The kernel never asks the lease: it holds
/// its locks until it is unmounted or loses power, whatever becomes of the controller and the daemon.
/// </summary>
internal sealed class ToyKernel
{
    public const string Group = "kernel";

    private readonly World _world;
    private readonly Machine _machine;
    private readonly RandomStream _random;
    private int _controller = 10_000;
    private long _controllerStartsAt;
    private long _mountsAt;
    private long _asksAt;
    private Daemon? _asked;
    private (MemberId Id, ulong Nonce)? _membership;

    public ToyKernel(World world, Machine machine)
    {
        (_world, _machine) = (world, machine);
        _random = world.Stream($"kernel {machine.Name} boot {machine.Boot}");
        world.After(_random.Ms(0, 100), Step);
    }

    /// <summary>The member as which it holds locks; none while it is not mounted.</summary>
    public MemberId Mounted { get; private set; }

    /// <summary>The incarnation in which it was last mounted.</summary>
    public Incarnation Incarnation { get; private set; }

    /// <summary>No controller will run again on this boot.</summary>
    public bool IsAbandoned => _controllerStartsAt == long.MaxValue;

    /// <summary>Whether a controller runs and has the mounted member.</summary>
    public bool IsControlled => _membership?.Id == Mounted;

    /// <summary>Unmounts, and mounts again after a while.</summary>
    public void Remount(long after) => _mountsAt = _world.Now + after;

    /// <summary>Ends the controller's process. The daemon reports that like the end of any other member's.</summary>
    /// <param name="away">When the next one starts; null for never.</param>
    public void KillController(long? away)
    {
        _world.Trace.Line(_machine.Number, $"the controller exits{(away is null ? " for good" : "")}");
        if (_membership is (MemberId id, ulong nonce))
        {
            GroupLeave leave = new() { Group = Group, Member = id.Value, Nonce = nonce, Evidence = Evidence.ProcessExited };
            _machine.Daemon?.Submit(new Command { GroupLeave = leave }, static _ => { });
        }

        _controller++;
        _controllerStartsAt = (_world.Now + away) ?? long.MaxValue;
        (_membership, _asked) = (null, null);
    }

    private void Step()
    {
        if (_machine.Kernel != this)
        {
            return;
        }

        if (_world.Now >= _controllerStartsAt && _machine.Daemon is { Paused: false, Core.IsResuming: false } daemon)
        {
            Control(daemon);
        }

        _world.After(_random.Ms(20, 150), Step);
    }

    private void Control(Daemon daemon)
    {
        ClusterNode core = daemon.Core;
        GroupRecord? group = core.State.FindGroup(Group);
        GroupMemberRecord? own = group?.Members.FirstOrDefault(each => each.Member.Incarnation == core.Incarnation);
        if (core.IsStoppedWithoutQuorum || own?.Member.Id != _membership?.Id)
        {
            _membership = null;
        }

        if (_membership?.Id is { } reporting)
        {
            daemon.Input(now => core.MemberReported(new LocalMemberReport(Group, reporting, "", Reports: true, [], []), now));
        }

        if (_asked == daemon || _world.Now < _asksAt || core.Incarnation == Incarnation.None || core.IsStoppedWithoutQuorum)
        {
            return;
        }

        if (_membership is not (MemberId id, ulong nonce))
        {
            if (own is not null || (Mounted == MemberId.None && IsWanted(daemon)))
            {
                Join(daemon, own);
            }
        }
        else if (Mounted == MemberId.None || !IsWanted(daemon))
        {
            Mounted = MemberId.None;
            Ask(daemon, Leave(id, nonce));
        }
        else if (group!.Phase == GroupPhase.Starting && own!.Acknowledged != group.Generation)
        {
            GroupAck ack = new() { Group = Group, Generation = group.Generation.Value, Member = id.Value };
            Ask(daemon, new Command { GroupAck = ack });
        }
    }

    private bool IsWanted(Daemon daemon) => _world.Now >= _mountsAt && !_machine.IsStopping && !_machine.IsArbiter
        && _machine.Number <= _world.Plan.Fleet.MachinesWithHolders
        && daemon.Core.State.FindNode(_machine.Id) is { IsDraining: false };

    private void Join(Daemon daemon, GroupMemberRecord? adopted)
    {
        bool adopts = adopted is not null;
        int controller = _controller;
        GroupJoin join = new()
        {
            Group = Group,
            KernelLockSpace = "Shared",
            Adopts = adopts,
            Node = _machine.Id.Value,
            Incarnation = daemon.Core.Incarnation.Value,
            Endpoint = _machine.Name,
            Nonce = _random.Next(),
            RequiredEvidence = _world.Plan.RequiredEvidence(Group),
            LateMember = LateMember.Fence,
            Reports = true,
            ProcessId = controller,
            FormerProcessId = adopted?.ProcessId ?? 0,
        };
        Ask(daemon, new Command { GroupJoin = join }, id =>
        {
            if (controller == _controller)
            {
                _world.Trace.Line(_machine.Number, $"the controller {(adopts ? "adopts" : "joins as")} {id}");
                _membership = (id, join.Nonce);
                if (Mounted == MemberId.None && IsWanted(daemon))
                {
                    (Mounted, Incarnation) = (id, new Incarnation(join.Incarnation));
                }
            }
            else if (!adopts)
            {
                // The daemon undoes a join whose process never had the answer.
                daemon.Submit(Leave(id, join.Nonce), static _ => { });
            }
        });
    }

    private Command Leave(MemberId id, ulong nonce)
    {
        _world.Checks.Kernels.Released(id);
        return new Command { GroupLeave = new GroupLeave { Group = Group, Member = id.Value, Nonce = nonce } };
    }

    private void Ask(Daemon daemon, Command command, Action<MemberId>? accepted = null)
    {
        int controller = _controller;
        _asked = daemon;
        daemon.Submit(command, outcome =>
        {
            _asked = controller == _controller && _asked == daemon ? null : _asked;
            if (outcome.Accepted)
            {
                accepted?.Invoke(new MemberId(outcome.Id));
            }
            else
            {
                _asksAt = _world.Now + SimTime.Ms(300);
            }
        });
    }
}
