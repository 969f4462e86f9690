namespace Cluster.Fencing.Watchdog;

/// <summary>What a driver says of itself (<c>struct watchdog_info</c> of linux/watchdog.h).</summary>
/// <param name="Options">The <c>WDIOF_</c> flags.</param>
/// <param name="FirmwareVersion">Of the card.</param>
/// <param name="Identity">Its name.</param>
internal readonly record struct DriverInfo(uint Options, uint FirmwareVersion, string Identity)
{
    // linux/watchdog.h
    public const uint CardReset = 0x0020;
    public const uint SetTimeout = 0x0080;
    public const uint MagicClose = 0x0100;
    public const uint KeepAlivePing = 0x8000;

    /// <summary>
    /// Whether this is <c>ipmi_watchdog</c>, which predates the kernel's watchdog core: it reports no options although it has
    /// them, has no entry in /sys/class/watchdog, and starts its timer with the first pet or write.
    /// </summary>
    public bool IsIpmi => Identity == "IPMI" && Options == 0;

    public bool Has(uint option) => ((IsIpmi ? SetTimeout | MagicClose | KeepAlivePing : Options) & option) != 0;
}
