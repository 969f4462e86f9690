using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>What the replicated state makes of a daemon's restart.</summary>
public sealed class RestartStateTests
{
    private readonly StateDriver _driver = new();

    public RestartStateTests() => _driver.AllJoinAtNewestLevel();

    [Fact]
    public void A_restart_keeps_incarnation_members_and_generation_and_causes_no_event()
    {
        ulong member = _driver.JoinGroup(2, nonce: 7).Id;
        ulong incarnation = _driver.Life(2);
        _driver.TakeEvents();

        Assert.True(Announce(2).Accepted);
        Assert.True(Resume(2).Accepted);
        NodeRecord saved = _driver.Copy().FindNode("n2")!;
        Assert.True(Announce(2, graceMs: 0, resumptions: 1).Accepted);

        Assert.Equal((true, TimeSpan.FromSeconds(15), 1u), (saved.IsRestarting, saved.RestartGrace, saved.Resumptions));
        Assert.Equal((incarnation, 99UL, false), (_driver.Life(2), _driver.Node(2).Nonce, _driver.Node(2).IsRestarting));
        Assert.Equal(member, Assert.Single(_driver.State.FindGroup("locks")!.Members).Member.Id.Value);
        Assert.Empty(_driver.TakeEvents());
    }

    [Fact]
    public void An_incarnation_that_was_declared_down_is_not_resumed_and_the_next_one_is_not_restarting()
    {
        Announce(2);
        _driver.Down(2);

        Assert.Equal(OutcomeCode.WrongState, Resume(2).Code);
        Assert.True(_driver.Join(2, nonce: 50).Accepted);
        Assert.False(_driver.Node(2).IsRestarting);
    }

    [Theory]
    [InlineData("b2", FeatureLevels.Understood)]
    [InlineData("", FeatureLevels.Understood)]
    [InlineData("b1", FeatureLevels.Renewal)]
    public void Another_boot_or_an_older_release_resumes_nothing(string boot, uint level)
    {
        Assert.False(Resume(2, boot, level).Accepted);
        Assert.Equal((2UL, 0u), (_driver.Node(2).Nonce, _driver.Node(2).Resumptions));
    }

    [Fact]
    public void Late_requests_of_a_former_daemon_have_no_effect()
    {
        Resume(2);

        OutcomeCode[] late = [Resume(2).Code, Announce(2).Code, _driver.JoinGroup(2, nonce: 7).Code];

        Assert.All(late, code => Assert.Equal(OutcomeCode.Stale, code));
        Assert.Equal((1u, false), (_driver.Node(2).Resumptions, _driver.Node(2).IsRestarting));
    }

    [Fact]
    public void A_node_that_is_to_be_fenced_or_is_drained_announces_no_restart()
    {
        _driver.Fence(2);
        _driver.Configure(new NodeConfigure { Node = 3, Draining = true });

        Assert.Contains("fence operation", Announce(2).Detail, StringComparison.Ordinal);
        Assert.Contains("drained", Announce(3).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_restart_does_not_take_the_quorum_from_a_node_that_its_watchdog_would_reset()
    {
        NodeGuard guard = new() { Node = 1, Incarnation = _driver.Life(1), SelfFencingMs = 15_001 };
        _driver.Apply(new Command { NodeGuard = guard });

        Assert.True(Announce(2).Accepted);
        Assert.Contains("watchdog of n1", Announce(3).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_node_that_is_restarting_is_guarded_too()
    {
        _driver.Apply(new Command { NodeGuard = new() { Node = 2, Incarnation = _driver.Life(2), SelfFencingMs = 15_001 } });

        Assert.True(Announce(2).Accepted);
        Assert.Contains("watchdog of n2", Announce(3).Detail, StringComparison.Ordinal);
        Assert.True(_driver.State.WhyNoRestart(_driver.Node(3), TimeSpan.FromSeconds(15))!.IsTemporary);
    }

    [Fact]
    public void A_restart_does_not_take_the_quorum_for_so_long_that_other_nodes_end_their_locks()
    {
        SetQuorum(new() { NoQuorum = NoQuorumPolicy.Stop });

        Assert.True(Announce(2).Accepted);
        Assert.Contains("noQuorumStopAfter", Announce(3).Detail, StringComparison.Ordinal);

        _driver.Down(2);
        Assert.Contains("noQuorumStopAfter", Announce(3).Detail, StringComparison.Ordinal);
        Assert.True(Announce(3, graceMs: 5_000).Accepted);
    }

    [Fact]
    public void Voters_that_are_upgraded_together_restart_in_turn()
    {
        Assert.True(Announce(2).Accepted);
        Assert.Contains("restarting on n2", Announce(3).Detail, StringComparison.Ordinal);
        Assert.True(_driver.State.WhyNoRestart(_driver.Node(3), TimeSpan.FromSeconds(15))!.IsTemporary);

        Resume(2);
        Announce(2, graceMs: 0, resumptions: 1);

        Assert.True(Announce(3).Accepted);
    }

    [Fact]
    public void Of_two_nodes_only_one_restarts_at_a_time()
    {
        SetQuorum(new() { TwoNode = true, WaitForAll = true });
        _driver.Configure(new Cluster.Consensus.ClusterConfiguration([new(1), new(2)], learners: [new(3)]));

        Assert.True(Announce(2).Accepted);
        Assert.Contains("restarting on n2", Announce(1).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void A_resumption_shows_that_another_boot_is_a_copy()
    {
        Announce(2);
        NodeJoin join = new() { Node = 2, Name = "n2", Nonce = 50, BootId = "b2", FeatureLevel = FeatureLevels.Understood };
        _driver.Apply(new Command { NodeJoin = join });
        Assert.NotNull(_driver.Node(2).Successor);

        Assert.True(Resume(2).Accepted);

        Assert.Equal((null, true), (_driver.Node(2).Successor, _driver.Node(2).HasCopy));
    }

    [Fact]
    public void An_attempt_of_the_former_daemon_ends_as_unreported()
    {
        _driver.Down(3);
        FenceOperation operation = Assert.Single(_driver.State.OpenOperations);
        Assert.True(_driver.Start(operation.Id.Value, attempt: 1, executor: 2).Accepted);

        Resume(2);

        Assert.Equal((null, AttemptFailures.Unreported), (operation.Running, operation.Attempts[0].Failure));
    }

    [Fact]
    public void A_cluster_with_nodes_of_the_last_release_refuses_both()
    {
        StateDriver old = new();
        old.Join(1);
        old.Join(2);
        NodeJoin join = new() { Node = 3, Name = "n3", Nonce = 3, FeatureLevel = FeatureLevels.Renewal };
        old.Apply(new Command { NodeJoin = join });
        old.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Renewal } });

        NodeResume resume = new() { Node = 2, Incarnation = old.Life(2), BootId = "b1", FeatureLevel = FeatureLevels.Understood };
        Assert.False(old.Apply(new Command { NodeResume = resume }).Accepted);
        RestartRefusal refusal = old.State.WhyNoRestart(old.Node(2), TimeSpan.FromSeconds(15))!;
        Assert.Contains("upgrade clusterd on all nodes", refusal.Reason, StringComparison.Ordinal);
        Assert.False(refusal.IsTemporary);
    }

    private void SetQuorum(QuorumSettings quorum)
    {
        Settings settings = new() { Timing = new TimingSettings(), Quorum = quorum };
        Assert.True(_driver.Apply(new Command { SettingsChange = new() { Who = "ann", Settings = settings } }).Accepted);
    }

    private CommandOutcome Announce(uint node, uint graceMs = 15_000, uint resumptions = 0) => _driver.Apply(new Command
    {
        NodeRestart = new() { Node = node, Incarnation = _driver.Life(node), GraceMs = graceMs, Resumptions = resumptions },
    });

    private CommandOutcome Resume(uint node, string boot = "b1", uint level = FeatureLevels.Understood) => _driver.Apply(new()
    {
        NodeResume = new() { Node = node, Incarnation = _driver.Life(node), Nonce = 99, BootId = boot, FeatureLevel = level },
    });
}
