using Cluster.Consensus;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Eviction;
using static Cluster.Locks.Mastering.Tests.Simulation.SimulatedClient;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>Clients that freeze, the deadlines, and the policy that kills an evicted process some time later.</content>
internal sealed partial class CacheSimulation
{
    private static readonly TimeSpan NoticeTimeout = TimeSpan.FromMilliseconds(150);

    // Far more than a check takes, even across a recovery.
    private static readonly TimeSpan MaxCheck = TimeSpan.FromMilliseconds(100);

    private readonly List<(Kept Lock, ulong Check)> _due = [];

    public bool Evicts { get; init; }

    public DeadlineMutations DeadlineFaults { get; init; }

    /// <summary>A fault of the shell: an evicted process's locks pass on before it is dead (S3).</summary>
    public bool ReleasesAtEviction { get; init; }

    public int Evictions { get; private set; }

    private void ReportProgress(Kept held)
    {
        held.Client.Deadlines.OnProgress(held, Now);
        held.QuietSince = held.QuietSince is null ? null : Now;
    }

    private void RunDeadlines()
    {
        for (int at = 0; at < _clients.Length; at++)
        {
            SimulatedClient client = _clients[at];
            client.Deadlines.Tick(Now, _due);
            if (Evicts)
            {
                _due.ForEach(
                    due => Inquire(due.Lock, InquiryTopic.Blocking, 0, result => OnChecked(due.Lock, due.Check, result)));
                NoteWaiters(client);
                Freeze(client);
            }

            _due.Clear();
            if (client.KillAt <= Now)
            {
                Kill(client);
                _clients[at] = NewClient(client.Member);
            }
        }
    }

    private void Freeze(SimulatedClient client)
    {
        if (client.FrozenUntil <= Now && _random.Chance(0.001))
        {
            client.FrozenUntil = _random.Chance(0.4) ? MonotonicTime.DistantFuture : Now + (_random.Below(400) * Step);
        }
    }

    private void NoteWaiters(SimulatedClient client)
    {
        foreach (User waiter in client.Users.Where(user => user.Lock is not null && user.Number == 0))
        {
            foreach (Kept held in _clients.SelectMany(each => each.Locks))
            {
                // Any mode: the master's may differ from the cache's while a conversion is under way.
                held.WantedAt = held != waiter.Lock && held.Resource == waiter.Lock!.Resource ? Now : held.WantedAt;
            }
        }
    }

    private void OnChecked(Kept held, ulong check, InquiryResult result)
    {
        bool? isBlocking = result.Report is { } report ? report.Blocked != LockMode.NL : null;
        DeadlineVerdict verdict = held.Client.Deadlines.OnChecked(held, check, isBlocking, Now);
        if (verdict == DeadlineVerdict.NotifyAgain)
        {
            Notify(held);
        }
        else if (verdict == DeadlineVerdict.Evict && held.Client.KillAt is null)
        {
            Evict(held);
        }
    }

    private void Evict(Kept late)
    {
        if (!(Now - late.QuietSince >= NoticeTimeout) || Now - late.WantedAt > MaxCheck)
        {
            throw new Violation($"evicted wrongly at {Now}: {late.Id}, quiet since {late.QuietSince}, wanted at {late.WantedAt}");
        }

        Evictions++;
        late.Client.KillAt = Now + (_random.Below(250) * Step);
        if (ReleasesAtEviction)
        {
            Array.ForEach(late.Client.Locks.ToArray(), Release);
        }
    }

    private void Kill(SimulatedClient client)
    {
        foreach (User holder in client.Users.Where(user => user.Number != 0))
        {
            Record(holder, Moment(), new GuardedCall.OfLock(new LockCall(LockAction.Lose, holder.Number)));
        }

        Array.ForEach(client.Locks.ToArray(), Release);
    }
}
