namespace Cluster.Membership;

/// <summary>What the devices of a level do, other than switching power.</summary>
[Flags]
public enum FenceMeans
{
    /// <summary>Nothing else.</summary>
    None = 0,

    /// <summary>One cuts the target off from storage or network.</summary>
    Fabric = 1,

    /// <summary>One waits for the watchdog of a target that has lost its lease.</summary>
    Watchdog = 2,

    /// <summary>One writes a poison pill.</summary>
    PoisonPill = 4,

    /// <summary>One waits for an operator.</summary>
    Manual = 8,

    /// <summary>One waits for a crash kernel, and so stops no hung node.</summary>
    CrashDump = 16,
}
