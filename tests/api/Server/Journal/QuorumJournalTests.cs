using Cluster.Api.Server.Journal;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests.Journal;

/// <summary>Each view is a character, 100 ms after the last: Q has quorum, L has a leader but no lease, a dot neither.</summary>
public sealed class QuorumJournalTests
{
    private const string Reached = "5763 Information Quorum reached";
    private const string Lost =
        "5761 Warning Quorum lost: no leader with a majority of the votes is reachable; this node grants no locks";

    [Fact]
    public void A_node_that_never_had_quorum_has_not_lost_it() => Assert.Equal([Reached], Lines("....................QQ"));

    [Fact]
    public void Slow_changes_of_leader_do_not_add_up_to_a_loss() => Assert.Equal([Reached], Lines("Q.....LLQ.......Q.......Q"));

    [Fact]
    public void Each_loss_and_each_return_is_logged_once() => Assert.Equal(
        [Reached, Lost, "5762 Information Quorum regained after 2.0 s", Lost, "5762 Information Quorum regained after 0.8 s"],
        Lines("QQ....................QQQ........QQ"));

    [Fact]
    public void A_leader_that_grants_no_lease_is_named_as_the_cause() => Assert.Equal(
        [Reached, "5761 Warning Quorum lost: the leader does not renew this node's lease; this node grants no locks"],
        Lines("QLLLLLLLLLL"));

    [Fact]
    public void The_tolerance_follows_the_election_timeout()
    {
        Assert.Equal([Reached], Lines("Q" + new string('.', 50), MembershipTiming.Wan));
        Assert.Equal([Reached, Lost], Lines("Q" + new string('.', 51), MembershipTiming.Wan));
    }

    private static List<string> Lines(string views, MembershipTiming? timing = null)
    {
        var journal = new QuorumJournal();
        return LineRecorder.Write(views.Select((view, at) =>
            journal.Observe(new MonotonicTime(at * 100_000_000L), view == 'Q', view != '.', timing ?? MembershipTiming.Lan)));
    }
}
