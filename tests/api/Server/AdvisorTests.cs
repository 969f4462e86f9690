using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

public sealed class AdvisorTests
{
    [Fact]
    public async Task A_healthy_cluster_needs_nothing() => Assert.Empty((await new FakeCluster().ReadAsync(default)).Attention);

    /// <summary>Whoever upgrades one node after the other waits for "healthy" before the next.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_node_that_has_left_is_missed_while_it_votes(bool votes, bool isHealthy)
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Left, Voting = votes };
        Assert.Equal(isHealthy, (await cluster.ReadAsync(default)).Healthy);
    }

    [Fact]
    public async Task A_daemon_that_knows_a_leader_and_has_not_joined_is_not_healthy() =>
        Assert.Contains("has not joined", Assert.Single((await new FakeCluster { LeaseHeld = false }.ReadAsync(default)).Attention).Problem, StringComparison.Ordinal);

    [Fact]
    public async Task Nor_is_a_machine_that_is_about_to_be_reset()
    {
        var watchdog = new WatchdogDocument { Identity = "i6300ESB", TimeoutMs = 5000, SincePetMs = 900, MarginMs = 4100, Petted = true, Verdict = WatchdogVerdict.HasLease };
        Assert.True((await new FakeCluster { Watchdog = watchdog }.ReadAsync(default)).Healthy);
        ClusterDocument poisoned = await new FakeCluster { Watchdog = watchdog with { Petted = false, Verdict = WatchdogVerdict.Poisoned } }.ReadAsync(default);
        Assert.False(poisoned.Healthy);
        Assert.Contains("not petted (poisoned)", Assert.Single(poisoned.Attention).Problem, StringComparison.Ordinal);
        var blind = new FakeCluster { Watchdog = watchdog with { PillDevices = 3, PillDevicesRead = 1 } };
        AttentionDocument unread = Assert.Single((await blind.ReadAsync(default)).Attention);
        Assert.Contains("1 of its 3", unread.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_wrong_password_is_told_with_the_device_and_both_ways_out()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1);
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence, Failed("authentication", "the BMC refused the password of admin"));
        cluster.Groups.Add(Waiting("fencing", "fencing of n3 (authentication)", "n3"));
        IReadOnlyList<AttentionDocument> attention = (await cluster.ReadAsync(default)).Attention;
        Assert.Equal(["n3", "locks"], attention.Select(each => each.Subject));
        Assert.Equal("n3 is down and could not be fenced: authentication failed: the BMC refused the password of admin", attention[0].Problem);
        Assert.Contains("correct the user or the password of bmc-n3", attention[0].Remedy, StringComparison.Ordinal);
        Assert.Contains("after you made sure that n3 is off, run: clusterctl confirm n3 --who", attention[0].Remedy, StringComparison.Ordinal);
        Assert.Contains("waits for fencing of n3", attention[1].Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_no_device_can_stop_needs_a_human()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down);
        AttentionDocument advice = Assert.Single((await cluster.ReadAsync(default)).Attention);
        Assert.Contains("no fence device", advice.Problem, StringComparison.Ordinal);
        Assert.Contains("clusterctl confirm n3", advice.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Fencing_that_is_under_way_needs_only_patience()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1);
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        AttentionDocument advice = Assert.Single((await cluster.ReadAsync(default)).Attention);
        Assert.Equal("n3 is down and is being fenced", advice.Problem);
        Assert.DoesNotContain("confirm", advice.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_in_maintenance_that_is_down_waits_for_an_operators_choice()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1) with { Maintenance = true };
        AttentionDocument advice = Assert.Single((await cluster.ReadAsync(default)).Attention);
        Assert.Contains("does not power it off automatically", advice.Problem, StringComparison.Ordinal);
        Assert.Contains("clusterctl maintenance n3 --end", advice.Remedy, StringComparison.Ordinal);
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence);
        Assert.Equal("n3 is down and is being fenced", Assert.Single((await cluster.ReadAsync(default)).Attention).Problem);
    }

    [Fact]
    public async Task A_node_of_which_less_is_known_than_a_group_demands_does_not_join_by_itself()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Fenced, 1) with { Maintenance = true, Evidence = Evidence.ConfirmedByHuman, ConfirmedBy = "ann" };
        Assert.Contains("it joins by itself", Assert.Single((await cluster.ReadAsync(default)).Attention).Remedy, StringComparison.Ordinal);

        cluster.Groups.Add(Waiting("fencing", "fencing of n3 (demands at least observed-off)", "n3") with { Departed = [new DepartedMemberDocument(7, 2, "n3", 13, Clean: false)] });
        AttentionDocument advice = (await cluster.ReadAsync(default)).Attention[0];
        Assert.Contains("its evidence (confirmed-by-human by ann) is weaker than a group requires; it is in maintenance", advice.Problem, StringComparison.Ordinal);
        Assert.Contains("clusterctl maintenance n3 --end", advice.Remedy, StringComparison.Ordinal);

        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence, Failed("authentication", "the BMC refused the password of admin"));
        advice = (await cluster.ReadAsync(default)).Attention[0];
        Assert.Contains("n3 could not be fenced: authentication failed", advice.Problem, StringComparison.Ordinal);
        Assert.DoesNotContain("clusterctl confirm", advice.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_was_only_cut_off_has_to_boot_anew_and_starting_its_daemon_is_not_enough()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Fenced, 1) with { Evidence = Evidence.FabricCut };
        AttentionDocument advice = Assert.Single((await cluster.ReadAsync(default)).Attention);
        Assert.Contains("n3 is fenced (fabric-cut): it was only cut off", advice.Problem, StringComparison.Ordinal);
        Assert.StartsWith("reboot n3", advice.Remedy, StringComparison.Ordinal);
        Assert.Contains("clusterctl unfence n3", advice.Remedy, StringComparison.Ordinal);
        Assert.DoesNotContain("start clusterd", advice.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_follower_that_may_wait_for_all_names_the_leader_that_knows()
    {
        var cluster = new FakeCluster { Quorate = false };
        cluster.Settings.Add(cluster.Settings[0] with { Values = ClusterSettings.Default with { Quorum = new QuorumPolicy { WaitForAll = true } } });
        Assert.Contains("status on n1 names the nodes that it waits for", (await cluster.ReadAsync(default)).Attention[0].Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lost_quorum_comes_first()
    {
        var cluster = new FakeCluster { Quorate = false, Leader = null };
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down);
        IReadOnlyList<AttentionDocument> attention = (await cluster.ReadAsync(default)).Attention;
        Assert.Equal(["quorum", "n3"], attention.Select(each => each.Subject));
        Assert.StartsWith("last known: n3 is down", attention[1].Problem, StringComparison.Ordinal);
        Assert.Contains("at least 2 of the 3 votes", attention[0].Remedy, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("unreachable", "reachable from n1")]
    [InlineData("privilege", "right to switch power")]
    [InlineData("still-on", "power supply")]
    [InlineData("configuration", "correct the configuration")]
    [InlineData("device", "check bmc-n3")]
    [InlineData("timed-out", "check bmc-n3")]
    [InlineData("unknown", "check bmc-n3")]
    [InlineData("plug-in-fault", "in the log of n1")]
    public async Task Every_failure_has_its_remedy(string failure, string remedy)
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = FakeCluster.Node(3, "n3", NodeState.Down, 1);
        cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence, Failed(failure, "so it said"));
        AttentionDocument advice = Assert.Single((await cluster.ReadAsync(default)).Attention);
        Assert.Contains(remedy, advice.Remedy, StringComparison.Ordinal);
    }

    private static FenceAttemptDocument Failed(string failure, string detail) => new()
    {
        Number = 1,
        Executor = "n1",
        Level = 1,
        Action = FenceAttemptAction.Off,
        State = FenceAttemptState.Failed,
        Evidence = Evidence.None,
        Failure = failure,
        Detail = detail,
        Device = "bmc-n3",
        StartedAt = DateTime.UnixEpoch,
        TookMs = 12,
    };

    private static GroupDocument Waiting(string kind, string reason, string? node = null) => new()
    {
        Name = "locks",
        Url = "/v1/groups/locks",
        State = GroupState.Stopped,
        Generation = 3,
        RequiredEvidence = Evidence.ObservedOff,
        Members = [],
        Departed = [],
        WaitsFor = [reason],
        Waits = [new(kind, reason, node)],
    };
}
