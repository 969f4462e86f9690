namespace Cluster.Fencing;

/// <summary>Why an action failed, in terms an operator can act on.</summary>
public enum FenceFailure
{
    /// <summary>It did not fail.</summary>
    None,

    /// <summary>The device did not answer.</summary>
    Unreachable,

    /// <summary>The device refused the credentials.</summary>
    Authentication,

    /// <summary>The credentials are good but may not do this.</summary>
    Privilege,

    /// <summary>The device accepted the order but the target was still on when time ran out.</summary>
    StillOn,

    /// <summary>The deadline passed before the outcome was known.</summary>
    TimedOut,

    /// <summary>The device or the agent is not configured as it should be.</summary>
    Configuration,

    /// <summary>The device or agent reported an error of its own.</summary>
    Device,

    /// <summary>Only a person can go on from here: somebody stops the node by hand and confirms it.</summary>
    NeedsHuman,

    /// <summary>The device is reachable and belongs to another machine than the target's.</summary>
    WrongTarget,

    /// <summary>The agent broke down with an error that it should have reported. What it was doing may have been done, or be done yet.</summary>
    PlugInFault,

    /// <summary>The device has not been seen to report the target as on, so its "off" is no evidence (S9).</summary>
    Unproven,

    /// <summary>The device reported the target as off while the target was running.</summary>
    OffWhileRunning,

    /// <summary>A scheduler chooses the target's machine, and nothing shows that the device belongs to that one (S9).</summary>
    Unbound,

    /// <summary>A shared disk has no reservation and accepts every node's writes, so a cut is no evidence (S9).</summary>
    NotEnforced,

    /// <summary>The device only cuts the target off, and a failover needs it stopped.</summary>
    OnlyCutsOff,
}
