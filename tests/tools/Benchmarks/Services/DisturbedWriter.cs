using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Services;

/// <summary>The service of <c>writer.sh</c>, and its disturbances. Its times are multiples of the timeout of a check.</summary>
internal sealed class DisturbedWriter(string folder, int checkTimeout)
{
    public const string StalledDisk = "stalled-disk";
    public const string SlowChecks = "slow-checks";
    public const string Overload = "overload";
    public const string FailingStop = "failing-stop";
    public const string FailingStart = "failing-start";

    /// <summary>A shorter gap between two writes is no outage.</summary>
    private const double GapSeconds = 0.5;
    private const double LimitSeconds = 90;

    public RigResource Resource => new("Dummy", [], 1, checkTimeout, 5 * checkTimeout);

    public long Served => new FileInfo(Path.Combine(folder, "served")).Length;

    private string Script => Path.Combine(folder, "writer.sh");

    private int FaultSeconds => 4 * checkTimeout;

    /// <summary>Makes the disk, and returns the command that each node must run in a private mount namespace.</summary>
    public string Prepare()
    {
        using StreamReader script = new(typeof(DisturbedWriter).Assembly.GetManifestResourceStream("writer.sh")!);
        File.WriteAllText(Script, script.ReadToEnd());
        File.WriteAllText(Path.Combine(folder, "served"), "");
        SystemCommand.Run("mkfs.ext4", ["-q", Path.Combine(folder, "disk.img"), "16M"]);
        return $"bash '{Script}' install || exit";
    }

    /// <summary>Returns when a passing disturbance is over. A start or stop fails for good, after the daemon has ended.</summary>
    public async Task DisturbAsync(string disturbance, string holderFolder)
    {
        if (disturbance == StalledDisk)
        {
            // In a session of its own, it thaws the disk even if the benchmark is interrupted.
            string[] arguments = ["--wait", "unshare", "--mount", "bash", Script, "stall", $"{FaultSeconds}"];
            await Task.Run(() => SystemCommand.Run("setsid", arguments));
            return;
        }

        string fault = Path.Combine(holderFolder, disturbance);
        await File.WriteAllTextAsync(fault, $"{checkTimeout * 3 / 2}");
        if (disturbance is FailingStop or FailingStart)
        {
            File.Delete(Path.Combine(holderFolder, "running"));
            return;
        }

        await Task.Delay(TimeSpan.FromSeconds(FaultSeconds));
        File.Delete(fault);
    }

    /// <summary>Watches for as long as a disturbance and a stop may take, and then until the service runs steadily.</summary>
    public async Task<(double DownSeconds, bool Recovered)> WatchAsync()
    {
        long began = Stopwatch.GetTimestamp();
        long served = Served;
        double down = 0;
        double servedAt = 0;
        double backAt = 0;
        while (true)
        {
            await Task.Delay(20);
            double now = Stopwatch.GetElapsedTime(began).TotalSeconds;
            if (now > LimitSeconds)
            {
                return (down + now - servedAt, false);
            }

            if (Served == served)
            {
                continue;
            }

            if (now - servedAt > GapSeconds)
            {
                (down, backAt) = (down + now - servedAt, now);
            }

            (served, servedAt) = (Served, now);
            if (now > FaultSeconds + Resource.StopTimeout && now - backAt > checkTimeout)
            {
                return (down, true);
            }
        }
    }
}
