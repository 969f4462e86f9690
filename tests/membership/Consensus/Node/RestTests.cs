using static Cluster.Consensus.Tests.Node.TestVoter;

namespace Cluster.Consensus.Tests.Node;

/// <summary>When an engine may be left alone between heartbeats, and when it wants a tick.</summary>
public class RestTests
{
    [Fact]
    public void A_leader_wants_a_tick_exactly_when_its_heartbeat_is_due()
    {
        TestVoter leader = Leader();
        MonotonicTime due = leader.Node.TickDue;
        Assert.Equal(leader.Now + leader.Options.HeartbeatInterval, due);

        leader.Skip(leader.Options.HeartbeatInterval - TimeSpan.FromMilliseconds(1));
        leader.Node.Tick(leader.Now);
        leader.Pass(0);
        Assert.Equal(due, leader.Node.TickDue);
        leader.TakeSent();

        leader.Pass(1);
        Assert.Equal([Two, Three], leader.Sent(RaftMessageKind.Heartbeat).ConvertAll(beat => beat.To));
        Assert.Equal(leader.Now + leader.Options.HeartbeatInterval, leader.Node.TickDue);
    }

    [Fact]
    public void A_leader_is_at_rest_once_everybody_has_all_of_its_log()
    {
        TestVoter leader = Leader();
        Assert.False(leader.Node.IsAtRest, "nobody has acknowledged the barrier");
        leader.Receive(Ack(2, 1, 1));
        Assert.False(leader.Node.IsAtRest, "one of two has not");
        leader.Receive(Ack(3, 1, 1));
        Assert.True(leader.Node.IsAtRest);

        leader.Propose("a");
        Assert.False(leader.Node.IsAtRest, "an entry is under way");
        leader.Sync();
        leader.Receive(Ack(2, 1, 2));
        Assert.False(leader.Node.IsAtRest, "it is committed, and one does not have it");
        leader.Receive(Ack(3, 1, 2));
        Assert.True(leader.Node.IsAtRest);
    }

    [Fact]
    public void A_leader_that_hands_over_is_not_at_rest()
    {
        TestVoter leader = Leader();
        leader.Receive(Ack(2, 1, 1));
        leader.Receive(Ack(3, 1, 1));
        Assert.True(leader.Node.TryTransfer(Two, leader.Now, out string refusal), refusal);
        Assert.False(leader.Node.IsAtRest);
    }

    [Fact]
    public void A_follower_is_at_rest_while_it_has_a_leader_and_everything_is_committed()
    {
        TestVoter follower = Follower("a");
        Assert.False(follower.Node.IsAtRest, "its entry is not committed");
        follower.Receive(Beat(1, commit: 1, match: 1));
        Assert.True(follower.Node.IsAtRest);
        Assert.Equal(MonotonicTime.DistantFuture, follower.Node.TickDue);

        follower.Pass((int)follower.Options.ElectionTimeoutMax.TotalMilliseconds + 1);
        Assert.False(follower.Node.IsAtRest, "it stands for election");
    }

    [Fact]
    public void A_follower_whose_read_is_not_answered_is_not_at_rest()
    {
        TestVoter follower = Follower("a");
        follower.Receive(Beat(1, commit: 1, match: 1));
        Assert.True(follower.Node.TryRead(7, follower.Now));
        follower.Flush();
        Assert.False(follower.Node.IsAtRest);
    }
}
