using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>Runs one cell: a healthy cluster, the work with its fault, and then the oracle.</summary>
internal sealed class CellRun
{
    private const int ResourceTimeoutMs = 60_000;

    /// <summary>While anything is amiss, a good result counts only after this time, which outlasts a fence race.</summary>
    private static readonly long s_watch = SimTime.Seconds(30);

    private readonly World _world;
    private readonly Cell _cell;
    private readonly Terminal _terminal;
    private readonly Users _users;
    private readonly Remedies _remedies;
    private readonly ForecastTrial? _trial;
    private Judgement? _judgement;

    private CellRun(World world, Cell cell, bool checksForecast, bool settles)
    {
        (_world, _cell, _terminal) = (world, cell, new Terminal(world));
        _users = new Users(world, _terminal);
        _remedies = new Remedies(world, _terminal);
        _trial = checksForecast ? new ForecastTrial(world, cell, _terminal, _users, settles) : null;
    }

    /// <summary>Checks L7, or with <paramref name="checksForecast"/> L10.</summary>
    public static CellResult Run(Cell cell, ulong seed, Mutant mutant, int lines = 0, bool checksForecast = false)
    {
        CellResult result = Once(settles: false);
        return result.Failure == "L10" && Once(settles: true) is { Failure: null } settled
            && settled.Forecast?.Summary != result.Forecast?.Summary
                ? settled with { IsOvertaken = true }
                : result;

        CellResult Once(bool settles)
        {
            World world = new(new SeedPlan(cell, seed), mutant, lines);
            CellRun run = new(world, cell, checksForecast, settles);
            SeedResult ended = SeedResult.Of(world, run.Tell, () => world.Checks.EventCount);
            return new CellResult(cell, ended with { Seed = seed }, run._judgement) { Forecast = run._trial?.Forecast };
        }
    }

    private void Tell()
    {
        Bootstrap();
        Machine leader = Victim.Leader(_world)!;
        Machine worked = _cell.WorksOnLeader ? leader : _world.Members.First(each => each != leader);
        Machine target = _cell.Target switch
        {
            Target.Leader => leader,
            Target.Bystander => _world.Members.Last(each => each != leader),
            Target.BystanderOfLeader => _world.Members.First(each => each != leader),
            _ => worked,
        };
        StartWorkload(worked);
        _world.Trace.Line(0, $"operator: {_cell}: {leader.Name} leads, {worked.Name} is worked on, {target.Name} is struck");
        CellFault fault = new(_world, _cell, target);
        PlannedWork work = new(_world, _cell, _terminal, worked, fault);
        if (_trial is not null)
        {
            _trial.Run(work, fault);
            return;
        }

        work.Run();
        _terminal.Until(() => _cell.IsPermanent || !fault.Lasts);
        _judgement = Judge(work, fault);
        if (_judgement is { Passes: true, Excuses.Count: > 0 } && _remedies.CarryOut(ObserveAll(work, fault))
            && Judge(work, fault) is { Passes: false } afterRemedy)
        {
            _judgement = new Judgement([(Breach.NoWayOut, $"the remedy did not help: {afterRemedy}")], []);
        }

        if (!_judgement.Passes)
        {
            throw new ViolationException("L7", _judgement.ToString());
        }
    }

    private void Bootstrap()
    {
        uint level = _cell.Work == Work.Upgrade ? FeatureLevels.Understood - 1 : FeatureLevels.Understood;
        foreach (Machine machine in _world.Machines)
        {
            machine.FeatureLevel = level;
            machine.PowerOn("the first time");
        }

        Require(_terminal.Until(() => _world.Members.All(each => each.Daemon?.Core.State.FeatureLevel == level)), "all join");
        Require(_world.Members.All(each => _terminal.DefineDevice(each, address: "first")), "the devices are defined");
        if (_cell.Shape == Shape.TwoAndArbiter)
        {
            Require(_terminal.Add(_world.Machines[2], isArbiter: true), "the arbiter is added");
            _world.Machines[2].PowerOn("the first time");
        }

        Require(
            _terminal.Until(() => _terminal.State.Voters.Count == _cell.Machines
                && _world.Members.All(each => each.IsArbiter || each.LockNode?.Server is not null)),
            "all nodes vote and serve");
    }

    private void StartWorkload(Machine worked)
    {
        _users.Start();
        ResourceSpec resource =
            new() { Name = "db", Agent = "pgsql", StartTimeoutMs = ResourceTimeoutMs, StopTimeoutMs = ResourceTimeoutMs };
        ServiceSpec spec = ServiceRules.Normalized(new()
        {
            Resources = [resource],
            Conditions = _cell.Work == Work.UnmetCondition ? [new ConditionSpec { Unit = "haproxy.service" }] : null,
            Restarts = _cell.Work == Work.ServiceRetry ? 0 : null,
        });
        Require(
            _terminal.Ask(() => ServiceCommands.Define(_terminal.Services, "db", spec, Terminal.Who, isForced: false)!)
                && _terminal.Move(worked),
            "the service starts");
        Require(_terminal.Until(() => _users.HoldOwnLocks), "locks are granted");
        bool isHealthy = _terminal.Until(() => NodeStatus.Of(_world, worked)!.Healthy);
        IEnumerable<string> problems = isHealthy ? [] : NodeStatus.Of(_world, worked)!.Attention.Select(each => each.Problem);
        Require(isHealthy, $"it is healthy: {string.Join("; ", problems)}");
    }

    private void Require(bool isSo, string what)
    {
        if (!isSo)
        {
            throw new ViolationException("setup", $"not before the work: {what} {_terminal.Outcome?.Detail}");
        }
    }

    /// <summary>Observes until the cell is decided. It passes once two rounds in a row are good.</summary>
    private Judgement Judge(PlannedWork work, CellFault fault)
    {
        (long began, bool wasGood) = (_world.Now, false);

        // L7 adds a resource's timeouts. They run out only where no supervisor finishes a start or stop.
        bool isAbandoned = _cell.Fault == FaultKind.SupervisorDeath && fault.Lasts;
        TimeSpan limit = Oracle.Limit + TimeSpan.FromMilliseconds(isAbandoned ? ResourceTimeoutMs : 0);
        while (true)
        {
            _terminal.Wait(2);
            _users.Probe();
            MachineObservation[] machines = ObserveAll(work, fault);
            Judgement judgement = Oracle.Judge(new Observation(machines)
            {
                Removed = _terminal.State.IsRemoved(fault.Target.Id) ? [ObserveRemoved(fault.Target)] : [],
                IsTwoNode = _cell.Shape == Shape.Two && machines.Count(each => !each.HasNoVote) == 2
                    && !work.IsPromotionUnfinished,
                WaitsForAll = _cell.Shape == Shape.Two,
                IsAtOldLevel = _cell.Work == Work.Upgrade && _terminal.State.FeatureLevel < FeatureLevels.TestedPaths,
                IsShutDown = work.IsShutDown,
                FalseAnswer = work.FalseAnswer,
                Unanswered = work.Unanswered,
            });
            _world.Trace.Line(0, $"oracle: {judgement}");
            bool isAmiss = judgement.Excuses.Count > 0 || work.IsShutDown || (fault.Lasts && fault.Target.IsOn);
            long left = isAmiss ? began + s_watch - _world.Now : 0;

            // No product can finish while a switch is silent, so the limit counts from the end of that.
            long silentUntil = _world.Machines.SelectMany(each => each.Bmcs).Max(bmc => bmc.Habits?.SilentUntil) ?? 0;
            bool isOver = judgement.Passes ? wasGood && left <= 0 : _world.Now > Math.Max(began, silentUntil) + SimTime.Of(limit);
            if (isOver || judgement.IsFinal)
            {
                return judgement;
            }

            // Rounds are the dearest part of a long wait.
            wasGood = judgement.Passes;
            _world.RunUntil(_world.Now + (wasGood ? Math.Max(0, left) : (_world.Now - began) / 4));
        }
    }

    private MachineObservation[] ObserveAll(PlannedWork work, CellFault fault) =>
        [.. _world.Members.Where(each => !_terminal.State.IsRemoved(each.Id)).Select(each => Observe(each, work, fault))];

    private MachineObservation ObserveRemoved(Machine target) =>
        new(target.Name) { Fault = _cell.Fault, IsDrained = true, WasPoweredOff = target.WasSwitchedOff };

    // An excuse needs an act of the operator. The log's state can only take it away, by showing that the act had no effect.
    private MachineObservation Observe(Machine machine, PlannedWork work, CellFault fault)
    {
        ClusterState state = _terminal.State;
        NodeRecord node = state.FindNode(machine.Id)!;
        ClusterDocument? status = NodeStatus.Of(_world, machine);
        foreach (AttentionDocument item in status?.Attention ?? [])
        {
            _world.Trace.Line(machine.Number, $"status: {item.Problem}; {item.Remedy}");
        }

        (bool isWorked, bool isTarget) = (machine == work.Worked, machine == fault.Target);
        return new MachineObservation(machine.Name)
        {
            IsArbiter = machine.IsArbiter,
            Fault = isTarget || (isWorked && work.RebootsBeforeRejoin) ? _cell.Fault : FaultKind.None,
            FaultLasts = isTarget && fault.Lasts,
            IsOn = machine.IsOn,
            IsStopped = work.KeepsStopped(machine) || _remedies.IsConfirmed(machine),
            IsConfirmed = _remedies.IsConfirmed(machine),
            IsLockdStopped = machine.IsLockdDisabled,
            IsDrained = isWorked && node.IsDraining && (work.WantsDrain || state.Drills.Running is not null),
            IsInMaintenance = isWorked && work.WantsMaintenance && node.IsMaintained,
            IsUnprepared = isWorked && work.IsUnprepared,
            HadService = isWorked,
            LacksCondition = machine.LacksCondition,
            HasNoVote = machine == _world.Machines[^1]
                && (node.Incarnation.Value == 0 || (work.EndsBeforePromotion && !_terminal.Votes(machine))),
            HasUnprovenDevice = isWorked && _cell.Work == Work.Devices && node.DeviceTrust.All(each => each.IsOfFile),
            WasRedefinedDuringFence = isWorked && work.HasOvertakenFence,
            Votes = Math.Max(
                isWorked && work.WantsMoreVotes ? Math.Max((int)node.Votes, state.VotesOf(node.Id)) : 1,
                isWorked && _cell.Work == Work.Votes ? state.Configuration.OutgoingVotesOf(node.Id) : 1),
            HasBootedSinceFault = machine.Units?.BootedAt > fault.StruckAt || work.IsStillBooting(machine),
            IsFenceRequested = isWorked && _cell.Work == Work.Drill,
            WentDownUnsupervised = isWorked && machine.WentDownUnsupervised,
            WasPoweredOff = machine.WasSwitchedOff,
            WasPoweredOffAsOneOfTwo = machine.WasSwitchedOffAsOneOfTwo,
            WasPoweredOffBeforeWork = machine.WasSwitchedOff && !machine.WasSwitchedOffDuringWork,
            HadSilentDevice = machine.Bmcs.Any(bmc => bmc.Habits is { WasSilent: true }),
            TakesLocks = _users.Served.Contains(machine),
            IsOwnLockStuck = _users.Stuck.Contains(machine),
            RunsService = machine is { Paused: false, Units.Supervisor.RunsService: true },
            SaysHealthy = status?.Healthy,
            Advises = NodeStatus.Advised(status),
        };
    }
}
