using System.Diagnostics;

namespace Cluster.Fencing;

/// <summary>Spans of what devices are asked to do, for traces (System.Diagnostics.ActivitySource). They name devices and targets, never parameters.</summary>
public static class FenceActivity
{
    /// <summary>The source's name.</summary>
    public const string SourceName = "Cluster.Fencing";

    private static readonly ActivitySource s_source = new(SourceName);

    /// <summary>Begins the span of one device's action; null when nobody takes it.</summary>
    internal static Activity? Begin(ConfiguredDevice device, FenceAttempt attempt)
    {
        var span = s_source.StartActivity($"{device.Device.Name}: {attempt.Action} {attempt.Target}");
        span?.SetTag("cluster.fence.device", device.Device.Name);
        span?.SetTag("cluster.fence.agent", device.Device.Agent);
        span?.SetTag("cluster.node", attempt.Target);
        return span;
    }

    /// <summary>Adds what came of it.</summary>
    internal static FenceResult End(Activity? span, FenceResult result)
    {
        span?.SetTag("cluster.fence.evidence", result.Evidence.ToString());
        span?.SetStatus(result.Succeeded ? ActivityStatusCode.Ok : ActivityStatusCode.Error, result.Succeeded ? null : result.Failure.ToString());
        return result;
    }
}
