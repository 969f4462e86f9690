using System.Diagnostics.Metrics;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Locks.Inspection;
using Cluster.Runtime.Inspection;
using ServiceNames = Cluster.Membership.ServiceNames;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// What the lock managers on this node have counted. They are asked at each scrape; one that does not answer in time is missing from it. Members of one lock space on one node count together.
/// </summary>
internal sealed class LockMetrics
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(1);
    private static readonly string s_question = new LockQuestion { Topic = LockTopic.Member }.ToText();

    private readonly ICluster _cluster;
    private volatile ILookup<string, LockMemberReport> _reports = Array.Empty<LockMemberReport>().ToLookup(_ => "");

    public LockMetrics(ICluster cluster, Meter meter, MetricsCollector collector)
    {
        _cluster = cluster;
        meter.CreateObservableGauge("cluster.lock.held", () => Sum(report => report.Held), null, "Locks that users of this node's lock managers hold");
        meter.CreateObservableGauge("cluster.lock.waiting", () => Sum(report => report.Waiting), null, "Waiting requests and conversions of this node's users");
        meter.CreateObservableGauge("cluster.lock.mastered", () => Sum(report => report.Mastered), null, "Resources that this node's lock managers master");
        meter.CreateObservableCounter("cluster.lock.granted", () => Sum(report => report.Granted), null, "Requests and conversions of this node's users that were granted");
        meter.CreateObservableCounter("cluster.lock.deadlocks", () => Sum(report => report.Deadlocks), null, "Requests that this node's lock managers refused to break a deadlock");
        meter.CreateObservableCounter("cluster.lock.recoveries", () => Sum(report => report.Recoveries), null, "Recoveries of lock spaces that this node's lock managers completed");
        meter.CreateObservableGauge("cluster.lock.notice_deadlines", () => Sum(report => report.NoticeDeadlines?.Running ?? 0), null, "Locks of this node's users with a running deadline on a blocking notice");
        meter.CreateObservableCounter("cluster.lock.evictions", () => Sum(report => report.NoticeDeadlines?.Evictions ?? 0), null, "Sessions that this node's lockd evicted for missing the deadline of a blocking notice");
        meter.CreateObservableGauge(
            "cluster.lock.granting",
            () => _reports.Select(space => new Measurement<int>(space.All(report => report.State == "granting") ? 1 : 0, Label(space))),
            null,
            "1 if this node's lock managers grant locks, 0 while one is stopped or recovering");
        collector.AddCounted(
            "cluster_lock_wait_duration_seconds",
            "From a request or conversion to its grant, except on the in-process fast path",
            [.. LockWaitTimes.BoundsMs.Select(bound => bound / 1000.0)],
            () => _reports.Where(space => space.Any(report => report.Waits is not null)).Select(Waits));
    }

    private static CountedDistribution Waits(IGrouping<string, LockMemberReport> space)
    {
        long[] counts = new long[LockWaitTimes.BoundsMs.Count + 1];
        long totalMs = 0;
        foreach (LockWaitTimes waits in space.Select(report => report.Waits).OfType<LockWaitTimes>().Where(waits => waits.Counts.Count == counts.Length))
        {
            totalMs += waits.TotalMs;
            for (int at = 0; at < counts.Length; at++)
            {
                counts[at] += waits.Counts[at];
            }
        }

        return new CountedDistribution([Label(space)], counts, totalMs / 1000.0);
    }

    private IEnumerable<Measurement<long>> Sum(Func<LockMemberReport, long> count) => [.. _reports.Select(space => new Measurement<long>(space.Sum(count), Label(space)))];

    private static KeyValuePair<string, object?> Label(IGrouping<string, LockMemberReport> space) => new("group", space.Key);

    /// <summary>Reads what the instruments tell until the next call.</summary>
    /// <param name="now">The cluster as the node knows it; null when it did not answer.</param>
    /// <param name="cancellation">Gives it up.</param>
    /// <exception cref="OperationCanceledException">The token was signalled.</exception>
    public async Task RefreshAsync(ClusterDocument? now, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_patience);
        uint self = now?.Nodes.FirstOrDefault(node => node.Name == now.AnsweredBy)?.Id ?? 0;
        (string Group, LockMemberReport? Report)[] answers = await Task.WhenAll(
            from @group in now?.Groups ?? []
            from member in @group.Members
            where member.Node == now!.AnsweredBy && !ServiceNames.IsOwnGroup(@group.Name)
            select AskAsync(@group.Name, self, member.Member, limit.Token)).ConfigureAwait(false);
        cancellation.ThrowIfCancellationRequested();
        _reports = answers.Where(answer => answer.Report is not null).ToLookup(answer => answer.Group, answer => answer.Report!);
    }

    private async Task<(string Group, LockMemberReport? Report)> AskAsync(string group, uint self, ulong member, CancellationToken cancellation)
    {
        try
        {
            string answer = await _cluster.InspectAsync(self, member, s_question, cancellation).ConfigureAwait(false);
            return (group, JsonSerializer.Deserialize(answer, InspectionJson.Default.LockMemberReport));
        }
        catch (Exception error) when (error is InspectionException or JsonException or OperationCanceledException)
        {
            // No lock manager, or one that is busy.
            return (group, null);
        }
    }
}
