namespace Cluster.Membership;

/// <summary>
/// Reasons whose wording depends on the feature level. Every node derives its events from the log itself, and all must
/// publish the same text (S1), so the wording of a released level is frozen. A reason that a command carries needs no such care.
/// </summary>
internal static class EventReasons
{
    public static string DaemonRestarted(uint level) =>
        level >= FeatureLevels.PlainReasons ? "its daemon was restarted" : "its daemon was started anew";

    public static string ConfirmedFirst(uint level) => level >= FeatureLevels.PlainReasons
        ? "an operator confirmed first that the node is stopped"
        : "a human's word came first";

    public static string UnfenceOnJoin(uint level, string devices) => level >= FeatureLevels.PlainReasons
        ? $"it joined, and {devices} must unfence it"
        : $"it joined, and {devices} must let it in";

    /// <summary>Part of the reason of a readiness event, at every level.</summary>
    public static string Disproved(int fenceLevel, string device, string node) =>
        $"level {fenceLevel} needs {device}, which reported {node} off while it ran on";
}
