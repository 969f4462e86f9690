namespace Cluster.Membership;

/// <summary>
/// Reads the facts that released logs and snapshots hold only as text. The wording of these texts is part of the stored format.
/// </summary>
public static class StoredText
{
    /// <summary>The devices that an executor reported for an attempt.</summary>
    internal static string[] Devices(string names) => names.Split(", ");

    /// <summary>Whether an attempt was ended, without a report, because its node joined.</summary>
    internal static bool HasJoinedFirst(FenceAttempt attempt) => attempt.Detail == AttemptFailures.JoinedFirst;

    /// <summary>Whether a command was refused because its idempotency key belongs to another request.</summary>
    public static bool IsKeyReused(CommandOutcome outcome) =>
        outcome.Code == OutcomeCode.Conflict && outcome.Detail.StartsWith(ClusterState.KeyReused, StringComparison.Ordinal);
}
