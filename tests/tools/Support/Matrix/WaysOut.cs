namespace Cluster.Tests.Support.Matrix;

/// <summary>An excuse holds only while a status advises on something that explains it.</summary>
public static class WaysOut
{
    private static readonly string[] s_quorum = ["no-quorum", "wait-for-all", "not-joined", "bootstrap", "commits-stopped"];
    private static readonly string[] s_lockd = ["lockd-missing", "cut-off", "group-stalled", "group-waiting"];
    private static readonly string[] s_service = ["service-waiting", "service-unmet", "service-failed", "service-unsupervised"];

    /// <summary>The causes in a status that explain an excuse.</summary>
    public static IReadOnlyList<string> CausesOf(Excuse excuse) => excuse switch
    {
        Excuse.NoMajority or Excuse.WaitForAll => s_quorum,
        Excuse.NoEvidence or Excuse.UnprovenDevice => ["fencing-failed", "node-down", .. s_quorum],
        Excuse.InMaintenance or Excuse.Unprepared => ["node-suspect", "node-down", "no-failover", .. s_quorum, .. s_lockd],
        Excuse.NoPlace => ["node-suspect", .. s_service],
        Excuse.NoLockd or Excuse.OldLevel => ["node-suspect", .. s_lockd],
        _ => [],
    };
}
