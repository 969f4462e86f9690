using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>Where the operator types and waits. A failed command is repeated for a while, and nothing is ever repaired.</summary>
internal sealed class Terminal(World world)
{
    public const string Who = "operator";

    /// <summary>For how many seconds the operator waits for one step before giving the work up.</summary>
    public const double Patience = 45;

    private ClusterState? _newest;
    private (LogIndex At, ServiceList List)? _services;
    private bool _isWaiting;

    /// <summary>The most advanced state that any daemon has had.</summary>
    public ClusterState State
    {
        get
        {
            NoteState();
            return _newest!;
        }
    }

    public ServiceList Services
    {
        get
        {
            _services = _services?.At == State.AppliedIndex ? _services : (State.AppliedIndex, ServiceProjection.Of(State, ""));
            return _services.Value.List;
        }
    }

    /// <summary>The daemon that took the last command.</summary>
    public Daemon? Asked { get; private set; }

    /// <summary>The last answer, if there was one.</summary>
    public CommandOutcome? Outcome { get; private set; }

    /// <summary>The operator walks away: the present step, or the next, ends with a cancellation.</summary>
    public bool IsAbandoned { get; set; }

    /// <summary>Inside a wait, that wait ends instead.</summary>
    public void EndIfAbandoned()
    {
        if (IsAbandoned && !_isWaiting)
        {
            throw new OperationCanceledException();
        }
    }

    public bool Votes(Machine machine) => State.Configuration is { IsJoint: false } all && all.IsVoter(machine.Id);

    public void Wait(double seconds) => Until(static () => false, seconds);

    public bool Until(Func<bool> isSo, double seconds = Patience)
    {
        for (long end = world.Now + SimTime.Seconds(seconds); !isSo(); NoteState())
        {
            if (world.Now >= end)
            {
                return false;
            }

            _isWaiting = true;
            world.RunUntil(Math.Min(end, world.Now + SimTime.Ms(50)));
            _isWaiting = false;
            EndIfAbandoned();
        }

        return true;
    }

    /// <returns>Whether it was accepted.</returns>
    public bool Ask(Func<Command> command, double seconds = Patience)
    {
        long end = world.Now + SimTime.Seconds(seconds);
        for (int turn = 0; world.Now < end; turn++, Wait(0.3))
        {
            if (AskOnce(world.Members[turn % world.Members.Count].Daemon, command))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>The command is made only if the daemon answers and has quorum.</summary>
    public bool AskOnce(Daemon? daemon, Func<Command> command)
    {
        if (daemon is not { Alive: true, Paused: false } || !daemon.Core.IsQuorate(daemon.Machine.Clock.Now))
        {
            return false;
        }

        (Command sent, CommandOutcome? outcome) = (command(), null);
        daemon.Submit(sent, answer => outcome = answer);
        Until(() => outcome is not null || !daemon.Alive, 5);
        world.Trace.Line(daemon.Machine.Number, $"operator: {sent}: {outcome?.Code} {outcome?.Detail}");
        (Asked, Outcome) = (daemon, outcome);
        return outcome is { Accepted: true };
    }

    /// <summary>Lists a spare machine as a node, and defines its fence device.</summary>
    public bool Add(Machine machine, bool isArbiter)
    {
        machine.Admit(isArbiter, token: "");
        NodeAdd add = new() { Name = machine.Name, IsArbiter = isArbiter, Votes = 1, Addresses = { machine.Address }, Who = Who };
        if (!Ask(() => new Command { NodeAdd = add }))
        {
            return false;
        }

        world.Fleet.Assign(machine, new NodeId((uint)Outcome!.Id));
        return DefineDevice(machine, address: "first");
    }

    public bool DefineDevice(Machine machine, string address) => Ask(() =>
    {
        FenceDeviceConfig device = world.Plan.Devices.DevicesOf(machine.Name).Single();
        device.Parameters.Add(new DeviceParameter { Name = "address", Value = $"{machine.Name}-{address}" });
        ulong version = State.Topology.FindDevice(device.Name)?.Version ?? 0;
        return new Command { DeviceConfigure = new() { Device = device, BasedOn = version, Who = Who } };
    });

    /// <summary>As <c>clusterctl service move</c>, which waits until the service is shown as running there.</summary>
    public bool Move(Machine target) =>
        Ask(() => ServiceCommands.Start(Services, Services.Services[0], target.Name, Who))
        && Until(() => Services.Services[0] is { State: ServiceState.Running } service && service.Node == target.Name);

    private void NoteState()
    {
        foreach (Machine machine in world.Machines)
        {
            if (machine.Daemon?.Core.State is { } state && (_newest is null || state.AppliedIndex > _newest.AppliedIndex))
            {
                _newest = state;
            }
        }
    }
}
