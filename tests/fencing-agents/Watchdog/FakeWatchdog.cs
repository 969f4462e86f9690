namespace Cluster.Fencing.Watchdog.Tests;

/// <summary>A watchdog that tells of the reset instead of doing it, by a clock that the test moves.</summary>
internal sealed class FakeWatchdog(TimeSpan timeout, Func<TimeSpan> clock) : IWatchdogDevice, IMachineReset
{
    private TimeSpan _pettedAt = clock();

    public string Identity => "fake";

    public TimeSpan Timeout { get; private set; } = timeout;

    /// <summary>What it makes of a timeout that is asked for.</summary>
    public Func<TimeSpan, TimeSpan> Grants { get; set; } = static asked => asked;

    public bool CanDisarm { get; set; } = true;

    public bool? ResetTheMachineLast => null;

    public bool FailsToBePetted { get; set; }

    public int Pets { get; private set; }

    public bool Disarmed { get; private set; }

    public bool Disposed { get; private set; }

    public bool HandedOver { get; private set; }

    public bool Released { get; private set; }

    /// <summary>For each active reset, whether the device was still open.</summary>
    public List<bool> ResetsWhileOpen { get; } = [];

    /// <summary>Runs just before a pet reaches the device, as whatever may stop a thread there.</summary>
    public Action? BeforePet { get; set; }

    /// <summary>When the machine is reset if nobody pets any more; null when it never is.</summary>
    public TimeSpan? ResetsAt => Disarmed ? null : _pettedAt + Timeout;

    /// <summary>Whether the machine has been reset.</summary>
    public bool HasReset => clock() >= ResetsAt;

    public void Pet()
    {
        BeforePet?.Invoke();
        if (FailsToBePetted)
        {
            throw new IOException("input/output error");
        }

        if (!HasReset)
        {
            Pets++;
            _pettedAt = clock();
        }
    }

    public void SetTimeout(TimeSpan timeout)
    {
        var granted = Grants(timeout);
        Pet();
        Timeout = HasReset ? Timeout : granted;
    }

    public void Disarm() => Disarmed = true;

    public void HandOver() => HandedOver = true;

    public void Reset() => ResetsWhileOpen.Add(!Disposed);

    public void Release() => Released = true;

    /// <summary>As in the kernel, the close of an armed device pets it.</summary>
    public void Dispose()
    {
        if (!Disposed && !Disarmed && !HasReset)
        {
            _pettedAt = clock();
        }

        Disposed = true;
    }
}
