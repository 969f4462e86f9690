using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>The operator follows the manual, and gives up at the first step that keeps failing.</summary>
internal sealed partial class PlannedWork(World world, Cell cell, Terminal terminal, Machine worked, CellFault fault)
{
    private const string Who = Terminal.Who;

    // Longer than the tolerance.
    private const double FirmwareSeconds = 10;

    private readonly RandomStream _random = world.Stream("work");
    private readonly List<(Machine Machine, int Boot)> _stopped = [];
    private long? _shutdownBeganAt;
    private string? _falseAnswer;
    private Daemon? _stoppedDaemon;

    public Machine Worked => worked;

    /// <summary>The operator has asked for a drain, and has not been told that it has ended.</summary>
    public bool WantsDrain { get; private set; }

    /// <summary>The operator has asked for a maintenance.</summary>
    public bool WantsMaintenance { get; private set; }

    /// <summary>The operator has asked for a second vote, and has not seen it go again.</summary>
    public bool WantsMoreVotes { get; private set; }

    /// <summary>The maintenance was put into effect without its node, which was still a member.</summary>
    public bool IsUnprepared { get; private set; }

    /// <summary>The fault strikes in the moment between the join of a third node and its promotion.</summary>
    public bool EndsBeforePromotion { get; private set; }

    /// <summary>The fault has interrupted that promotion. It needs both former voters, and it has ended two-node mode.</summary>
    public bool IsPromotionUnfinished => EndsBeforePromotion && world.Members.Any(each =>
        each.Daemon?.Core.Log.Configuration is { IsJoint: true } all && all.IsVoter(world.Machines[^1].Id));

    /// <summary>The device was redefined while it was fencing its node.</summary>
    public bool HasOvertakenFence { get; private set; }

    /// <summary>The node has not been back since the blackout, so to the others it is still a machine that failed.</summary>
    public bool RebootsBeforeRejoin { get; private set; }

    public string? FalseAnswer => _falseAnswer ??=
        IsShutdownReported && world.Members.FirstOrDefault(each => each.Units is { Supervisor.RunsService: true }) is { } busy
            ? $"the shutdown has succeeded, but the service runs on {busy.Name}"
            : null;

    /// <summary>A drill can't end without quorum.</summary>
    public string? Unanswered => terminal.State.Drills.Running is not null
        && 2 * world.Members.Count(each => each.IsOn && each.Disk.HangsUntil <= world.Now) > world.Members.Count
        && world.Members.Any(each => each.Daemon is { Paused: false } daemon && each.Clock.Now < daemon.Core.LeaseDeadline)
        ? "the drill"
        : null;

    public bool IsShutDown =>
        cell.Work == Work.Shutdown && (IsShutdownReported || world.Members.Any(each => each.Units is { IsStopping: true }));

    // Machines that boot when their power returns start the cluster, as the manual says.
    private bool IsShutdownReported => cell.Work == Work.Shutdown && _shutdownBeganAt > fault.PowerBackAt;

    public bool KeepsStopped(Machine machine) => machine.Boot == 0 || _stopped.Contains((machine, machine.Boot));

    /// <summary>Whether the fault has struck a cold start before this machine had joined and got its vote back.</summary>
    public bool IsStillBooting(Machine machine) =>
        cell is { Work: Work.ColdStart, Phase: not Phase.End } && machine.Daemon?.Core.Log.Configuration is { } all
        && (all.IsJoint || !all.IsVoter(machine.Id));

    public void Run()
    {
        bool isDone = (cell.Work != Work.ColdStart || PowerAllOff()) && Begin() && Steps() && At(Phase.End);
        world.Trace.Line(0, $"operator: the work is {(isDone ? "done" : "given up")}");
        if (!isDone && (fault.StruckAt is null || cell.Fault == FaultKind.None))
        {
            throw new ViolationException("work", $"it fails without a fault: {terminal.Outcome?.Detail}");
        }

        terminal.Until(() => fault.StruckAt is not null);
    }

    private bool Steps() => cell.Work switch
    {
        Work.None => true,
        Work.Drain => Drain(),
        Work.Maintenance => Maintain(),
        Work.DrainedMaintenance => Drain() && At(Phase.Middle) && Maintain(),
        Work.SilentMaintenance => Maintain() && At(Phase.Middle) && Silence(),
        Work.Reboot => Reboot(),
        Work.DrainedReboot => Drain() && Reboot() && Resume(),
        Work.Restart => Restart(),
        Work.LockdStop => StopLockd(),
        Work.Upgrade => Upgrade(),
        Work.AddNode => terminal.Add(world.Machines[^1], isArbiter: false) && At(Phase.Middle) && Install(world.Machines[^1]),
        Work.RemoveNode => Drain() && Stop() && At(Phase.Middle) && Remove(),
        Work.ReplaceNode => Drain() && Stop() && Remove()
            && terminal.Add(world.Machines[^1], isArbiter: false) && At(Phase.Middle) && Install(world.Machines[^1]),
        Work.Votes => SetVotes(2) && At(Phase.Middle) && SetVotes(1),
        Work.Settings => ChangeSettings(),
        Work.Devices => RedefineDevice(),
        Work.Drill => Drill(),
        Work.Move => Move(),
        Work.Shutdown => ShutDown(),
        Work.ServiceBounce => RestartService(),
        Work.Unmanaged => Unmanage(),
        Work.UnmetCondition => LoseCondition(),
        Work.ServiceRetry => FailEverywhere(),
        _ => ColdStart(),
    };

    private bool Begin()
    {
        if (cell.Phase == Phase.Before)
        {
            fault.Strike();
            terminal.Wait(_random.Between(0.5, 3));
        }
        else if (cell.Phase == Phase.Start)
        {
            world.After(_random.LogMs(0.3, 500), () =>
            {
                Machine third = world.Machines[^1];
                EndsBeforePromotion |= cell is { Work: Work.AddNode, Shape: Shape.Two } && !terminal.Votes(third)
                    && terminal.State.Configuration.Members.Contains(third.Id);
                fault.Strike();
            });
        }

        return true;
    }

    private bool At(Phase phase)
    {
        if (cell.Phase == phase)
        {
            fault.Strike();
            terminal.EndIfAbandoned();
        }

        return true;
    }

    /// <summary>A command has succeeded, so this must be so, unless the fault has struck that machine meanwhile.</summary>
    private bool Claim(Machine machine, bool isSo, string what)
    {
        bool isOvertaken = fault.StruckAt is not null && cell.Fault != FaultKind.None
            && (machine == fault.Target || cell.Fault == FaultKind.Blackout || machine.WasSwitchedOff);
        _falseAnswer ??= isSo || isOvertaken ? null : what;
        return true;
    }

    private bool Configure(NodeConfigure change)
    {
        (change.Node, change.Who) = (worked.Id.Value, Who);
        return terminal.Ask(() => new Command { NodeConfigure = change });
    }

    private bool Drain()
    {
        WantsDrain = true;
        return Configure(new() { Draining = true })
            && terminal.Until(() => terminal.State.Groups.All(group => group.Members.All(each => each.Member.Node != worked.Id)
                && group.Departed.All(each => each.Member.Node != worked.Id)))
            && Claim(worked, worked.Units is not { Supervisor.RunsService: true }, "the drained node runs the service");
    }

    /// <summary>As <c>MaintenanceStart</c>. The operator stops at its warning that the node is not prepared.</summary>
    private bool Maintain()
    {
        WantsMaintenance = true;
        Incarnation before = Incarnation.None;
        if (!terminal.Ask(() => Request(awaitsNode: !IsSilent())))
        {
            return false;
        }

        terminal.Until(() => !Node().IsMaintenancePending || IsSilent(), seconds: 4);
        bool hasFailed = Node().State is NodeLifeState.Down or NodeLifeState.Fenced || Node().Incarnation != before;
        if (Node().IsMaintenancePending || (hasFailed && !Node().IsMaintained))
        {
            terminal.AskOnce(terminal.Asked, () => Request(awaitsNode: false));
        }

        return !IsUnprepared && Node() is { IsMaintained: true, IsMaintenancePending: false };

        NodeRecord Node() => terminal.State.FindNode(worked.Id)!;

        bool IsSilent() => Node() is not { State: NodeLifeState.Up, IsSuspect: false };

        Command Request(bool awaitsNode)
        {
            before = Node().Incarnation;
            IsUnprepared |= !awaitsNode && Node().State == NodeLifeState.Up;
            NodeConfigure change = new() { Node = worked.Id.Value, Who = Who, Maintenance = true, AwaitsNode = awaitsNode };
            return new Command { NodeConfigure = change };
        }
    }

    private bool RedefineDevice()
    {
        bool isDone = terminal.DefineDevice(worked, address: "second");
        HasOvertakenFence = terminal.State.OpenOperations.Any(each => each.Node == worked.Id && each.Attempts.Count > 0);
        return isDone;
    }

    private bool Resume()
    {
        WantsDrain = !Configure(new() { Draining = false });
        return !WantsDrain;
    }

    private bool Silence()
    {
        _stopped.Add((worked, worked.Boot));
        worked.Pause(SimTime.Seconds(100_000));
        terminal.Wait(FirmwareSeconds);
        return true;
    }

    private bool LogIn() => terminal.Until(() => worked is { Paused: false, Units: not null });

    private bool Stop()
    {
        if (!LogIn())
        {
            return false;
        }

        Units units = worked.Units!;
        _stopped.Add((worked, worked.Boot));
        _stoppedDaemon = worked.Daemon;
        units.Stop();
        return terminal.Until(() => units.HasStopped || worked.Units != units, 4 * Terminal.Patience) && worked.Units == units;
    }

    private bool Reboot()
    {
        if (!Stop())
        {
            return false;
        }

        // The leader completes a waiting join by itself, also one whose daemon has stopped meanwhile.
        RebootsBeforeRejoin = cell.Fault == FaultKind.Blackout
            && (terminal.State.FindNode(worked.Id)!.BootId != worked.BootId
                || _stoppedDaemon is { Core: { Incarnation.Value: 0, HasLeft: false } });
        worked.PowerOff("it reboots");
        worked.PowerIntoFirmware();
        At(Phase.Middle);
        terminal.Wait(FirmwareSeconds);
        return Boot(worked);
    }

    private bool Boot(Machine machine)
    {
        machine.PowerOn("as planned");

        // One of two nodes is back only when it has its vote.
        return !machine.IsBroken && terminal.Until(() => machine.Daemon is { Core: { Incarnation.Value: > 0 } core }
            && (cell.Shape != Shape.Two || (core.State.Configuration is { IsJoint: false } all && all.IsVoter(machine.Id))));
    }

    /// <summary>Two voters survive no failure, so the seed puts the end of the work on either side of the third vote.</summary>
    private bool Install(Machine machine)
    {
        bool isThird = cell is { Work: Work.ReplaceNode, Machines: 3 };
        EndsBeforePromotion |= isThird && cell.Phase == Phase.End && _random.Chance(0.25);
        return Boot(machine) && (!isThird || EndsBeforePromotion || terminal.Until(() => terminal.Votes(machine), seconds: 5));
    }

    private bool Restart()
    {
        if (!terminal.Until(() => worked.Daemon is { Paused: false }))
        {
            return false;
        }

        Daemon former = worked.Daemon!;
        DaemonRestart.Begin(world, former, grace: TimeSpan.FromSeconds(15), away: SimTime.Seconds(1), () => At(Phase.Middle));
        return terminal.Until(() => !former.Alive || !former.IsPreparingRestart) && !former.Alive
            && terminal.Until(() => worked.Daemon is { Paused: false, Core.Incarnation.Value: > 0 });
    }

    private bool Upgrade()
    {
        worked.FeatureLevel = FeatureLevels.Understood;
        if (!Restart())
        {
            return false;
        }

        worked.Units!.Supervisor.Exit("it is upgraded");
        if (worked.Units.Lockd.Process is { Hangs: false } lockd)
        {
            lockd.Leave();
        }

        return true;
    }

    private bool StopLockd()
    {
        worked.IsLockdDisabled = LogIn();
        return worked.IsLockdDisabled && terminal.Until(() => worked.Units?.Lockd.Process is null);
    }

    private bool Remove() => terminal.Ask(() => new Command { NodeRemove = new() { Node = worked.Id.Value, Who = Who } })
        && terminal.Until(() => !terminal.State.Configuration.IsVoter(worked.Id));

    private bool SetVotes(uint votes)
    {
        WantsMoreVotes = true;
        bool isDone = Configure(new() { Votes = votes }) && terminal.Until(() => terminal.State.VotesOf(worked.Id) == votes);
        WantsMoreVotes = votes > 1 || !isDone;
        return isDone;
    }

    private bool ChangeSettings()
    {
        ClusterSettings next = ClusterSettings.Default with
        {
            Timing = world.Plan.Timing with { Lease = TimeSpan.FromSeconds(2), Tolerance = TimeSpan.FromSeconds(7) },
            Quorum = world.Plan.Quorum,
            Groups = world.Plan.GroupPolicy,
        };
        return terminal.Ask(() => new Command
        {
            SettingsChange = new() { BasedOn = terminal.State.Settings.Version, Settings = next.ToSettings(), Who = Who },
        });
    }

    private bool Drill()
    {
        DrillOpen open = new() { Node = worked.Id.Value, Who = Who, IdempotencyKey = "drill", Reason = "practice" };
        open.DrainTimeoutMs = open.BootTimeoutMs = 30_000;
        return terminal.Ask(() => new Command { DrillOpen = open })
            && terminal.Until(() => worked.WasSwitchedOff || terminal.State.Drills.Running is null)
            && At(Phase.Middle)
            && terminal.Until(() => terminal.State.Drills.Running is null)
            && terminal.State.Drills.All.Last().Result == DrillResult.DrillPassed
            && Claim(worked, worked.WasSwitchedOff, "the drill has passed, but the machine never lost power");
    }

    private bool Move()
    {
        Machine next = world.Members.Where(each => each != worked && !each.IsArbiter).MaxBy(each => each == fault.Target)!;
        return terminal.Move(next) && Claim(next, next.Units is { Supervisor.RunsService: true }, "the service has not moved");
    }

    /// <summary>As <c>ShutdownCommand</c>.</summary>
    private bool ShutDown()
    {
        if (!terminal.Ask(() => new Command { ClusterShutdown = new() { Who = Who } }))
        {
            return false;
        }

        (Daemon asked, long began) = (terminal.Asked!, world.Now);
        List<NodeRecord> remaining = [.. asked.Core.State.Nodes.Where(node => node.State == NodeLifeState.Up)];
        if (cell is { Work: Work.Shutdown, Phase: Phase.Middle })
        {
            terminal.Until(() => remaining.Exists(HasGone));
            fault.Strike();
        }

        bool hasEnded = terminal.Until(() =>
        {
            remaining = [.. asked.Core.State.Nodes.Where(node =>
                node.State == NodeLifeState.Up || (!HasGone(node) && remaining.Contains(node)))];
            return remaining.Count == 0 || !asked.Alive || world.Mutant.Shell == ShellMistake.AnswerEarly;
        });
        _shutdownBeganAt = hasEnded && asked.Alive ? began : null;
        return FalseAnswer is not null || _shutdownBeganAt is not null;

        static bool HasGone(NodeRecord node) => node.State is NodeLifeState.Left or NodeLifeState.Fenced;
    }

    private bool PowerAllOff()
    {
        bool hasStopped = ShutDown() && terminal.Until(() => world.Members.All(each => each.Units!.HasStopped));
        Array.ForEach([.. world.Members], machine => machine.PowerOff("it has shut down"));
        return hasStopped;
    }

    private bool ColdStart()
    {
        foreach (Machine machine in world.Members)
        {
            world.After(_random.LogMs(1, 4_000), () => machine.PowerOn("as planned"));
        }

        terminal.Until(() => fault.Target.Daemon is not null, 6);
        return At(Phase.Middle)
            && terminal.Until(() => world.Members.All(each => each.LockNode?.Server is not null || each.IsArbiter), 15)
            && (cell.Shape != Shape.Two || terminal.Until(() => world.Members.All(HasVote), 15));
    }

    private static bool HasVote(Machine machine) =>
        machine.Daemon?.Core is { Incarnation.Value: > 0, State.Configuration: { IsJoint: false } all }
        && all.IsVoter(machine.Id);
}
