namespace Cluster.Fencing.Watchdog;

/// <summary>Why another program could stretch or stop a watchdog. <see cref="ExposedGuard"/> stores the numbers.</summary>
public enum WatchdogExposure
{
    /// <summary>None could.</summary>
    None = 0,

    /// <summary>systemd has not answered.</summary>
    Unchecked = 1,

    /// <summary>systemd is configured to open the same device.</summary>
    OpenedBySystemd = 2,

    /// <summary>Nothing resets the machine after a crash of clusterd.</summary>
    NoResetAfterExit = 3,

    /// <summary>clusterd lacks the rights to reset the machine.</summary>
    ResetNotPermitted = 4,
}
