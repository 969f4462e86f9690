namespace Cluster.Tests.Support.Matrix;

/// <summary>An excuse holds only while a status advises on something that explains it.</summary>
public static class WaysOut
{
    // Each excuse begins with a machine that is missing, and a node without quorum can name nothing else.
    private static readonly string[] s_absence =
    [
        "no-quorum", "wait-for-all", "not-joined", "bootstrap", "commits-stopped",
        "node-suspect", "node-down", "node-fenced", "fencing-failed",
    ];

    private static readonly string[] s_lockd = ["lockd-missing", "cut-off", "group-stalled", "group-waiting"];
    private static readonly string[] s_service = ["service-waiting", "service-unmet", "service-failed", "service-unsupervised"];

    /// <summary>The causes in a status that explain an excuse.</summary>
    public static IReadOnlyList<string> CausesOf(Excuse excuse) => excuse switch
    {
        Excuse.InMaintenance or Excuse.Unprepared => [.. s_absence, .. s_lockd, "no-failover"],
        Excuse.NoPlace => [.. s_absence, .. s_service],
        Excuse.NoLockd or Excuse.OldLevel => [.. s_absence, .. s_lockd],
        _ => s_absence,
    };
}
