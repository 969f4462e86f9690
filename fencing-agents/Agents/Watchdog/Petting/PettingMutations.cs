namespace Cluster.Fencing.Watchdog;

/// <summary>Deliberate mistakes that the simulator must catch (a checker that has never failed proves nothing). Never set in production.</summary>
[Flags]
internal enum PettingMutations
{
    /// <summary>None.</summary>
    None = 0,

    /// <summary>Pet whether or not there is a lease.</summary>
    PetsWithoutLease = 1,

    /// <summary>While the core is stuck, go on as it was when it last moved.</summary>
    PetsWhileStuck = 2,

    /// <summary>The others do not wait for the end of the watchdog's time.</summary>
    WaitsTooShort = 4,

    /// <summary>The others wait for two timeouts, and so not for the pet that closing the device causes.</summary>
    IgnoresPetOnClose = 8,

    /// <summary>The timeout stays as configured, whatever the tolerance.</summary>
    KeepsConfiguredTimeout = 16,

    /// <summary>The timeout is raised before the others know.</summary>
    RaisesBeforePromise = 32,

    /// <summary>The promise is shortened before the timeout is.</summary>
    ShortensPromiseFirst = 64,
}
