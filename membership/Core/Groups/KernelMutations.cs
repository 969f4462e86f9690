namespace Cluster.Membership;

/// <summary>Deliberate mistakes about kernel-held groups, for the simulator. Never set in production.</summary>
[Flags]
public enum KernelMutations
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Take a member out when its controller's process has ended (breaks S3).</summary>
    ExitIsEvidence = 1 << 0,

    /// <summary>Let a new incarnation on the same boot end the members of the former one (breaks S3).</summary>
    RejoinIsEvidence = 1 << 1,

    /// <summary>Report a departure in one generation only, which an adopted member may have missed (breaks S3).</summary>
    ForgetDepartures = 1 << 2,

    /// <summary>Wait for a silent controller without limit (breaks L2).</summary>
    WaitForController = 1 << 3,
}
