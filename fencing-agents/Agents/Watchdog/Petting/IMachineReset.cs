namespace Cluster.Fencing.Watchdog;

/// <summary>
/// Resets the machine without its watchdog. A closed device is free for any program, which can stretch or stop the timer, as
/// systemd does at a reboot. So while the node may hold anything, the device is open in clusterd, or the machine is reset
/// at once.
/// </summary>
public interface IMachineReset
{
    /// <summary>Resets the machine. If that fails, it returns only after the watchdog has had its time.</summary>
    void Reset();

    /// <summary>Records that the node holds nothing any more, so that this process may exit without a reset.</summary>
    void Release();
}
