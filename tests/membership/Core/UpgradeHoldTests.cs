using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>When the leader raises the level of a cluster in which only n3 still runs the former release.</summary>
public sealed class UpgradeHoldTests
{
    private const uint Old = FeatureLevels.Understood - 1;
    private const uint New = FeatureLevels.Understood;

    private readonly NodeDriver _driver = new(new MembershipTiming());
    private ulong _nonce;

    public UpgradeHoldTests()
    {
        _driver.Join(2);
        Start(Old);
        AssertLevel(Old);
    }

    [Fact]
    public void A_node_that_is_away_holds_the_level_back_until_it_is_upgraded()
    {
        Stop();
        AssertLevel(Old);
        Assert.False(_driver.Node.State.CanReach(New));

        Start(New);
        AssertLevel(New);
    }

    [Fact]
    public void A_node_that_is_removed_holds_nothing_back()
    {
        Stop();
        _driver.Commit(new Command { NodeRemove = new() { Node = 3, Who = "ann" } });

        AssertLevel(New);
    }

    [Fact]
    public void Under_a_hold_a_node_goes_forward_and_back_and_the_level_rises_only_after_its_end()
    {
        SetLabels(new Label { Key = NodeLabels.UpgradeHold, Value = "ann" });
        foreach (uint level in (uint[])[New, Old, New])
        {
            Stop();
            Start(level);
            AssertLevel(Old);
            Assert.Equal(NodeLifeState.Up, _driver.StateOf(3));
            Assert.False(_driver.Node.State.CanReach(New));
        }

        SetLabels();
        AssertLevel(New);
    }

    [Fact]
    public void The_level_waits_for_a_daemon_that_may_be_restarting_into_the_former_release()
    {
        _driver.Commit(new Command { NodeRestart = new() { Node = 2, Incarnation = IncarnationOf(2), GraceMs = 15_000 } });
        Stop();
        Start(New);
        AssertLevel(Old);

        _driver.Commit(new Command { NodeRestart = new() { Node = 2, Incarnation = IncarnationOf(2) } });
        AssertLevel(New);
    }

    [Fact]
    public void The_table_of_releases_has_this_one() =>
        Assert.Equal(FeatureLevels.Understood, FeatureLevels.OfRelease(typeof(FeatureLevels).Assembly.GetName().Version!));

    private void AssertLevel(uint level)
    {
        _driver.Run(TimeSpan.FromSeconds(2), () => _driver.Hear(_driver.Node.State.Nodes.Count == 3 ? [2, 3] : [2]));
        Assert.Equal(level, _driver.Node.State.FeatureLevel);

        // Even a raise that was refused could stop the former release when it replays the log.
        Assert.DoesNotContain(_driver.Proposed, command => command.FeatureRaise?.Level > level);
    }

    private ulong IncarnationOf(uint node) => _driver.Node.State.FindNode(new NodeId(node))!.Incarnation.Value;

    private void Start(uint level) => _driver.Commit(
        new Command { NodeJoin = new() { Node = 3, Name = "n3", Nonce = ++_nonce, BootId = "b3", FeatureLevel = level } });

    private void Stop() => _driver.Commit(new Command { NodeLeave = new() { Node = 3, Incarnation = IncarnationOf(3) } });

    private void SetLabels(params Label[] labels) =>
        _driver.Commit(new Command { NodeConfigure = new() { Node = 2, Who = "ann", SetLabels = true, Labels = { labels } } });
}
