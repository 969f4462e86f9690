namespace Cluster.Fencing;

/// <summary>Whose machine a device reports, as <see cref="MachineIdentity.Judge"/> finds it.</summary>
public sealed class IdentityVerdict
{
    internal IdentityVerdict(ProbeVerdict verdict, string? otherNode = null, bool sharesSerial = false) =>
        (Verdict, OtherNode, SharesSerial) = (verdict, otherNode, sharesSerial);

    /// <summary>Good: the target's. Bad: another machine. Unknown: nothing could be compared.</summary>
    public ProbeVerdict Verdict { get; }

    /// <summary>The node, other than the target, whose own identity the device reports; null when there is none.</summary>
    public string? OtherNode { get; }

    /// <summary>Whether it is another machine that shares a serial number with the target, as blades and twins do.</summary>
    public bool SharesSerial { get; }
}
