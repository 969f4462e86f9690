using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// A drill's devices can lose the cluster's trust after they have switched the target off, and before that is recorded. They then
/// give no evidence, and a healthy machine would stay off (L7). So they switch it on again. That proves nothing, and the
/// operation goes on until the node joins from a new boot. Fabric devices are left alone, as after any cut.
/// </summary>
internal static class DrillUndo
{
    private const int MaxAttempts = 3;

    /// <summary>The level that may switch the target on; null for none. Below level 13 no operation has this cause.</summary>
    public static FenceLevel? LevelOf(FenceOperation operation)
    {
        if (operation is not
            {
                Cause: FenceCause.Drill, Kind: FenceKind.Reboot, IsAskedFor: false, Phase: FencePhase.SeekingEvidence,
                Hold: HoldCause.None, Attempts: [var first, ..] attempts,
            })
        {
            return null;
        }

        bool isDue = attempts[^1].Action == AttemptAction.SwitchOff
            && attempts.All(each => each is { Ended: true, Succeeded: false })
            && attempts.Count(each => each.Action == AttemptAction.SwitchOn) < MaxAttempts
            && attempts.Any(each =>
                each.Level == first.Level && each.Failure is AttemptFailures.OffWhileRunning or AttemptFailures.Unproven);
        return isDue ? new FenceLevel(first.Level, first.Devices) : null;
    }
}
