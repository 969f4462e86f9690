namespace Cluster.Fencing.Watchdog;

/// <summary>The calls of Documentation/watchdog/watchdog-api.rst on one open device; a seam, because the real ones reset machines.</summary>
internal interface IWatchdogDriver : IDisposable
{
    /// <summary>WDIOC_GETSUPPORT.</summary>
    /// <exception cref="IOException">The driver refused.</exception>
    DriverInfo Support();

    /// <summary>WDIOC_GETBOOTSTATUS: flags of why the machine started; null when the driver does not know.</summary>
    uint? BootStatus();

    /// <summary>WDIOC_SETTIMEOUT: asks for a timeout.</summary>
    /// <returns>What the driver says it has set, in seconds.</returns>
    /// <exception cref="IOException">The driver refused.</exception>
    int SetTimeout(int seconds);

    /// <summary>WDIOC_GETTIMEOUT: what is in force, in seconds.</summary>
    /// <exception cref="IOException">The driver refused.</exception>
    int GetTimeout();

    /// <summary>WDIOC_KEEPALIVE.</summary>
    /// <exception cref="IOException">The driver refused.</exception>
    void KeepAlive();

    /// <summary>Writes the character <c>V</c>: the close that follows stops the timer.</summary>
    /// <exception cref="IOException">The driver refused.</exception>
    void AnnounceClose();

    /// <summary>Whether the driver goes on ticking whatever is done; null when the system does not tell.</summary>
    bool? NoWayOut();

    /// <summary>WDIOC_SETOPTIONS with WDIOS_DISABLECARD.</summary>
    /// <exception cref="IOException">The driver refused.</exception>
    void Disable();

    /// <summary>Gives up the descriptor without closing it, and lets it survive execve(2).</summary>
    void HandOver();

    /// <summary>Whether the descriptor came from <see cref="HandOver"/>. Unlike opening the device, that is no pet.</summary>
    bool IsInherited { get; }

    /// <summary>A parameter of the module <c>ipmi_watchdog</c>; null when the system does not tell.</summary>
    string? IpmiParameter(string name);
}
