using Cluster.Consensus;
using Cluster.Locks.Eviction;

namespace Cluster.Locks.Mastering.Tests;

public sealed class NoticeDeadlinesTests
{
    private readonly List<(string Lock, ulong Check)> _due = [];
    private NoticeDeadlines<string> _deadlines;
    private FencingToken _grant = new(1);
    private MonotonicTime _now;

    public NoticeDeadlinesTests() => _deadlines = Noticed(DeadlineMutations.None);

    [Fact]
    public void A_holder_is_evicted_only_once_the_master_confirms_a_waiter_after_the_deadline()
    {
        Assert.Equal(10, SecondsUntilCheck());
        Assert.Equal(DeadlineVerdict.None, Answer(isBlocking: null));
        Assert.Equal(5, SecondsUntilCheck());
        Assert.Equal(DeadlineVerdict.Evict, Answer(isBlocking: true));
    }

    [Fact]
    public void Progress_restarts_the_deadline_even_while_the_master_is_asked_and_a_further_notice_does_not()
    {
        SecondsUntilCheck();
        _deadlines.OnProgress("r", _now);
        Assert.Equal(DeadlineVerdict.None, Answer(isBlocking: true));
        _deadlines.OnNotice("r", _now += TimeSpan.FromSeconds(1));
        Assert.Equal(9, SecondsUntilCheck());
    }

    [Fact]
    public void A_later_waiter_brings_a_new_notice_and_a_whole_deadline()
    {
        SecondsUntilCheck();
        Assert.Equal((DeadlineVerdict.None, null), (Answer(isBlocking: false), _deadlines.DeadlineOf("r")));
        SecondsUntilCheck();
        Assert.Equal(DeadlineVerdict.NotifyAgain, Answer(isBlocking: true));
        Assert.Equal(10, SecondsUntilCheck());
        Assert.Equal(DeadlineVerdict.Evict, Answer(isBlocking: true));
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData((int)DeadlineMutations.None, 5)]
    [InlineData((int)DeadlineMutations.ForgetUnwanted, null)]
    public void A_lock_whose_waiter_has_gone_stays_watched(int mutation, int? seconds)
    {
        _deadlines = Noticed((DeadlineMutations)mutation);
        SecondsUntilCheck();
        Answer(isBlocking: false);
        Assert.Equal(seconds, SecondsUntilCheck());
    }

    [Fact]
    public void A_notice_for_a_session_that_has_ended_starts_no_deadline()
    {
        _grant = FencingToken.None;
        _deadlines.OnNotice("r", _now);
        Assert.Null(SecondsUntilCheck());
    }

    [Fact]
    public void A_conversion_answers_the_notice()
    {
        SecondsUntilCheck();
        _grant = new FencingToken(2);
        Assert.Equal(DeadlineVerdict.None, Answer(isBlocking: true));
        Assert.Null(SecondsUntilCheck());
        Assert.Equal(0, _deadlines.Running);
    }

    [Tier(Tier.Shipped)]
    [Sample]
    [Theory]
    [InlineData((int)DeadlineMutations.None, 11)]
    [InlineData((int)DeadlineMutations.CountOwnPause, 1)]
    public void A_pause_of_the_lock_server_is_not_held_against_the_holder(int mutation, int seconds)
    {
        _deadlines = Noticed((DeadlineMutations)mutation);
        _now += TimeSpan.FromMinutes(1);
        Assert.Equal(seconds, SecondsUntilCheck());
    }

    [Fact]
    public void An_excused_deadline_stands_still_and_does_not_begin_again()
    {
        _deadlines.Tick(_now += TimeSpan.FromSeconds(1), _due);
        for (int second = 0; second < 30; second++)
        {
            _deadlines.Excuse(_now += TimeSpan.FromSeconds(1));
            _deadlines.Tick(_now, _due);
        }

        Assert.Empty(_due);
        Assert.Equal(9, SecondsUntilCheck());
    }

    private NoticeDeadlines<string> Noticed(DeadlineMutations mutations)
    {
        NoticeDeadlines<string> deadlines = new(TimeSpan.FromSeconds(10), _ => _grant) { Mutations = mutations };
        deadlines.OnNotice("r", _now);
        return deadlines;
    }

    private int? SecondsUntilCheck()
    {
        _due.Clear();
        for (int second = 1; second < 100; second++)
        {
            _deadlines.Tick(_now += TimeSpan.FromSeconds(1), _due);
            if (_due.Count > 0)
            {
                return second;
            }
        }

        return null;
    }

    private DeadlineVerdict Answer(bool? isBlocking) => _deadlines.OnChecked("r", Assert.Single(_due).Check, isBlocking, _now);
}
