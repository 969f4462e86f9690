using System.Diagnostics;
using Cluster.Benchmarks.Scale.Virtual;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Benchmarks.Scale;

/// <summary>Many members in this process: they start, get devices and locks, idle, and fail alone and as a rack.</summary>
internal sealed class MemoryPart(ScaleOptions options, Action<string> tell)
{
    public const string Idle = "idle";
    public const string OwnDevice = "adding a BMC";
    public const string SharedDevice = "adding a device for all";
    public const string OneFailure = "one failure";
    public const string Rack = "a third fails";

    private const int MinMembers = 7;

    /// <summary>Costs are counted for at least so long, so that what follows a step is included.</summary>
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(5);

    private readonly VirtualWorld _world = new(
        ClusterSettings.InitialTimingOf(options.Profile)!,
        options.Seed,
        static () => TimeSpan.FromTicks(NativeMethods.ThreadCpuNanoseconds() / 100) - GC.GetTotalPauseDuration());

    private readonly Dictionary<(ulong, uint), MonotonicTime> _firstSeen = [];
    private readonly List<MemoryStep> _steps = [];

    private VirtualCluster Cluster => field ??= new VirtualCluster(_world);

    public MemoryReport Run()
    {
        // The compiler's time would be charged to the first member that runs each method.
        new MemoryPart(options with { Members = 40, Quick = true }, static _ => { }).RunAtOneSize();
        MemoryReport? tenth = options.Members / 10 < MinMembers
            ? null
            : new MemoryPart(options with { Members = options.Members / 10 }, tell).RunAtOneSize();
        return RunAtOneSize() with { Tenth = tenth };
    }

    private MemoryReport RunAtOneSize()
    {
        long began = Stopwatch.GetTimestamp();
        VirtualCluster cluster = Cluster;
        MonotonicTime start = _world.Now;
        cluster.List(options.Members);
        MonotonicTime listed = _world.Now;
        Spread storm = Delivery(() => cluster.Boot(VirtualCluster.InitialMembers + 1, options.Members));
        double allUp = (_firstSeen.Values.Max() - listed).TotalSeconds;
        double everywhere = (_world.Now - listed).TotalSeconds;
        tell($"{options.Members} members start at once, and hold their leases after {everywhere:0.00} s");

        uint[] all = [.. _world.Machines.Keys.Order()];
        Step(SharedDevice, () => cluster.AddSharedDevice("switch", all));
        cluster.Commit([new Command { DeviceRemove = new() { Name = "switch", Who = "benchmark" } }]);
        Step("adding a BMC for each", () => cluster.AddBmcs(all[..^1]));
        Step(OwnDevice, () => cluster.AddBmcs(all[^1..]));
        Step("starting the lock spaces", () => cluster.StartLockSpaces(options.SpaceMembers));
        Step(Idle, () => _world.Run(2 * s_window));
        Spread delivery = Delivery(() => Step("ten events a second", ChangeLabels));
        MemoryStep steady = _steps[^1];
        double heapMb = GC.GetTotalMemory(forceFullCollection: true) / 1048576.0;
        tell($"  event delivery p99 {delivery.P99Ms:0.0} ms; {heapMb / options.Members:0.0} MB of heap for each member");

        Spread member = Fail(OneFailure, [all[^1]]);
        Spread leader = Fail("the leader fails", [_world.Leader!.Id]);

        // The rack takes the next leader with it, but no other voter.
        uint[] rack = [.. _world.Machines.Keys.Where(id => !cluster.State.Configuration.IsVoter(new NodeId(id))).Order()];
        _world.Random.Shuffle(rack);
        Fail(Rack, [_world.Leader!.Id, .. rack.Take((all.Length / 3) - 1)]);
        _world.Run(_world.Timing.Tolerance);
        cluster.FalseDowns.ForEach(verdict => tell($"false down: {verdict}"));
        return new MemoryReport(
            options.Members,
            options.Profile,
            (listed - start).TotalSeconds,
            allUp,
            everywhere,
            storm,
            delivery,
            steady.BusiestCpuSeconds / steady.Seconds,
            (steady.CpuSeconds - steady.BusiestCpuSeconds) / steady.Seconds / (options.Members - 1),
            steady.LongestInputMs,
            steady.Sent.Messages / steady.Seconds,
            member,
            leader,
            cluster.FalseDowns.Count,
            heapMb,
            Stopwatch.GetElapsedTime(began).TotalSeconds)
        {
            Steps = _steps,
        };
    }

    private void Step(string name, Action action)
    {
        (MonotonicTime began, Traffic before, ulong index) = (_world.Now, _world.Sent, Cluster.State.AppliedIndex.Value);
        List<(VirtualMachine Machine, TimeSpan Busy)> machines = [.. _world.Machines.Values.Select(each => (each, each.Busy))];
        machines.ForEach(each => each.Machine.LongestInput = TimeSpan.Zero);
        action();
        TimeSpan done = _world.Now - began;
        _world.Run(done < s_window ? s_window - done : TimeSpan.Zero);
        double[] cpu = [.. machines.Select(each => (each.Machine.Busy - each.Busy).TotalSeconds)];
        MemoryStep step = new(
            name,
            done.TotalSeconds,
            (_world.Now - began).TotalSeconds,
            _world.Sent.Since(before),
            (long)(Cluster.State.AppliedIndex.Value - index),
            cpu.Sum(),
            cpu.Max(),
            machines.Max(each => each.Machine.LongestInput.TotalMilliseconds));
        _steps.Add(step);
        tell($"  {name}: done after {step.DoneSeconds:0.00} s. In {step.Seconds:0.0} s: {step.Sent.Messages:N0} messages "
            + $"({step.Sent.Messages - step.Sent.Periodic:N0} besides heartbeats and leases), {step.Sent.Bytes / 1000:N0} kB, "
            + $"{step.LogEntries:N0} log entries, {step.Sent.DeviceRequests:N0} device requests, CPU {step.CpuSeconds:0.00} s "
            + $"(busiest member {step.BusiestCpuSeconds:0.00} s, longest input {step.LongestInputMs:0} ms)");
    }

    private void ChangeLabels()
    {
        MonotonicTime end = _world.Now + options.SteadyTime;
        for (int i = 0; _world.Now < end; i++)
        {
            MonotonicTime next = _world.Now + TimeSpan.FromMilliseconds(100);
            NodeConfigure configure = new() { Node = (uint)(i % options.Members) + 1, Who = "benchmark", SetLabels = true };
            configure.Labels.Add(new Label { Key = "round", Value = $"{i}" });
            Cluster.Commit([new Command { NodeConfigure = configure }]);
            _world.Run(MonotonicTime.Max(next, _world.Now) - _world.Now);
        }
    }

    /// <returns>The times from the power-off to each verdict's event at each survivor.</returns>
    private Spread Fail(string name, uint[] nodes)
    {
        tell($"  {nodes.Length} of {_world.Machines.Count} lose their power; others wait for {Cluster.QueueBehind(nodes)} locks");
        MonotonicTime began = _world.Now;
        return Observe(
            (machine, change) => change.NodeDown is null ? null : machine.Now - began,
            () => Step(name, () =>
            {
                Array.ForEach(nodes, _world.PowerOff);
                _world.RunUntil("all locks are granted again", () => Cluster.AreAllGranted);
            }));
    }

    /// <returns>The times from the first member that saw an event to each other.</returns>
    private Spread Delivery(Action action) => Observe(
        (machine, change) => _firstSeen.TryAdd((change.Index, change.Ordinal), machine.Now)
            ? TimeSpan.Zero
            : machine.Now - _firstSeen[(change.Index, change.Ordinal)],
        action);

    private Spread Observe(Func<VirtualMachine, ClusterEvent, TimeSpan?> measure, Action action)
    {
        List<double> times = [];
        _world.EventSeen += Note;
        action();
        _world.EventSeen = (_world.EventSeen - Note)!;
        return Spread.Of(times);

        void Note(VirtualMachine machine, ClusterEvent change)
        {
            if (measure(machine, change) is { } time)
            {
                times.Add(time.TotalMilliseconds);
            }
        }
    }
}
