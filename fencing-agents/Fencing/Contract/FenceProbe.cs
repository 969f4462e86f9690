namespace Cluster.Fencing;

/// <summary>What a probe of one path to one target found, without effect on the target.</summary>
/// <param name="Reach">Whether the device answers.</param>
/// <param name="Credentials">Whether it accepts the credentials.</param>
/// <param name="Privilege">Whether they may switch the target off, where the protocol can tell.</param>
/// <param name="Identity">Whether the device is that target's, where the protocol can tell and an identity is known.</param>
/// <param name="Power">The power state read.</param>
/// <param name="SeenIdentity">What the device says it belongs to (a GUID, a serial number); empty when it does not say.</param>
/// <param name="Failure">Why it failed; <see cref="FenceFailure.None"/> when nothing did.</param>
/// <param name="Detail">One sentence for the operator. Never a secret.</param>
public sealed record FenceProbe(
    ProbeVerdict Reach,
    ProbeVerdict Credentials,
    ProbeVerdict Privilege,
    ProbeVerdict Identity,
    PowerState Power,
    string SeenIdentity,
    FenceFailure Failure,
    string Detail)
{
    /// <inheritdoc cref="FenceResult.HasSupplyOff"/>
    public bool HasSupplyOff { get; init; }

    /// <inheritdoc cref="FenceAgentDescription.IsPassive"/>
    internal bool IsPassive { get; init; }

    /// <summary>Whether the path could be used now: nothing that was checked failed.</summary>
    public bool IsSound =>
        Failure == FenceFailure.None
        && Reach != ProbeVerdict.Bad && Credentials != ProbeVerdict.Bad && Privilege != ProbeVerdict.Bad && Identity != ProbeVerdict.Bad;

    /// <summary>What the outcome of an ordinary action tells of a path.</summary>
    public static FenceProbe From(FenceResult result)
    {
        ArgumentNullException.ThrowIfNull(result);
        bool reached = result.Succeeded || result.Failure is FenceFailure.Authentication or FenceFailure.Privilege or FenceFailure.StillOn or FenceFailure.WrongTarget;
        ProbeVerdict Past(FenceFailure wall, bool passed) =>
            result.Failure == wall ? ProbeVerdict.Bad : passed ? ProbeVerdict.Good : ProbeVerdict.Unknown;
        return new FenceProbe(
            result.Failure is FenceFailure.Unreachable or FenceFailure.TimedOut ? ProbeVerdict.Bad : reached ? ProbeVerdict.Good : ProbeVerdict.Unknown,
            Past(FenceFailure.Authentication, result.Succeeded || result.Failure is FenceFailure.Privilege or FenceFailure.StillOn or FenceFailure.WrongTarget),
            result.Failure == FenceFailure.Privilege ? ProbeVerdict.Bad : ProbeVerdict.Unknown,
            result.Failure == FenceFailure.WrongTarget ? ProbeVerdict.Bad : ProbeVerdict.Unknown,
            result.Power,
            "",
            result.Failure,
            result.Detail)
        {
            HasSupplyOff = result.HasSupplyOff,
        };
    }
}
