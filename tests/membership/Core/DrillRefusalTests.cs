using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A drill is refused when the cluster can't spare the node, or the level would not work.</summary>
public sealed class DrillRefusalTests
{
    private readonly DrillBench _bench = new();

    [Fact]
    public void Another_node_is_not_up()
    {
        _bench.Driver.Leave(2);
        AssertRefused(OutcomeCode.WrongState, "n2 is not up");
    }

    [Fact]
    public void The_quorum_would_be_lost()
    {
        _bench.Driver.Configure(new ClusterConfiguration([new NodeId(1), new NodeId(3)]));
        AssertRefused(OutcomeCode.WouldLoseQuorum, "no majority without n3");
    }

    [Fact]
    public void Two_node_mode_is_no_reason()
    {
        Settings settings = new() { Timing = new TimingSettings(), Quorum = new() { TwoNode = true, WaitForAll = true } };
        CommandOutcome set = _bench.Driver.Apply(new Command { SettingsChange = new() { Who = "ann", Settings = settings } });
        Assert.True(set.Accepted, set.Detail);
        Assert.Null(DrillRules.WhyNotSpared(_bench.Driver.State.FindNode("n3")!, _bench.Driver.State));
    }

    [Fact]
    public void The_node_is_an_arbiter()
    {
        _bench.Driver.Configure(new NodeConfigure { Node = 3, Arbiter = true });
        AssertRefused(OutcomeCode.WrongState, "arbiter");
    }

    [Fact]
    public void A_fence_operation_is_open()
    {
        _bench.Driver.Fence(2);
        AssertRefused(OutcomeCode.Conflict, "for n2 is open");
    }

    [Fact]
    public void Another_drill_is_running()
    {
        _bench.Open(DrillBench.Request(node: 2));
        AssertRefused(OutcomeCode.Conflict, "is running");
    }

    [Fact]
    public void A_group_is_recovering()
    {
        _bench.Driver.JoinGroup(1, 11);
        AssertRefused(OutcomeCode.WrongState, "group locks is recovering");
    }

    [Fact]
    public void The_node_has_a_shared_file_system_mounted()
    {
        var join = new GroupJoin
        {
            Group = "data",
            KernelLockSpace = "data",
            Node = 3,
            Incarnation = _bench.Driver.Life(3),
            Nonce = 1,
            ProcessStart = 1,
            KeyFingerprint = "k",
            Reports = true,
            Endpoint = "e",
            RequiredEvidence = Evidence.ConfirmedByHuman,
            LateMember = LateMember.Fence,
        };
        Assert.True(_bench.Driver.Apply(new Command { GroupJoin = join }).Accepted);
        AssertRefused(OutcomeCode.WrongState, "the kernel of n3 holds lock space 'data'; unmount");
    }

    [Fact]
    public void The_level_does_not_exist() =>
        AssertRefused(OutcomeCode.WrongState, "choose one of 1, 2", DrillBench.Request(level: 3));

    [Fact]
    public void The_level_is_broken_although_another_works()
    {
        _bench.Driver.Report(1, "bmc3", "n3", PathVerdict.PathBroken, "unreachable");
        AssertRefused(OutcomeCode.WrongState, "level 1 of n3 is not ready");
        Assert.True(_bench.Open(DrillBench.Request(level: 2)).Accepted);
    }

    [Fact]
    public void A_level_that_only_waits_for_a_crash_dump_is_refused_by_number_and_otherwise_skipped()
    {
        PathState path = new() { Device = "bmc3", Target = "n3", Verdict = PathVerdict.PathSound, IsPassive = true };
        path.DeviceVersion = _bench.State.Topology.FindDevice("bmc3")!.Version;
        _bench.Driver.Apply(
            new Command { PathReport = new() { Node = 1, Incarnation = _bench.Driver.Life(1), Paths = { path } } });

        AssertRefused(OutcomeCode.WrongState, "only waits for a crash dump", DrillBench.Request(level: 1));
        Assert.True(_bench.Open().Accepted);
        Assert.Equal(2, _bench.Drill.Level.Number);
    }

    [Fact]
    public void Another_incarnation_was_meant()
    {
        DrillOpen request = DrillBench.Request();
        request.Incarnation = 99;
        AssertRefused(OutcomeCode.Stale, "has ended", request);
    }

    [Fact]
    public void The_cluster_has_not_reached_the_feature_level()
    {
        StateDriver driver = new();
        driver.AllJoin();
        Assert.False(driver.Apply(new Command { DrillOpen = DrillBench.Request() }).Accepted);
        Assert.Empty(driver.State.Drills.All);
    }

    [Fact]
    public void A_repeated_request_finds_its_drill_and_its_key_fits_no_other()
    {
        ulong id = _bench.Rejoining(request: DrillBench.Request(key: "k")).Drill.Id;
        _bench.Boot();

        Assert.Equal(id, _bench.Open(DrillBench.Request(key: "k")).Id);
        AssertRefused(OutcomeCode.Conflict, ClusterState.KeyReused, DrillBench.Request(level: 2, key: "k"));
        Assert.Single(_bench.State.Drills.All);
    }

    private void AssertRefused(OutcomeCode code, string why, DrillOpen? request = null)
    {
        CommandOutcome outcome = _bench.Open(request);
        Assert.Contains(why, outcome.Detail, StringComparison.Ordinal);
        Assert.Equal(code, outcome.Code);
        Assert.False(_bench.Target.IsDraining);
    }
}
