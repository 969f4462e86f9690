using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Members follow their plans against one replicated state, a round at a time.</summary>
public class ProbePlanTests
{
    private readonly StateDriver _driver = new();
    private readonly Dictionary<NodeId, List<PathState>> _found = [];
    private Func<NodeId, bool> _reaches = _ => true;
    private int _reports;

    private ClusterState State => _driver.State;

    private IEnumerable<NodeRecord> Members => State.Nodes.Where(node => node.State == NodeLifeState.Up);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Three_members_probe_each_target_also_after_a_third_has_failed(bool isShared)
    {
        Begin(60, isShared);
        Settle();
        AssertReady();

        foreach (uint node in Reporters(9).Concat(Enumerable.Range(9, 17).Select(each => (uint)each)).Distinct().ToArray())
        {
            _driver.Down(node);
        }

        Assert.Equal(Readiness.Unknown, State.ReadinessOf(new(9)).Readiness);
        Settle();
        AssertReady();
    }

    [Fact]
    public void A_join_moves_no_duty_and_a_failure_only_those_of_the_failed_node()
    {
        Begin(100, isShared: false);
        Settle();
        HashSet<(NodeId Target, NodeId Prober)> before = Pairs();
        _driver.Add(101);
        _driver.Join(101);
        Assert.Equal(before, Pairs());

        uint failed = Reporters(5)[0];
        _driver.TakeEvents();
        _driver.Down(failed);

        Assert.All(before.Except(Pairs()), pair => Assert.Equal(failed, pair.Prober.Value));
        Assert.InRange(before.CountBy(pair => pair.Prober).Max(load => load.Value), 3, 16);
        Assert.DoesNotContain(_driver.TakeEvents(), each => each.StartsWith("readiness", StringComparison.Ordinal));

        HashSet<(NodeId Target, NodeId Prober)> Pairs()
        {
            var assignment = ProbeAssignment.Of(State);
            return [.. State.Nodes.SelectMany(node => assignment.ProbersOf(node.Name, node.Id).Select(each => (node.Id, each)))];
        }
    }

    [Theory]
    [InlineData(100)]
    [InlineData(1000)]
    public void The_first_round_of_a_shared_device_takes_as_many_reports_at_any_size(int size)
    {
        Begin(size, isShared: true);
        var assignment = ProbeAssignment.Of(State);
        NodeId prober = assignment.ProbersOf("pdu", new(1)).First();
        ProbePlan plan = assignment.PlanOf(prober);
        List<PathState> found = [];
        foreach (ProbeTarget target in plan.Duties[0].Targets)
        {
            found.Add(Probe(prober, "pdu", target.Name));
            plan = Report(prober, plan.News(found)) ? ProbePlan.For(State, prober) : plan;
        }

        Assert.Equal(7, _reports);
        Assert.Equal(size - 1, State.Nodes.Sum(node => State.PathsTo(node.Id).Count()));

        found[5] = new PathState(found[5]) { Verdict = PathVerdict.PathBroken, Failure = "device" };
        Assert.Equal([found[5]], plan.News(found));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_few_members_that_reach_a_device_become_its_probers(bool isShared)
    {
        Begin(30, isShared);
        _reaches = member => member.Value is >= 21 and <= 24;
        Settle();

        AssertReady();
        Assert.All(State.Nodes, node => Assert.All(Reporters(node.Id.Value), each => Assert.InRange(each, 21u, 24u)));
    }

    [Fact]
    public void A_dead_device_is_tried_by_all_and_reported_by_three()
    {
        Begin(30, isShared: true);
        _reaches = _ => false;
        Settle();

        Assert.All(Members, member => Assert.NotEmpty(_found[member.Id]));
        Assert.All(State.Nodes, node => Assert.Equal(Readiness.NotReady, State.ReadinessOf(node.Id).Readiness));
        Assert.Equal(4, _reports);
    }

    [Fact]
    public void The_devices_of_a_level_have_the_same_probers()
    {
        Begin(30, isShared: false);
        _driver.Put(StateDriver.Device("san", [.. State.Nodes.Select(node => node.Name)]));
        Settle();

        AssertReady();
    }

    [Fact]
    public void A_listed_target_keeps_its_device_when_its_probers_fail_with_it()
    {
        Begin(8, isShared: true);
        _driver.Put(new FenceDeviceConfig { Name = "pdu", Agent = "ipmi", Targets = new() { ListedByDevice = true } });
        _driver.Report(5, "pdu", "n8");
        _driver.Down(5);
        _driver.Down(8);

        Assert.Single(State.Topology.LevelsOf(_driver.Node(8)));
        Assert.Single(Restored().Topology.LevelsOf(_driver.Node(8)));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(8)]
    public void A_listed_target_keeps_a_device_that_is_changed_until_it_lists_no_more(byte nodes)
    {
        Begin(nodes, isShared: true);
        _driver.Put(new FenceDeviceConfig { Name = "pdu", Agent = "ipmi", Targets = new() { ListedByDevice = true } });
        _driver.Report(1, "pdu", "n3");

        foreach (uint limit in (uint[])[2, 3])
        {
            _driver.Put(new() { Name = "pdu", Agent = "ipmi", Concurrency = limit, Targets = new() { ListedByDevice = true } });
            Assert.Single(State.Topology.LevelsOf(_driver.Node(3)));
            Assert.Single(Restored().Topology.LevelsOf(_driver.Node(3)));
        }

        _driver.Put(StateDriver.Device("pdu", "n2"));
        Assert.Empty(State.Topology.LevelsOf(_driver.Node(3)));

        // A named target may be on the list that the device has not given yet.
        _driver.Report(1, "pdu", "n2");
        _driver.Put(new FenceDeviceConfig { Name = "pdu", Agent = "ipmi", Targets = new() { ListedByDevice = true } });
        Assert.Single(State.Topology.LevelsOf(_driver.Node(2)));
    }

    [Fact]
    public void Members_that_have_a_device_in_their_files_take_over_from_those_that_lack_it()
    {
        Begin(30, isShared: true);
        NodeId[] chosen = [.. Assign().ProbersOf("own", new(1))];
        NodeId[] owners = [.. Members.Select(node => node.Id).Except(chosen).TakeLast(2)];
        PathState path =
            new() { Device = "own", DeviceVersion = 7, IsOfFile = true, Target = "n1", Verdict = PathVerdict.PathSound };
        foreach (NodeId owner in owners)
        {
            ProbePlan plan = Assign().PlanOf(owner);
            Assert.True(plan.Duties.Single().Targets.Single().IsTrial);
            Report(owner, plan.News([path]));
        }

        Assert.Empty(owners.Except(Assign().ProbersOf("own", new(1))));
        Assert.Equal(owners, State.ExecutorsFor(_driver.Node(1), new FenceLevel(1, []), new(2)).Take(2).Select(node => node.Id));
        Assert.Equal(State.FilePathsTo(new(1)), Restored().FilePathsTo(new(1)));

        ProbeAssignment Assign() => ProbeAssignment.OfFile(State, node => node == "n1" ? [[new("own", IsOfFile: true, 7)]] : []);
    }

    [Fact]
    public void Readiness_that_follows_changes_equals_readiness_from_a_snapshot()
    {
        Begin(9, isShared: false);
        var random = new Random(1);
        for (uint step = 0; step < 1500; step++)
        {
            uint node = (uint)random.Next(1, 10);
            string name = $"n{random.Next(1, 10)}";
            _ = random.Next(12) switch
            {
                0 => _driver.Down(node),
                1 => _driver.Join(node, nonce: 100 + step, boot: $"b{step}"),
                2 => _driver.Put(StateDriver.Device(name, name, $"n{node}")),
                3 => _driver.RemoveDevice(name),
                4 => _driver.Arrange(StateDriver.Level(1, $"n{node}", name)),
                _ => _driver.Report(node, name, name, (PathVerdict)random.Next(3)),
            };
            ClusterState restored = Restored();
            Assert.All(State.Nodes, each => Assert.Equal(restored.ReadinessOf(each.Id), State.ReadinessOf(each.Id)));
        }
    }

    private ClusterState Restored()
    {
        ClusterState copy = new StateDriver().State;
        copy.Restore(State.Save(), State.AppliedIndex);
        return copy;
    }

    private void Begin(int size, bool isShared)
    {
        _driver.AllJoinAtNewestLevel();
        for (uint node = 4; node <= size; node++)
        {
            _driver.Add(node, addresses: $"n{node}:7001");
            _driver.Join(node);
        }

        foreach (var device in State.Nodes.Select(node => node.Name).GroupBy(name => isShared ? "pdu" : name))
        {
            Assert.True(_driver.Put(StateDriver.Device(device.Key, [.. device])).Accepted);
        }
    }

    private uint[] Reporters(uint target) => [.. State.PathsTo(new(target)).Select(path => path.Reporter.Value).Distinct()];

    private void AssertReady() => Assert.All(
        State.Nodes,
        node => Assert.Equal((Readiness.Ready, 3), (State.ReadinessOf(node.Id).Readiness, Reporters(node.Id.Value).Length)));

    /// <summary>Runs rounds until no member has news, and checks each device's budget in every round.</summary>
    private void Settle()
    {
        for (int round = 0, before = -1; before != _reports; round++)
        {
            Assert.True(round < 10, "the reports do not come to an end");
            before = _reports;
            var assignment = ProbeAssignment.Of(State);
            Dictionary<NodeId, ProbePlan> plans = Members.ToDictionary(node => node.Id, node => assignment.PlanOf(node.Id));
            foreach (var duties in plans.Values.SelectMany(plan => plan.Duties).GroupBy(duty => duty.Device))
            {
                Assert.InRange(duties.Sum(duty => 1 / duty.Gap.TotalSeconds), 0.5, 1.001);
                Assert.InRange(duties.Where(duty => duty.Delay == TimeSpan.Zero).Sum(duty => duty.Burst), 1, 12);
            }

            foreach ((NodeId member, ProbePlan plan) in plans)
            {
                _found[member] =
                    [.. plan.Duties.SelectMany(duty => duty.Targets, (duty, to) => Probe(member, duty.Device, to.Name))];
                Report(member, plan.News(_found[member]));
            }
        }
    }

    private PathState Probe(NodeId member, string device, string target) => new()
    {
        Device = device,
        DeviceVersion = State.Topology.FindDevice(device)!.Version,
        Target = target,
        Verdict = _reaches(member) ? PathVerdict.PathSound : PathVerdict.PathBroken,
        Failure = _reaches(member) ? "" : "unreachable",
    };

    private bool Report(NodeId member, List<PathState> news)
    {
        if (news.Count > 0)
        {
            PathReport report = new() { Node = member.Value, Incarnation = _driver.Life(member.Value), Paths = { news } };
            Assert.True(_driver.Apply(new Command { PathReport = report }).Accepted);
            _reports++;
        }

        return news.Count > 0;
    }
}
