namespace Cluster.Fencing.Watchdog.Tests;

/// <summary>A driver of the kernel that behaves as the test says.</summary>
internal sealed class ScriptedDriver : IWatchdogDriver
{
    private int _seconds = 60;

    public uint Options { get; set; } = DriverInfo.SetTimeout | DriverInfo.MagicClose | DriverInfo.KeepAlivePing;

    public string Identity { get; set; } = "Software Watchdog";

    /// <summary>What it makes of a timeout that is asked for.</summary>
    public Func<int, int> Grants { get; set; } = static seconds => seconds;

    /// <summary>What it says that it has granted, when that differs.</summary>
    public Func<int, int>? Says { get; set; }

    public bool? IsNoWayOut { get; set; } = false;

    public uint? Status { get; set; } = 0;

    public bool RefusesToBePetted { get; set; }

    public bool RefusesToClose { get; set; }

    public bool IsInherited { get; set; }

    public int Pets { get; private set; }

    public bool IsClosed { get; private set; }

    /// <summary>Whether its timer still runs: it was closed without the magic character, or not at all.</summary>
    public bool Ticks { get; private set; } = true;

    public DriverInfo Support() => new(Options, 0, Identity);

    public uint? BootStatus() => Status;

    public int SetTimeout(int seconds)
    {
        _seconds = Grants(seconds);
        return Says?.Invoke(seconds) ?? _seconds;
    }

    public int GetTimeout() => _seconds;

    public void KeepAlive() => Pets = RefusesToBePetted ? throw new IOException("input/output error") : Pets + 1;

    public void AnnounceClose() => Ticks = RefusesToClose ? throw new IOException("input/output error") : IsNoWayOut == true;

    public bool? NoWayOut() => IsNoWayOut;

    public void Disable() => throw new IOException("operation not supported");

    public void HandOver() => throw new NotSupportedException();

    public string? IpmiParameter(string name) => null;

    public void Dispose() => IsClosed = true;
}
