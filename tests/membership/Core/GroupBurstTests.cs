using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Members that join or leave a large group together share a generation.</summary>
public sealed class GroupBurstTests
{
    private static readonly Command s_resume = new() { GroupsResume = new() };

    private readonly StateDriver _driver = new();
    private ulong _nonce;

    private GroupRecord Group => _driver.State.FindGroup("locks")!;

    [Fact]
    public void A_thousand_joins_and_leaves_take_little_of_the_event_log()
    {
        _driver.AllJoinAtNewestLevel();
        Join(1000);
        Assert.True(_driver.Copy() is var copy && copy.IsCollecting(copy.FindGroup("locks")!));

        _driver.Apply(s_resume);
        _driver.Apply(s_resume);

        Assert.Equal((33ul, 1000), (_driver.LastStart.Generation, _driver.LastStart.Members.Count));
        Assert.All(_driver.LastStart.Members, each => Assert.True(_driver.LeaveGroup(each.Member).Accepted));
        Assert.Equal((GroupPhase.Empty, 65ul), (Group.Phase, Group.Generation.Value));

        // No generation is acknowledged, so each of the last 32 starts repeats the departures.
        Assert.InRange(_driver.State.Events.SavedBytes, 1, 800_000);
    }

    [Fact]
    public void A_single_join_of_a_ready_group_starts_at_once()
    {
        _driver.AllJoinAtNewestLevel();
        Join(40);
        _driver.Apply(s_resume);
        Assert.All(_driver.LastStart.Members, each => Assert.True(_driver.Ack(33, each.Member).Accepted));

        Join(1);

        Assert.Equal((GroupPhase.Starting, 41), (Group.Phase, _driver.LastStart.Members.Count));
    }

    [Fact]
    public void A_failure_meanwhile_keeps_the_group_stopped_until_there_is_evidence()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.JoinGroup(2, ++_nonce);
        Join(40);
        _driver.Down(2);

        _driver.Apply(s_resume);
        Assert.Equal((GroupPhase.Stopped, false), (Group.Phase, _driver.State.IsCollecting(Group)));

        _driver.Confirm(2);
        Assert.Equal((GroupPhase.Starting, 40), (Group.Phase, _driver.LastStart.Members.Count));
    }

    [Fact]
    public void Below_the_level_each_join_starts_a_generation()
    {
        _driver.AllJoin();
        _driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Tolerance - 1 } });

        Join(40);

        Assert.Equal(40ul, _driver.LastStart.Generation);
        Assert.False(_driver.Apply(s_resume).Accepted);
    }

    [Fact]
    public void The_leader_starts_the_group_with_one_entry()
    {
        CutDriver cluster = new() { Acknowledges = false };
        cluster.Join("large", [.. Enumerable.Repeat(2U, 50)]);
        GroupRecord group = cluster.State.FindGroup("large")!;
        Assert.Equal(GroupPhase.Stopped, group.Phase);

        cluster.Run(0.4);
        Assert.Equal(GroupPhase.Starting, group.Phase);
        cluster.Run(3);
        Assert.Single(cluster.Driver.Proposed, each => each.GroupsResume is not null);
    }

    private void Join(int members)
    {
        for (int count = 0; count < members; count++)
        {
            Assert.True(_driver.JoinGroup(1, ++_nonce).Accepted);
        }
    }
}
