namespace Cluster.Membership;

/// <summary>Why a device's "off" is no evidence for a node (S9).</summary>
/// <param name="Failure">The stable word; see <see cref="AttemptFailures"/>.</param>
/// <param name="Detail">The reason and the remedy, without the device's name.</param>
/// <param name="EndsWhenSeenOn">Whether a reading of "on" in the operation itself is enough to end it.</param>
public sealed record Distrust(string Failure, string Detail, bool EndsWhenSeenOn)
{
    /// <summary>Whether the only doubt is an off that did not finish.</summary>
    public bool IsUnfinishedOff { get; private init; }

    internal static Distrust Unseen(string node) => new(
        AttemptFailures.Unproven,
        $"It has never reported {node} as on in its present configuration, so its \"off\" proves nothing. "
        + $"Check its address and plug. If {node} is off, confirm that: clusterctl confirm {node}",
        EndsWhenSeenOn: true);

    internal static Distrust Unfinished(string node) => new(
        AttemptFailures.Unproven,
        $"An earlier off for {node} failed or did not finish, so its \"off\" proves nothing. "
        + $"Make sure that {node} is stopped, then confirm that: clusterctl confirm {node}",
        EndsWhenSeenOn: true)
    {
        IsUnfinishedOff = true,
    };

    internal static Distrust NotUnfenced(string node) => new(
        AttemptFailures.Unproven,
        $"It has not unfenced this incarnation of {node}, so a cut proves nothing. See why: clusterctl fence history {node}",
        EndsWhenSeenOn: false);

    internal static Distrust OffWhileRunning(string node) => new(
        AttemptFailures.OffWhileRunning,
        $"It reported {node}, or one of its supplies, as off while {node} was running. Check its address and plug.",
        EndsWhenSeenOn: false);

    internal static Distrust KeyLost(string node) => new(
        AttemptFailures.OffWhileRunning,
        $"It lost the key of {node} while {node} was running. A member is unfenced again; if {node} is down, make sure that it "
        + "is stopped, and confirm that. If the array has restarted, have it keep its reservations (aptpl).",
        EndsWhenSeenOn: false);

    internal static Distrust Disproved(string node) => new(
        AttemptFailures.OffWhileRunning,
        $"It reported {node} as switched off, but {node} kept running; another machine may have lost its power. "
        + "Correct its address or plug, and configure the device again. In a daemon's file, one of its parameters must change.",
        EndsWhenSeenOn: false);
}
