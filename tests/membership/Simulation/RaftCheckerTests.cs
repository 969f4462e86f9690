using Cluster.Consensus;
using Cluster.Simulation.Raft;
using Cluster.Simulation.Raft.Checkers;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Tests;

/// <summary>Each checker of the consensus world is shown a broken promise, by hand, and must see it.</summary>
public sealed class RaftCheckerTests
{
    private readonly RaftStory _story = new();
    private readonly RaftWorld _world;

    public RaftCheckerTests() => _world = _story.World;

    [Fact]
    public void S1_another_entry_at_an_index_that_is_decided_is_caught()
    {
        StateMachineChecker checker = new(_world);
        checker.Observe(_story.Leader, Entry(1, 1));

        Broken("S1", () => checker.Observe(_story.Follower, Entry(1, 2)));
    }

    [Fact]
    public void S1_an_entry_out_of_order_is_caught()
    {
        StateMachineChecker checker = new(_world);

        Broken("S1", () => checker.Observe(_story.Leader, Entry(2, 1)));
    }

    [Fact]
    public void S1_a_snapshot_whose_state_is_not_what_the_entries_make_is_caught()
    {
        _story.Commit(1, 5);
        LogIndex applied = _story.Leader.State.Applied;
        SnapshotMeta meta = new(applied - 1, _world.Checks.Truth[applied - 1].Term, _world.FirstConfiguration, 0, 0);

        Broken("S1", () => _world.Checks.Truth.Restored(_story.Leader, new Snapshot(meta, _story.Leader.State.Save(0))));
    }

    [Fact]
    public void Two_leaders_of_one_term_are_caught()
    {
        ReplicatedLogStatus status = _story.Leader.Log.Status;

        Broken("election safety", () => _world.Checks.Leaders.Stepped(_story.Follower, status));
    }

    [Fact]
    public void Two_votes_in_one_term_are_caught()
    {
        Term term = _story.Follower.Host.Disk.SyncedLog.HardState.Term;
        RaftMessage vote = RaftMessage.VoteResponse(_story.Follower.Id, _story.Follower.Host.Disk.SyncedLog.HardState.VotedFor, term, granted: true);
        RaftMessage other = RaftMessage.VoteResponse(_story.Follower.Id, new NodeId(77), term, granted: true);
        VoteChecker checker = new(_world);
        checker.Sending(_story.Follower, vote);

        Broken("S7", () => checker.Sending(_story.Follower, other));
    }

    [Fact]
    public void An_acknowledgement_of_what_is_not_on_disk_is_caught()
    {
        LogIndex beyond = _story.Follower.Host.Disk.SyncedLog.LastIndex.Next;
        RaftMessage answer = RaftMessage.AppendResponse(_story.Follower.Id, _story.Leader.Id, _story.Leader.Log.Status.Term, beyond);

        Broken("S7", () => new VoteChecker(_world).Sending(_story.Follower, answer));
    }

    [Fact]
    public void One_index_and_term_with_two_entries_is_caught()
    {
        LogMatchingChecker checker = new(_world);
        LogIndex next = _story.Leader.Host.Disk.QueuedLog.LastIndex.Next;
        checker.Writing(_story.Leader, LogWrite.Append(1, [Entry(next.Value, 9)]));

        Broken("log matching", () => checker.Writing(_story.Leader, LogWrite.Append(1, [Entry(next.Value, 9, payload: 3)])));
    }

    [Fact]
    public void A_leader_that_is_sure_while_another_has_told_the_same_is_caught()
    {
        ReplicatedLogStatus status = _story.Leader.Log.Status with { Term = new Term(999), ConfirmedUntil = new MonotonicTime(long.MaxValue / 4) };

        Broken("S2", () => new ConfirmationChecker(_world).Stepped(_story.Follower, status));
    }

    [Fact]
    public void An_acknowledgement_without_an_effect_is_caught()
    {
        _world.History.Asked(9, 1);

        Broken("exactly once", () => _world.History.Acknowledge(_story.Leader, 9, 1, new LogIndex(1)));
    }

    [Fact]
    public void A_read_that_misses_what_a_client_was_told_is_caught() =>
        Broken("linearizability", () => _world.History.AnswerRead(_story.Leader, _story.Leader.State.Applied.Next));

    [Fact]
    public void A_read_that_misses_a_commit_or_is_answered_twice_is_caught()
    {
        ReadChecker checker = new(_world);
        LogIndex last = _world.Checks.Truth.Last;
        checker.Asked(_story.Leader, 1);
        checker.Asked(_story.Leader, 2);
        checker.Answered(_story.Leader, new ReadResult(1, last, IsRefused: false));

        Broken("linearizability", () => checker.Answered(_story.Leader, new ReadResult(1, last, IsRefused: false)));
        Broken("linearizability", () => checker.Answered(_story.Leader, new ReadResult(2, last - 1, IsRefused: false)));
    }

    [Fact]
    public void A_refusal_in_a_term_that_is_not_on_disk_is_caught()
    {
        RaftMessage refusal = RaftMessage.VoteResponse(_story.Follower.Id, _story.Leader.Id, new Term(999), granted: false);

        Broken("S7", () => new VoteChecker(_world).Sending(_story.Follower, refusal));
    }

    [Fact]
    public void A_leader_that_steps_down_and_leads_the_same_term_again_is_caught()
    {
        ReplicatedLogStatus status = _story.Leader.Log.Status;
        _world.Checks.Leaders.Stepped(_story.Leader, status with { Role = LogRole.Follower });

        Broken("election safety", () => _world.Checks.Leaders.Stepped(_story.Leader, status));
    }

    [Fact]
    public void A_ticket_that_is_used_again_or_a_gap_after_a_snapshot_is_caught()
    {
        WriteOrderChecker checker = new(_world);
        SnapshotMeta meta = new(new LogIndex(1), new Term(1), _world.FirstConfiguration, 0, 0);
        LogWrite write = LogWrite.UseSnapshot(1, meta, meta.Index.Next, replacesLog: false);
        checker.Writing(_story.Leader, write);

        Broken("S7", () => checker.Writing(_story.Leader, write));
        Broken("S7", () => checker.Writing(_story.Leader, LogWrite.UseSnapshot(2, meta, meta.Index + 2, replacesLog: false)));
    }

    [Fact]
    public void A_committed_change_of_voters_without_a_joint_configuration_is_caught()
    {
        byte[] two = ConfigurationCodec.Encode(new ClusterConfiguration(_world.FirstConfiguration.Voters.Take(2)));
        LogEntry entry = new(new LogIndex(9), new Term(1), EntryKind.Configuration, two);

        Broken("configuration", () => new ConfigurationChecker(_world).Committed(_story.Leader, entry, first: true));
    }

    private static LogEntry Entry(ulong index, ulong term, byte payload = 1) =>
        new(new LogIndex(index), new Term(term), EntryKind.Barrier, new byte[] { payload });

    private static void Broken(string rule, Action action)
    {
        ViolationException broken = Assert.Throws<ViolationException>(action);
        Assert.Equal(rule, broken.Rule);
    }
}
