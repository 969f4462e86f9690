using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Matrix;

/// <summary>The real <see cref="Supervisor"/>, with a model of its loop. The resource outlives it, but not the boot.</summary>
internal sealed class SupervisorUnit(World world, Machine machine)
{
    private readonly RandomStream _random = world.Stream($"supervisor of {machine.BootId}");
    private readonly SupervisorPresence _presence = new(machine);
    private Supervisor? _core;
    private ServiceList? _list;
    private LogIndex _listedAt;
    private MonotonicTime _lease = MonotonicTime.DistantPast;
    private int _processId = 10_000;
    private long _startAt;
    private long _busyUntil;
    private long _hangsUntil;
    private double _hung;
    private ReleaseTimer? _release;

    public bool IsRunning => _core is not null;

    public bool Hangs => IsRunning && world.Now < _hangsUntil;

    public bool RunsService { get; private set; }

    public bool HasFinishedStop { get; private set; }

    public void Hang(long span) => _hangsUntil = IsRunning ? world.Now + span : 0;

    public void Exit(string why)
    {
        world.Trace.Line(machine.Number, $"its supervisor ends: {why}");
        (_core, _hangsUntil, _hung, _startAt) = (null, 0, 0, world.Now + SimTime.Seconds(1));
        _processId++;
    }

    public void Leave()
    {
        _core?.Leave();
        _release = new ReleaseTimer(machine.Clock.Now);
    }

    /// <param name="daemon">Null unless it answers and has joined.</param>
    /// <param name="mayStart">False while the machine stops.</param>
    public void Tick(Daemon? daemon, bool mayStart)
    {
        if (daemon is not null)
        {
            _lease = daemon.Core.LeaseDeadline;
            _core ??= mayStart && !machine.IsSupervisorBroken && world.Now >= _startAt ? new Supervisor() : null;
            _presence.Tick(daemon, _processId, Hangs ? null : _core);
        }

        if (Hangs && (_hung += Units.TickSeconds) > Units.WatchdogSeconds)
        {
            Exit("it was hung");
        }
        else if (_core is { } core && !Hangs
            && (world.Mutant.Shell != ShellMistake.SuperviseOnlyWhenWhole || world.Members.All(each => each.IsOn)))
        {
            Step(core, daemon);
        }
    }

    private void Step(Supervisor core, Daemon? daemon)
    {
        MonotonicTime now = machine.Clock.Now;
        if (daemon is not null && daemon.Core.IsQuorate(now))
        {
            core.Observe(ListOf(daemon), daemon.Core.Incarnation.Value);
        }

        SupervisorEffects effects = core.Advance(now, hasLease: now < _lease);
        effects.Notes.ForEach(note => world.Trace.Line(machine.Number, $"supervisor: {note}"));
        effects.Orders.ForEach(order => Act(core, order));
        effects.Conditions.ForEach(order => core.Checked(order, hasPassed: !machine.LacksCondition));
        effects.Reports.ForEach(report => Send(core, daemon, report.Service, report.Request));
        bool awaitsQuorum = core.HoldsAny && machine.Daemon is not null;
        if (_release is not null && (core.IsEmpty || _release.HasExpired(now, core.IsBusy, awaitsQuorum)))
        {
            HasFinishedStop = true;
            Exit("it is stopped");
        }
    }

    private ServiceList ListOf(Daemon daemon)
    {
        if (_list is null || _listedAt != daemon.Core.State.AppliedIndex)
        {
            (_list, _listedAt) = (ServiceProjection.Of(daemon.Core.State, machine.Name), daemon.Core.State.AppliedIndex);
        }

        return _list;
    }

    private void Act(Supervisor core, ResourceOrder order)
    {
        machine.ServiceOrders += order.Action is ResourceAction.Start or ResourceAction.Stop ? 1 : 0;
        _busyUntil = Math.Max(world.Now, _busyUntil) + _random.Ms(20, order.Action == ResourceAction.Stop ? 3_000 : 150);
        world.After(_busyUntil - world.Now, Finish);

        void Finish()
        {
            if (machine.Units?.Supervisor != this)
            {
                return;
            }

            if (machine.Paused)
            {
                world.After(SimTime.Seconds(Units.TickSeconds), Finish);
                return;
            }

            bool isStop = order.Action == ResourceAction.Stop;
            bool isStart = order.Action == ResourceAction.Start;
            if (machine.IsResourceBroken && (isStart || (RunsService && !isStop)))
            {
                core.Finished(order.Service, new(ResourceOutcome.Failed));
                return;
            }

            machine.ServiceStarts += isStart ? 1 : 0;
            RunsService = isStart || (RunsService && !isStop);
            if (world.Machines.Count(each => each.Units is { Supervisor.RunsService: true }) > 1)
            {
                throw new ViolationException("S11", $"{machine.Name} starts the service, which runs on another machine");
            }

            core.Finished(order.Service, new(RunsService || isStop ? ResourceOutcome.Success : ResourceOutcome.NotRunning));
        }
    }

    private void Send(Supervisor core, Daemon? daemon, string service, ServiceReportRequest request)
    {
        bool isAnswered = false;
        daemon?.Submit(
            ServiceCommands.Report(service, machine.Id.Value, request, request.Fence ? ListOf(daemon) : null),
            outcome => Answer(outcome.Accepted ? ListOf(daemon) : null));
        world.After(SimTime.Seconds(daemon is null ? 0 : 5), () => Answer(null));

        void Answer(ServiceList? after)
        {
            if (!isAnswered)
            {
                isAnswered = true;
                core.Reported(service, after, request.Incarnation, machine.Clock.Now);
            }
        }
    }
}
