using System.Diagnostics;
using System.Diagnostics.Metrics;
using Cluster.Locks.Contract;

namespace Cluster.Locks.UserSpace.Client;

/// <summary>The metrics and traces of <see cref="ClusterLocks"/>. Only traces name resources, which are unbounded.</summary>
internal static class LockTelemetry
{
    private const string SpaceTag = "cluster.lock.space";

    private static readonly ActivitySource s_source = new(ClusterLocks.TelemetryName);
    private static readonly Meter s_meter = new(ClusterLocks.TelemetryName);

    private static readonly Histogram<double> s_duration = s_meter.CreateHistogram(
        "cluster.lock.request.duration",
        "s",
        "The time from a request to its outcome.",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.0001, 0.001, 0.01, 0.1, 1, 10, 100] });

    private static readonly UpDownCounter<long> s_waiting =
        s_meter.CreateUpDownCounter<long>("cluster.lock.request.active", "{request}", "Requests without an outcome yet.");

    private static readonly Counter<long> s_lost =
        s_meter.CreateCounter<long>("cluster.lock.session.lost", "{session}", "Sessions that ended against the program's will.");

    public static Activity? BeginRequest(string space, string resource, LockMode mode)
    {
        s_waiting.Add(1, new KeyValuePair<string, object?>(SpaceTag, space));
        return s_source.StartActivity("lock", ActivityKind.Client)
            ?.SetTag(SpaceTag, space).SetTag("cluster.lock.resource", resource).SetTag("cluster.lock.mode", mode.ToString());
    }

    public static void EndRequest(Activity? activity, string space, long started, Exception? failure, bool isTry)
    {
        string outcome = failure switch
        {
            null => "granted",
            LockNotAvailableException => "busy",
            LockTimeoutException => isTry ? "unavailable" : "timeout",
            OperationCanceledException => "canceled",
            LockDeadlockException => "deadlock",
            LockdConnectException or LockLostException => "unavailable",
            _ => "refused",
        };
        s_waiting.Add(-1, new KeyValuePair<string, object?>(SpaceTag, space));
        double seconds = Stopwatch.GetElapsedTime(started).TotalSeconds;
        s_duration.Record(seconds, new(SpaceTag, space), new("cluster.lock.outcome", outcome));
        activity?.SetTag("cluster.lock.outcome", outcome);
        if (failure is not null && outcome is not ("busy" or "timeout" or "canceled"))
        {
            activity?.SetStatus(ActivityStatusCode.Error, failure.Message);
        }
    }

    public static void SessionLost(string space) => s_lost.Add(1, new KeyValuePair<string, object?>(SpaceTag, space));
}
