using Cluster.Locks.Hosting;
using static Cluster.Locks.Mastering.Tests.TryBench;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>A try fails only for a lock that is in use, or whose holder is silent.</summary>
public sealed class UserTryTests
{
    private const string Granted = "granted";
    private const string Refused = nameof(LockFailure.NotAvailable);

    [Theory]
    [InlineData(1, false, false)]
    [InlineData(3, false, false)]
    [InlineData(3, true, false)]
    [InlineData(1, true, true)]
    [InlineData(3, false, true)]
    public void A_try_that_overtakes_a_release_is_granted(int trier, bool goesDown, bool converts) =>
        Assert.Equal([Granted], Overtake(new(), (ulong)trier, goesDown, converts, lateMs: 400));

    [Tier(Tier.Shipped)]
    [Fact]
    public void The_mutant_refuses_it() => Assert.Equal(
        [Refused], Overtake(new(mutations: UserLockMutations.FirstRefusalReported), 3, false, false, lateMs: 0));

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_released_master_or_holder_gets_no_question_and_one_more_attempt_is_made(int released)
    {
        TryBench bench = new((ulong)released);
        Assert.Equal([Granted], Overtake(bench, 3, false, false, lateMs: 10));
        Assert.Equal([Refused], Overtake(new((ulong)released), 3, false, false, lateMs: 30));
        Assert.DoesNotContain(bench.Space.Sent, each => each.Body is LockMessageBody.AskUse);
    }

    [Fact]
    public void One_of_many_holders_confirms_a_refusal_without_a_pause_or_a_notice()
    {
        TryBench bench = new();
        User[] readers = [.. Enumerable.Range(0, 10).Select(_ => bench.Hold(2, LockMode.PR))];
        bench.Space.Forget();
        User trier = bench.Ask(3, LockMode.EX);
        bench.Pass(0);

        Assert.Equal([Refused], trier.Reports);
        Assert.Equal(4, bench.Space.Sent.Count);
        Assert.Empty(readers.SelectMany(each => each.Reports));
        Assert.Equal((0, 0L), (bench[3].Count, bench[3].Counters.Waiting));
    }

    [Theory]
    [InlineData(false, -1, Granted)]
    [InlineData(true, -1, Granted)]
    [InlineData(true, 150, Refused)]
    public void Any_number_of_cached_locks_give_way_unless_one_is_in_use(bool areRanges, int used, string result)
    {
        TryBench bench = new();
        for (int at = 0; at < 200; at++)
        {
            ulong member = 1 + ((ulong)at % 3);
            User kept = bench.Hold(member, LockMode.PR, range: areRanges ? new LockRange((ulong)at, (ulong)at) : null);
            kept.Answer = at == used ? kept.Answer : _ =>
            {
                bench[member].Release(kept);
                return LockUse.InUse;
            };
        }

        User trier = bench.Ask(3, LockMode.EX);
        bench.Pass(0);
        Assert.Equal([result], trier.Reports);
    }

    [Fact]
    public void A_waiter_that_has_given_up_is_no_obstacle()
    {
        TryBench bench = new();
        bench.Hold(1, LockMode.PR);
        User waiter = bench.Ask(2, LockMode.EX, LockFlags.None);
        User early = bench.Ask(3, LockMode.PR);
        bench.Pass(0);
        bench.Do(2, users => users.Release(waiter));
        User late = bench.Ask(3, LockMode.PR);
        bench.Pass(100, IsNotFromHolderToMaster);
        bench.Pass(20);

        Assert.Equal([Refused, Granted], early.Reports.Concat(late.Reports));
    }

    [Fact]
    public void A_try_is_refused_when_the_lock_changes_hands_meanwhile()
    {
        TryBench bench = new();
        User holder = Paused(bench);
        User trier = bench.Ask(3, LockMode.EX);
        bench.Pass(0);
        bench.Do(2, users => users.Release(holder));
        Paused(bench);
        bench.Pass(20);

        Assert.Equal([Refused], trier.Reports);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_silent_holder_delays_a_refusal_by_half_a_second_and_a_dead_member_only_once(bool isDead)
    {
        TryBench bench = new();
        Paused(bench);
        if (isDead)
        {
            bench.Space.Kill(2);
        }

        User first = bench.Ask(3, LockMode.EX);
        bench.Pass(500);
        Assert.Equal([Refused], first.Reports);

        User second = bench.Ask(3, LockMode.EX);
        bench.Pass(isDead ? 20 : 500);
        Assert.Equal([Refused], second.Reports);
    }

    [Fact]
    public void A_holder_that_waits_to_be_fenced_is_not_awaited()
    {
        TryBench bench = new(policy: MasteringPolicy.Directory);
        bench.Hold(1, LockMode.NL);
        User holder = bench.Hold(2, LockMode.EX);
        bench.Space.Kill(2);
        bench.Space.StopAll(1, 2);
        bench.Space.Do(1, core => core.NoteUnfenced([holder.Member]));
        User trier = bench.Ask(1, LockMode.EX);
        bench.Pass(20);

        Assert.Equal([Refused], trier.Reports);
    }

    [Fact]
    public void A_try_that_is_given_up_between_attempts_leaves_nothing()
    {
        TryBench bench = new();
        User holder = Paused(bench);
        User[] converters = [.. Enumerable.Range(0, 3).Select(_ => bench.Hold(3, LockMode.NL, LockFlags.Persistent))];
        User asker = bench.Ask(3, LockMode.EX);
        Array.ForEach(converters, each => Convert(bench, each, LockMode.EX));
        bench.Pass(30);

        bench.Do(3, users => users.Release(asker));
        bench.Do(3, users => users.Cancel(converters[0]));
        bench.Do(3, users => users.Release(converters[1]));
        bench.Do(3, users => users.Orphans.Abandon(converters[2], formerProcess: 7));
        bench.Do(2, users => users.Release(holder));
        bench.Pass(100);

        Assert.Equal([Refused], converters.Append(asker).SelectMany(each => each.Reports));
        Assert.Equal((2, 0L), (bench[3].Count, bench[3].Counters.Waiting));
        bench.Hold(1, LockMode.EX);
    }

    [Fact]
    public void A_try_goes_on_with_the_next_master()
    {
        TryBench bench = new();
        User holder = bench.Hold(2, LockMode.EX);
        bench.Do(2, users => users.Release(holder));
        User trier = bench.Ask(3, LockMode.EX);
        bench.Pass(30, IsNotFromHolderToMaster);
        bench.Space.Kill(1);
        bench.Space.StopAll(1, 1);
        bench.Pass(30);
        bench.Space.StartAll(2);
        bench.Pass(0);

        Assert.Equal([Granted], trier.Reports);
    }

    private static bool IsNotFromHolderToMaster(ulong from, ulong to) => (from, to) != (2, 1);

    private static User Paused(TryBench bench)
    {
        User holder = bench.Hold(2, LockMode.EX);
        holder.Answer = _ => null;
        return holder;
    }

    private static void Convert(TryBench bench, User held, LockMode mode) =>
        bench.Do(held.Member.Value, users => users.Convert(held, mode, LockFlags.NoQueue, default, default));

    private static List<string> Overtake(TryBench bench, ulong member, bool goesDown, bool converts, int lateMs)
    {
        User holder = bench.Hold(2, LockMode.EX);
        User trier = bench.Hold(member, LockMode.NL);
        if (goesDown)
        {
            Convert(bench, holder, LockMode.PR);
        }
        else
        {
            bench.Do(2, users => users.Release(holder));
        }

        if (converts)
        {
            Convert(bench, trier, LockMode.PR);
        }
        else
        {
            trier = bench.Ask(member, LockMode.PR);
        }

        bench.Pass(lateMs, IsNotFromHolderToMaster);
        bench.Pass(20);
        return trier.Reports;
    }
}
