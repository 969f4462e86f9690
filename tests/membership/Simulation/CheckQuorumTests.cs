using Cluster.Consensus;
using Cluster.Simulation.Faults;
using Cluster.Simulation.Raft;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>A change of voters can lower the stamp that a majority has answered.</summary>
public sealed class CheckQuorumTests
{
    private readonly RaftStory _story = new();

    [Fact]
    public void An_answer_counts_for_one_timeout_although_the_voters_change_before_the_next_tick()
    {
        (RaftProcess leader, NodeId follower) = (_story.Leader, _story.Follower.Id);
        _story.Until("all have answered the same heartbeat", () => leader.Configuration.Voters
            .All(voter => voter == leader.Id || leader.Log.HeardAt(voter) == leader.Log.Status.ConfirmedAt));
        new CutSet([leader.Host.Number], [1, 2, 3]).Apply(_story.World.Network, both: true);
        ReplicatedLogStatus before = leader.Log.Status;
        Pass(0.6);

        MonotonicTime stamp = before.ConfirmedAt + TimeSpan.FromTicks(1);
        RaftMessage late = RaftMessage.HeartbeatResponse(follower, leader.Id, before.Term, stamp, default, default);
        ConfigurationChange change = new(ConfigurationStep.Remove(follower));
        leader.Input(now => leader.Log.Receive(late, now));
        leader.Input(now => Assert.True(leader.Log.TryChangeConfiguration(change, now, out _, out _)));
        Assert.Equal(before.ConfirmedAt, leader.Log.Status.ConfirmedAt);

        Pass(0.8);
        Assert.True(leader.Log.Status.IsLeader);
        Assert.True(leader.Log.Status.ConfirmedUntil < leader.Host.Clock.Now, "it may grant nothing meanwhile");
        Pass(0.4);
        Assert.False(leader.Log.Status.IsLeader);

        void Pass(double timeouts) =>
            _story.World.RunUntil(_story.World.Now + SimTime.Of(timeouts * leader.Timing.ElectionTimeoutMax));
    }

    [Fact]
    public void A_stamp_that_falls_is_no_answer()
    {
        RaftProcess leader = _story.Leader;
        Raft.Checkers.CheckQuorumChecker checker = new(_story.World);
        MonotonicTime now = leader.Host.Clock.Now;
        checker.Stepped(leader, leader.Log.Status with { ConfirmedAt = now });

        Assert.Throws<ViolationException>(() => checker.Ticked(leader, now + (1.1 * leader.Timing.ElectionTimeoutMax)));
    }
}
