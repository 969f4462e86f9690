using static Cluster.Consensus.Tests.Node.TestVoter;

namespace Cluster.Consensus.Tests.Node;

/// <summary>Voter 1 holds two entries of term 1. Messages without a recollection are those of 0.8.0.</summary>
public sealed class RollbackGuardTests
{
    [Theory]
    [InlineData(1, 1, true)]
    [InlineData(2, 1, true)]
    [InlineData(3, 1, false)]
    [InlineData(2, 2, false)]
    public void A_candidate_gets_no_vote_if_it_remembers_more_than_the_disk_holds(ulong index, ulong term, bool votes) =>
        Assert.Equal(votes, Votes(Restarted(), Remembering(index, term)));

    [Fact]
    public void The_vote_is_withheld_across_terms_and_restarts_until_the_disk_has_caught_up()
    {
        TestVoter voter = Restarted();
        voter.Receive(Reminder(Three, 3, Remembering(3)));
        voter.Receive(Beat(2));
        voter.Sync();
        voter = voter.Restart();
        Assert.False(Votes(voter, null));
        Assert.Equal(LogRole.Follower, voter.Status.Role);

        voter.Receive(Beat(2, commit: 5));
        voter.Receive(Append(2, 2, 1, 5, [.. Entries(3, 1, "c"), .. Entries(4, 2, "d")]));
        voter.Sync();
        voter.Receive(Append(2, 4, 2, 5, Entries(5, 2, "e")));
        voter.Pass(1);
        Assert.Equal([One], voter.Node.RolledBack);
        voter.Sync();
        voter.Pass(1);
        voter.Sync();

        Assert.Equal(Two, voter.DurableState.VotedFor);
        Assert.True(Votes(voter.Restart(), Remembering(3)));
    }

    [Theory]
    [InlineData(1, 2, false)]
    [InlineData(2, 0, false)]
    [InlineData(1, 3, true)]
    [InlineData(2, 2, true)]
    public void An_older_leader_that_counts_on_lost_entries_is_asked_to_start_over(ulong term, ulong match, bool isLost)
    {
        TestVoter voter = Restarted();

        voter.Receive(Beat(term, commit: match, match));
        voter.Sync();

        Assert.Equal(isLost, voter.Node.RolledBack.Contains(One));
        Assert.Equal(isLost ? 1 : 0, voter.Sent(RaftMessageKind.FoundingRequest).Count);
        Assert.Equal(isLost ? 0 : match, voter.Status.CommitIndex.Value);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(3, false)]
    public void An_older_candidate_gets_the_vote_only_if_there_is_no_third_voter(uint voters, bool votes)
    {
        TestVoter voter = Restarted(voters);
        voter.Receive(Beat(1, commit: 3, match: 3));

        Assert.Equal(votes, Votes(voter, null));
    }

    [Theory]
    [InlineData(9, true)]
    [InlineData(10, false)]
    public void The_last_resort_must_hold_what_was_lost(ulong lost, bool votes) =>
        Assert.Equal(votes, Votes(Restarted(), Remembering(lost, 2) with { IsLastResort = true }));

    [Theory]
    [InlineData(true, 2, true)]
    [InlineData(true, 3, false)]
    [InlineData(false, 1, false)]
    [InlineData(null, 0, false)]
    public void The_last_resort_has_the_newest_log_of_all_and_no_intact_majority(bool? isThirdRolledBack, ulong last, bool isIt)
    {
        TestVoter voter = Restarted();
        voter.Receive(Reminder(Two, 1, new([], IsRolledBack: true, false)));
        if (isThirdRolledBack is { } third)
        {
            voter.Receive(Reminder(Three, last, new([], third, false)));
        }

        voter.Pass(400);

        Assert.Equal(isIt, voter.Sent(RaftMessageKind.PreVoteRequest)[0].Recollection!.IsLastResort);
    }

    [Fact]
    public void An_entry_that_may_yet_be_truncated_gets_no_receipt()
    {
        TestVoter leader = Leader(options => options with { RecognisesRollbacks = true }, voters: 5);
        leader.Propose("a");
        leader.Sync();
        leader.Receive(Ack(2, 1, 2));
        leader.Receive(Ack(3, 1, 1));

        leader.Pass(150);

        Receipt[] expected = [new(One, new(1), new(1)), new(Two, new(1), new(1)), new(Three, new(1), new(1))];
        Assert.Equal(expected, leader.Sent(RaftMessageKind.Reminder)[^1].Recollection!.Receipts);
    }

    private static TestVoter Restarted(uint voters = 3)
    {
        TestVoter voter = new(options => options with { RecognisesRollbacks = true }, voters: voters);
        voter.Receive(Append(1, 0, 0, 0, Entries(1, 1, "a", "b")));
        voter.Sync();
        return voter.Restart();
    }

    private static Recollection Remembering(ulong index, ulong term = 1) => new([new(One, new(index), new(term))], false, false);

    private static RaftMessage Reminder(NodeId from, ulong last, Recollection recollection) =>
        RaftMessage.Reminder(from, One, new(last), new(1)) with { Recollection = recollection };

    private static bool Votes(TestVoter voter, Recollection? recollection)
    {
        voter.Pass(400);
        voter.Receive(RaftMessage.VoteRequest(Two, One, new(5), new(9), new(2)) with { Recollection = recollection });
        voter.Sync();
        return voter.Sent(RaftMessageKind.VoteResponse).Exists(answer => answer.Granted);
    }
}
