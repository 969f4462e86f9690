using Cluster.Client;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;

namespace Cluster.Api.Server.Journal;

/// <summary>Logs what happens to the cluster: feeds <see cref="EventJournal"/> and <see cref="QuorumJournal"/>.</summary>
/// <param name="runtime">The node, which has just started.</param>
/// <param name="configured">The timing in force until the node knows the cluster's.</param>
/// <param name="log">Takes the lines.</param>
internal sealed class ClusterJournal(NodeRuntime runtime, MembershipTiming configured, ILogger log)
{
    private static readonly TimeSpan s_minPause = TimeSpan.FromMilliseconds(100);

    private volatile MembershipTiming _timing = configured;

    /// <summary>Runs until the runtime has ended and its last events, such as this node's own leave, are logged.</summary>
    public async Task RunAsync()
    {
        using var ended = new CancellationTokenSource();
        Task both = Task.WhenAll(FollowEventsAsync(ended.Token), WatchQuorumAsync(ended.Token));
        await runtime.Completion.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync().ConfigureAwait(false);
        await both.ConfigureAwait(false);
    }

    private async Task WatchQuorumAsync(CancellationToken ended)
    {
        var journal = new QuorumJournal();
        while (!ended.IsCancellationRequested)
        {
            ReplicatedLogStatus status = runtime.Status.Log;
            MonotonicTime now = BootTime.Now;
            Write(journal.Observe(now, runtime.IsQuorate, !status.IsLeader && !status.Leader.IsNone, _timing));

            // Quorum can't end before the lease does, so an idle daemon wakes up once for each lease.
            TimeSpan pause = MonotonicTime.Max(runtime.LeaseDeadline, now + s_minPause) - now;
            await Task.Delay(pause, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowEventsAsync(CancellationToken ended)
    {
        EventJournal journal;
        try
        {
            // Neither the local log nor a snapshot shows where history ends: a majority has to confirm it.
            await runtime.CatchUpAsync(ended).ConfigureAwait(false);
            (EventPosition history, _timing) = await runtime
                .ReadAsync(static (node, _) => (EndOfHistory(node), node.Settings.Timing), ended).ConfigureAwait(false);
            journal = new EventJournal(history);
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            return;
        }

        while (true)
        {
            try
            {
                await LogEventsAsync(journal, ended).ConfigureAwait(false);
                return;
            }
            catch (EventsTrimmedException trimmed)
            {
                Write(journal.Miss(trimmed.Oldest));
            }
        }
    }

    /// <summary>This daemon's own join may be committed before it has caught up, and is news all the same.</summary>
    private static EventPosition EndOfHistory(ClusterNode node) => EventPosition.AfterIndex(
        node.Incarnation == Incarnation.None ? node.State.AppliedIndex.Value : node.Incarnation.Value - 1);

    private async Task LogEventsAsync(EventJournal journal, CancellationToken ended)
    {
        try
        {
            await foreach (ClusterEvent next in runtime.WatchAsync(journal.Position, ended).ConfigureAwait(false))
            {
                Take(journal, next);
            }
        }
        catch (OperationCanceledException)
        {
            await DrainAsync(journal).ConfigureAwait(false);
        }
    }

    /// <summary>Takes the events that are there, and waits for no more.</summary>
    private async Task DrainAsync(EventJournal journal)
    {
        using var empty = new CancellationTokenSource();
        await using IAsyncEnumerator<ClusterEvent> events =
            runtime.WatchAsync(journal.Position, empty.Token).GetAsyncEnumerator(empty.Token);
        Task<bool> next;
        while ((next = events.MoveNextAsync().AsTask()).IsCompleted && await next.ConfigureAwait(false))
        {
            Take(journal, events.Current);
        }

        await empty.CancelAsync().ConfigureAwait(false);
        await ((Task)next).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private void Take(EventJournal journal, ClusterEvent next)
    {
        if (next.SettingsChanged is { } change)
        {
            _timing = ClusterSettings.From(change.Settings).Timing;
        }

        Write(journal.Take(next));
    }

    private void Write(JournalLine? line)
    {
        if (line is { } news)
        {
            JournalLog.Write(log, news);
        }
    }
}
