using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Evidence = Cluster.Membership.Protocol.Evidence;

namespace Cluster.Api.Planning.Tests;

/// <summary>
/// Three supervisors on the real replicated state, in virtual time. The log, the failure detector and the fence devices are
/// models, because the membership's simulator checks the real ones. Every action is checked against all machines (S11),
/// and every fence of a machine that answers against what its stops have done (L8).
/// </summary>
internal sealed partial class ServiceWorld
{
    public const int StopTimeoutMs = 8000;
    public const int CheckTimeoutMs = 3000;

    private const int TickMs = 100;
    private const int ToleranceMs = 6000;

    private static readonly string[] s_names = ["ip", "db"];

    private readonly SupervisorMutations _mutations;
    private readonly ClusterState _state;
    private readonly PriorityQueue<Action, (long At, long Order)> _due = new();
    private long _counter;
    private ServiceList? _list;

    public ServiceWorld(int seed = 1, SupervisorMutations mutations = SupervisorMutations.None)
    {
        _mutations = mutations;
        Dice = new Random(seed);
        ConfiguredNode[] nodes = [.. Machines.Select(machine => new ConfiguredNode(new NodeId(machine.Id), machine.Name))];
        _state = new ClusterState(nodes) { IsCopy = true };
        Array.ForEach(Machines, PowerOn);
        Assert.True(Apply(new Command { FeatureRaise = new() { Level = FeatureLevels.Understood } }).Accepted);
        Run(2000);
    }

    public ServiceMachine[] Machines { get; } = [new(1), new(2), new(3)];

    public Random Dice { get; }

    public long Now { get; private set; }

    public long NoQuorumUntil { get; set; }

    /// <summary>Whether reports are sometimes delayed beyond their timeout, or their answers lost.</summary>
    public bool IsRough { get; set; }

    public List<string> Violations { get; } = [];

    /// <summary>Each start and stop, as in <c>n1 start ip</c>.</summary>
    public List<string> Actions { get; } = [];

    public List<ResourceOrder> Orders { get; } = [];

    public List<string> Fenced { get; } = [];

    public ServiceList View => _list ??= ServiceProjection.Of(_state, "n1");

    public ServiceDocument Web => View.Services[0];

    public ServiceMachine? Holder => Array.Find(Machines, machine => machine.Name == Web.Node);

    /// <summary>Whether it is shown as running, and truly runs there.</summary>
    public bool IsRunning => Web.State == ServiceState.Running && Holder is { Runs: [true, true] };

    public CommandOutcome Apply(Command command)
    {
        _list = null;
        return _state.Try(command, Now);
    }

    public void Define(ServiceSpec policies, long stopTimeoutMs = StopTimeoutMs, bool onlyAddress = false)
    {
        var timed = new ResourceSpec { StopTimeoutMs = stopTimeoutMs, CheckTimeoutMs = CheckTimeoutMs };
        Dictionary<string, string> address = new() { ["ip"] = "192.0.2.10" };
        ResourceSpec[] resources =
            [timed with { Name = "ip", Agent = "IPaddr2", Parameters = address }, timed with { Name = "db", Agent = "pgsql" }];
        ServiceSpec spec = ServiceRules.Normalized(policies with { Resources = onlyAddress ? resources[..1] : resources });
        Assert.True(Apply(ServiceCommands.Define(View, "web", spec, "ada", isForced: false)!).Accepted);
    }

    public void Start(string? target = null) => Apply(ServiceCommands.Start(View, Web, target, "ada"));

    public void Stop() => Apply(ServiceCommands.Stop(Web, "ada"));

    public void Restart() => Apply(ServiceCommands.Restart(View, Web, "ada"));

    public void Unmanage(bool isOn) =>
        Apply(isOn ? ServiceCommands.Unmanage(Web, "ada") : ServiceCommands.Manage(View, Web, "ada"));

    public void Drain(ServiceMachine machine, bool isOn) =>
        Apply(new Command { NodeConfigure = new() { Node = machine.Id, Draining = isOn, Who = "ada" } });

    /// <summary>Kills its supervisor. The next one starts after a pause.</summary>
    public void Kill(ServiceMachine machine, int awayMs)
    {
        machine.Core = null;
        After(awayMs, () => machine.Core ??= machine.IsOn ? new Supervisor(_mutations) : null);
    }

    public void Require(bool holds, string violation)
    {
        if (!holds)
        {
            Violations.Add($"{violation} (at {Now} ms it is {Web.State}: {Web.Detail})");
        }
    }

    public void After(long milliseconds, Action action) => _due.Enqueue(action, (Now + milliseconds, _counter++));

    public void Run(int milliseconds) => Until(() => false, milliseconds);

    /// <returns>Whether the condition came to hold in time.</returns>
    public bool Until(Func<bool> condition, int milliseconds = 60_000)
    {
        for (long end = Now + milliseconds; Now < end && !condition();)
        {
            Now += TickMs;
            while (_due.TryPeek(out _, out (long At, long Order) next) && next.At <= Now)
            {
                _due.Dequeue()();
            }

            Array.ForEach(Machines, Judge);
            Array.ForEach(Machines, Step);
        }

        return condition();
    }

    private MonotonicTime Time => new(Now * 1_000_000);

    public NodeRecord NodeOf(ServiceMachine machine) => _state.FindNode(new NodeId(machine.Id))!;

    private bool Reaches(ServiceMachine machine) =>
        machine.IsOn && Now >= Math.Max(NoQuorumUntil, Math.Max(machine.CutUntil, machine.PausedUntil));

    private ServiceList ViewOf(ServiceMachine machine) => View with
    {
        AnsweredBy = machine.Name,
        Services = machine.HoldsSlowService ? [Web, Web with { Name = "slow", Node = machine.Name }] : View.Services,
        FeatureLevel = machine.HasOlderSupervisor ? FeatureLevels.ServiceCare : View.FeatureLevel,
    };

    private void PowerOn(ServiceMachine machine)
    {
        var join = new NodeJoin
        {
            Node = machine.Id,
            Name = machine.Name,
            Nonce = (ulong)++_counter,
            BootId = $"boot {machine.Boot}",
            FeatureLevel = FeatureLevels.Understood,
        };
        CommandOutcome outcome = Apply(new Command { NodeJoin = join });
        Assert.True(outcome.Accepted, outcome.Detail);
        (machine.IsOn, machine.Incarnation, machine.SilentMs, machine.JoinedAt) = (true, outcome.Id, 0, Now);
        machine.Stops = new StopWitness();
        machine.Core = new Supervisor(_mutations);
    }

    /// <summary>What the leader does about a machine. Time without quorum does not count against it.</summary>
    private void Judge(ServiceMachine machine)
    {
        NodeRecord node = NodeOf(machine);
        machine.Stops.Pass(TickMs, isPaused: Now < machine.PausedUntil);
        machine.SilentMs = Reaches(machine) || Now < NoQuorumUntil ? 0 : machine.SilentMs + TickMs;
        if (Now < NoQuorumUntil)
        {
            return;
        }

        if (node.State == NodeLifeState.Up
            && (machine.SilentMs > ToleranceMs || _state.OpenOperation(node.Id, node.Incarnation) is not null))
        {
            if (machine.SilentMs <= ToleranceMs && machine.Stops.LongestMs < StopTimeoutMs - TickMs)
            {
                Violations.Add($"needless fence: of {machine.Name} at {Now} ms, after {machine.Stops.LongestMs} ms of stops");
            }

            Apply(new Command { NodeDown = new() { Node = machine.Id, Incarnation = machine.Incarnation, Reason = "silent" } });
            machine.SwitchAt = Now + Dice.Next(500, 6000);
        }
        else if (node.State == NodeLifeState.Down && Now >= machine.SwitchAt)
        {
            machine.PowerOff();
            Apply(new Command { FenceConfirm = new() { Node = machine.Id, Who = "the device" } });
            Fenced.Add(machine.Name);
            machine.SwitchAt = Now + 5000;
        }
        else if (node.State == NodeLifeState.Fenced && Now >= machine.SwitchAt)
        {
            PowerOn(machine);
        }
    }

    private void Step(ServiceMachine machine)
    {
        bool hasLease = Reaches(machine) && NodeOf(machine).State == NodeLifeState.Up;
        if (hasLease)
        {
            KeepPresence(machine);
        }

        if (machine.Core is not { } core || Now < machine.PausedUntil)
        {
            return;
        }

        if (Reaches(machine) && (!IsRough || Dice.Next(4) == 0))
        {
            core.Observe(ViewOf(machine), machine.Incarnation);
        }

        SupervisorEffects effects = core.Advance(Time, hasLease);
        effects.Orders.FindAll(order => order.Service != "slow").ForEach(order => Act(machine, core, order));
        foreach (ConditionOrder order in effects.Conditions)
        {
            core.Checked(order, !(order.Address is null ? machine.LacksCondition : machine.LacksCarrier));
        }

        machine.MetConditionAt = machine.LacksCondition ? machine.MetConditionAt : Now;
        effects.Reports.ForEach(report => Send(machine, core, report.Service, report.Request));
    }

    private void KeepPresence(ServiceMachine machine)
    {
        if (machine.Member is { } member
            && (member.Owner != machine.Core || member.Owner is { TakesServices: false, IsEmpty: true }))
        {
            Apply(new Command { GroupLeave = new() { Group = ServiceNames.SupervisorGroup, Member = member.Id } });
            machine.Member = null;
        }
        else if (machine.Member is null && machine.Core is { TakesServices: true } core)
        {
            var join = new GroupJoin
            {
                Group = ServiceNames.SupervisorGroup,
                Node = machine.Id,
                Incarnation = machine.Incarnation,
                Nonce = (ulong)++_counter,
                RequiredEvidence = Evidence.ConfirmedByHuman,
            };
            CommandOutcome outcome = Apply(new Command { GroupJoin = join });
            machine.Member = outcome.Accepted ? (outcome.Id, core) : null;
        }
    }

    private void Act(ServiceMachine machine, Supervisor core, ResourceOrder order)
    {
        int boot = machine.Boot;
        long began = Now;
        long? timeout = machine.TimeoutOf(order);
        CheckOrder(machine, order);
        Orders.Add(order);
        int slowMs = machine.SlowMs + (order is { Action: ResourceAction.Probe, Resource.Name: "db" } ? machine.SlowProbeMs : 0);
        machine.BusyUntil = Math.Max(Now, machine.BusyUntil) + (timeout ?? slowMs) + Dice.Next(1, 400);
        After(machine.BusyUntil - Now, () =>
        {
            if (machine.Boot != boot)
            {
                return;
            }

            int resource = Array.IndexOf(s_names, order.Resource.Name);
            if (resource < 0)
            {
                var result = new ResourceResult(ActOnExtra(machine, order), WasCalled: !ExporterIsMissing);
                core.Finished(order.Service, result with { IsUnsteady = ExporterCrashes });
                return;
            }

            machine.ByHandSince = order.Action is ResourceAction.Start ? null : machine.ByHandSince;
            ResourceOutcome outcome = timeout is null ? machine.Act(resource, order.Action) : ResourceOutcome.TimedOut;
            bool wasCalled = !machine.LacksSecret && !machine.FailsToSpawn;
            if (order.Action == ResourceAction.Stop && wasCalled)
            {
                machine.Stops.Called(outcome == ResourceOutcome.Success && !machine.Runs[resource], Now - began);
            }

            if (order.Action is ResourceAction.Start or ResourceAction.Stop)
            {
                Actions.Add($"{machine.Name} {(order.Action == ResourceAction.Start ? "start" : "stop")} {order.Resource.Name}");
            }

            if (Machines.Count(each => each is { RunsAny: true, ByHandSince: null }) > 1)
            {
                Violations.Add($"runs twice: at {Now} ms, after {Actions.LastOrDefault()}");
            }

            core.Finished(order.Service, new ResourceResult(outcome, WasCalled: wasCalled)
            {
                IsDegraded = machine.IsDegraded && order.Action == ResourceAction.Check && outcome == ResourceOutcome.Success,
                Leftover = order.Action == ResourceAction.Probe && machine.Hidden[resource] ? "a container has it" : null,
            });
            machine.FailsToSpawn = false;
        });
    }

    private void Send(ServiceMachine machine, Supervisor core, string service, ServiceReportRequest request)
    {
        Command command = ServiceCommands.Report(service, machine.Id, request);
        int luck = IsRough ? Dice.Next(10) : 9;
        if (machine.Parked is not null || luck == 0)
        {
            machine.Parked?.Add(command);
            After(1000, () => core.Reported(service, null, request.Incarnation, Time));
            if (machine.Parked is null)
            {
                After(Dice.Next(1000, 20_000), () => Apply(command));
            }

            return;
        }

        After(TickMs, () =>
        {
            bool isAnswered = Reaches(machine) && Apply(command).Accepted && luck != 1;
            core.Reported(service, isAnswered ? ViewOf(machine) : null, request.Incarnation, Time);
        });
    }
}
