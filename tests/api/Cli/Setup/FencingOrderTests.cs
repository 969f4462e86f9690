using Cluster.Api.Cli.Setup;
using Cluster.Api.Contract;
using Cluster.Api.Server.Fencing;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Cli.Tests;

/// <summary>The order of writes, judged by the levels that the real replicated state has after each of them.</summary>
public sealed class FencingOrderTests
{
    private static readonly string[] s_nodes = ["n1", "n2", "n3"];
    private static readonly string[] s_devices = ["a", "b", "c", "d"];

    private static readonly FencingLayout s_empty = new(
        new Dictionary<string, FenceDeviceSpec>(),
        [],
        s_nodes.ToDictionary(node => node, IReadOnlyDictionary<string, string> (_) => new Dictionary<string, string>()),
        new Dictionary<string, IReadOnlyList<string>>());

    [Fact]
    public void Every_level_on_the_way_is_an_old_or_a_new_one() => Assert.Empty(Violations(Ordered, 150));

    [Fact]
    [Tier(Tier.Full)]
    public void The_same_holds_for_many_more_changes() => Assert.Empty(Violations(Ordered, 5000));

    [Fact]
    public void The_checker_catches_writes_in_the_order_of_the_file() => Assert.NotEmpty(Violations(Plain, 150).Take(1));

    [Fact]
    public void A_node_can_be_fenced_throughout_while_its_two_outlets_are_replaced()
    {
        FencingLayout Outlets(params string[] names) =>
            s_empty with { Devices = names.ToDictionary(name => name, _ => Device("n1")) };
        var state = new State(Outlets("a", "b"));
        List<string> seen = [];

        foreach (FencingStep step in Ordered(Outlets("a", "b"), Outlets("c", "d")))
        {
            state.Write(step);
            seen.Add(string.Join('+', state.Levels("n1").Single().Devices));
        }

        Assert.Equal(["a+b", "c+d"], seen.Distinct());
    }

    [Fact]
    public void Devices_that_list_their_targets_are_enabled_only_after_the_topology_joins_them()
    {
        FenceDeviceSpec outlet = new() { Agent = "fake", Targets = new() { ListedByDevice = true } };
        FencingLayout wanted = s_empty with
        {
            Devices = new Dictionary<string, FenceDeviceSpec> { ["a"] = outlet, ["b"] = outlet },
            Topology = [new FenceTopologyEntry { Targets = new() { Names = ["n1"] }, Level = 1, Devices = ["a", "b"] }],
        };
        List<FencingStep> steps = Ordered(s_empty, wanted);

        int joined = steps.FindIndex(step => step is FencingStep.PutTopology);
        Assert.InRange(joined, 0, steps.IndexOf(new FencingStep.PutDevice("a", outlet)));
        Assert.InRange(joined, 0, steps.IndexOf(new FencingStep.PutDevice("b", outlet)));
    }

    [Fact]
    public void One_change_is_one_write()
    {
        FencingLayout old = s_empty with { Devices = new Dictionary<string, FenceDeviceSpec> { ["a"] = Device("n1") } };
        FencingLayout wanted =
            old with { Devices = new Dictionary<string, FenceDeviceSpec>(old.Devices) { ["b"] = Device("n1") } };
        Assert.Equal([new FencingStep.PutDevice("b", wanted.Devices["b"])], Ordered(old, wanted));
    }

    private static List<FencingStep> Ordered(FencingLayout old, FencingLayout wanted) => FencingOrder.Of(old, wanted, []);

    private static List<FencingStep> Plain(FencingLayout old, FencingLayout wanted) =>
    [
        .. wanted.Devices.Select(device => new FencingStep.PutDevice(device.Key, device.Value)),
        .. wanted.Labels.Select(node => new FencingStep.ChangeNode(node.Key, new NodeProperties(null, node.Value))),
        new FencingStep.PutTopology(wanted.Topology),
        .. old.Devices.Keys.Except(wanted.Devices.Keys).Select(name => new FencingStep.RemoveDevice(name)),
    ];

    /// <summary>Each change is interrupted at a random step, and then planned again from where it stands.</summary>
    private static IEnumerable<string> Violations(Func<FencingLayout, FencingLayout, List<FencingStep>> order, int seeds)
    {
        for (int seed = 0; seed < seeds; seed++)
        {
            var random = new Random(seed);
            FencingLayout old = Draw(random, s_empty, keep: 0);
            FencingLayout wanted = Draw(random, old, keep: random.NextDouble());
            (State state, State goal) = (new State(old), new State(wanted));
            HashSet<string> allowed = [.. state.Effects(), .. goal.Effects()];
            foreach (int limit in new[] { random.Next(12), int.MaxValue })
            {
                foreach (FencingStep step in order(state.Layout(), wanted).Take(limit))
                {
                    state.Write(step);
                    if (state.Effects().Except(allowed).FirstOrDefault() is { } wrong)
                    {
                        yield return $"seed {seed}: {wrong}";
                    }
                }
            }

            Assert.Equal(goal.Effects(), state.Effects());
            Assert.Empty(Ordered(state.Layout(), wanted));
        }
    }

    private static FenceDeviceSpec Device(string target) => new() { Agent = "fake", Targets = new() { Names = [target] } };

    /// <summary>A layout in which each part is that of another one with the given probability.</summary>
    private static FencingLayout Draw(Random random, FencingLayout former, double keep)
    {
        bool Keeps() => random.NextDouble() < keep;
        string[] Some(IEnumerable<string> all) => [.. all.Where(_ => random.Next(2) == 0).DefaultIfEmpty(all.Last())];
        Dictionary<string, string> Rack() => new() { ["rack"] = random.Next(2) == 0 ? "x" : "y" };
        FenceTargetsDocument Targets() => random.Next(4) switch
        {
            0 => new() { Pattern = random.Next(2) == 0 ? "n[12]" : "n[23]" },
            1 => new() { Labels = Rack() },
            _ => new() { Names = Some(s_nodes) },
        };

        Dictionary<string, FenceDeviceSpec> devices = [];
        foreach (string name in s_devices.Where(name => Keeps() ? former.Devices.ContainsKey(name) : random.Next(3) > 0))
        {
            FenceDeviceSpec? was = former.Devices.GetValueOrDefault(name);
            T Part<T>(Func<FenceDeviceSpec, T> part, T drawn) => was is not null && Keeps() ? part(was) : drawn;
            devices[name] = new FenceDeviceSpec
            {
                Agent = "fake",
                Targets = Part(each => each.Targets, Targets()),
                Level = Part(each => each.Level, (int?)random.Next(1, 3)),
                Parameters = Part(each => each.Parameters, Rack()),
                Plugs = Part(
                    each => each.Plugs, Some(s_nodes).ToDictionary(node => node, IReadOnlyList<string> (node) => [node + "-1"])),
                Disabled = Part(each => each.Disabled, random.Next(8) == 0),
            };
        }

        FenceTopologyEntry Entry(int _) => new() { Targets = Targets(), Level = random.Next(1, 3), Devices = Some(devices.Keys) };
        FenceTopologyEntry[] topology = Keeps()
            ? [.. former.Topology.Where(entry => entry.Devices.All(devices.ContainsKey))]
            : [.. Enumerable.Range(0, devices.Count == 0 ? 0 : random.Next(3)).Select(Entry)];
        return former with
        {
            Devices = devices,
            Topology = topology,
            Labels = s_nodes.ToDictionary(node => node, node => Keeps() ? former.Labels[node] : Rack()),
        };
    }

    private sealed class State
    {
        private readonly ClusterState _state = new ClusterState(
            [.. s_nodes.Select((name, at) => new ConfiguredNode(new NodeId((uint)at + 1), name))]).TakeImage().ToState();

        public State(FencingLayout layout)
        {
            Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Understood } });
            Plain(s_empty, layout).ForEach(Write);
        }

        public IReadOnlyList<FenceLevel> Levels(string node) => _state.Topology.LevelsOf(_state.FindNode(node)!);

        /// <summary>What each usable level of each node would switch.</summary>
        public string[] Effects() =>
        [
            .. from node in s_nodes
               from level in Levels(node)
               let devices = level.Devices.Order(StringComparer.Ordinal).Select(name => _state.Topology.FindDevice(name)!)
               let switched = devices.Select(
                   device => $"{device.Name}({device.Config.Parameters.Single().Value} {string.Join(',', device.PlugsOf(node))})")
               select $"{node}: {string.Join(" and ", switched)}",
        ];

        public FencingLayout Layout() => s_empty with
        {
            Devices = _state.Topology.Devices.ToDictionary(device => device.Name, device => DeviceForms.Spec(device.Config)),
            Topology =
            [
                .. _state.Topology.Entries.Select(entry => new FenceTopologyEntry
                {
                    Targets = DeviceForms.Targets(entry.Targets),
                    Level = entry.Level,
                    Devices = [.. entry.Devices],
                }),
            ],
            Labels = _state.Nodes.ToDictionary(node => node.Name, IReadOnlyDictionary<string, string> (node) => Copy(node)),
        };

        public void Write(FencingStep step) => Apply(step switch
        {
            FencingStep.PutDevice put => new Command
            {
                DeviceConfigure = new DeviceConfigure { Device = DeviceForms.Config(put.Name, put.Device), Who = "ada" },
            },
            FencingStep.RemoveDevice remove =>
                new Command { DeviceRemove = new DeviceRemove { Name = remove.Name, Who = "ada" } },
            FencingStep.PutTopology put => new Command
            {
                TopologyConfigure = new TopologyConfigure { Who = "ada", Levels = { put.Entries.Select(Level) } },
            },
            _ => new Command { NodeConfigure = Relabel((FencingStep.ChangeNode)step) },
        });

        private static Dictionary<string, string> Copy(NodeRecord node) => new(node.Labels);

        private static TopologyLevel Level(FenceTopologyEntry entry) =>
            new() { Targets = DeviceForms.Selector(entry.Targets), Level = entry.Level!.Value, Devices = { entry.Devices } };

        private NodeConfigure Relabel(FencingStep.ChangeNode change) => new()
        {
            Node = _state.FindNode(change.Name)!.Id.Value,
            Who = "ada",
            SetLabels = true,
            Labels = { change.Properties.Labels!.Select(pair => new Label { Key = pair.Key, Value = pair.Value }) },
        };

        private void Apply(Command command)
        {
            CommandOutcome outcome = _state.Try(command, 0);
            Assert.True(outcome.Accepted, outcome.Detail);
        }
    }
}
