using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Tests;

/// <summary>A machine that only counts its resets, and whose systemd answers as the test says.</summary>
internal sealed class FakeGuardHost(string folder) : ISelfStopper
{
    private int _reads;

    /// <summary>As systemd 252 answers with the packaged files.</summary>
    public static HostFacts Packaged { get; } = new()
    {
        Process = 42,
        MayReset = true,
        IsSupervised = false,
        HasSystemd = true,
        Manager = "WatchdogDevice=\nRuntimeWatchdogUSec=0\nRebootWatchdogUSec=0\nKExecWatchdogUSec=0\n",
        Service = "MainPID=42\nExecStopPost={ path=/usr/lib/clusterd/clusterd ; argv[]=/usr/lib/clusterd/clusterd "
            + "--config /etc/cluster/clusterd.yaml --after-exit ; ignore_errors=yes ; pid=0 ; code=(null) ; status=0/0 }\n",
    };

    public static HostFacts Exposed { get; } = Packaged with
    {
        Manager = "WatchdogDevice=\nRuntimeWatchdogUSec=0\nRebootWatchdogUSec=10min\nKExecWatchdogUSec=0\n",
    };

    public HostFacts Facts { get; set; } = Packaged;

    public string NextVersion { get; set; } = typeof(FakeGuardHost).Assembly.GetName().Version!.ToString(3);

    public Action? Stopping { get; init; }

    public int Stops { get; private set; }

    public int Reads => Volatile.Read(ref _reads);

    public string NotePath => ResetNote.PathOf(folder, "watchdog0");

    public GuardMeans Means(Func<string, TimeSpan, IWatchdogDevice> open) => new(open, this)
    {
        KernelNameOf = _ => "watchdog0",
        RunFolder = folder,
        ExamineEvery = TimeSpan.FromMilliseconds(60),
        ReadNextVersion = () => Task.FromResult<string?>(NextVersion),
        ReadFacts = _ =>
        {
            Interlocked.Increment(ref _reads);
            return Task.FromResult(Facts);
        },
    };

    /// <summary>Leaves the note of this process, or of an earlier one with the same id.</summary>
    public ResetNote LeaveNote(bool isAlive)
    {
        var watchdog = new WatchdogConfiguration(Path.Combine(folder, "stand-in"), TimeSpan.FromSeconds(5));
        ResetNote note = ResetNote.Of(Environment.ProcessId, watchdog, WatchdogExposure.None);
        note = isAlive ? note : note with { Start = $"{NodeGuard.ReadBootId()} 0" };
        Assert.True(note.TryWrite(NotePath));
        return note;
    }

    public void Stop(PillAction action)
    {
        Stops++;
        Stopping?.Invoke();
    }
}
