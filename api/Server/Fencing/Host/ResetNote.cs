using System.Globalization;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing.Watchdog;
using Cluster.Linux;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// A file under /run that names the process which has a watchdog armed. If that process is gone, the machine must be reset.
/// Unlike <see cref="ArmedMark"/> it is found without the configuration, which may have changed since.
/// </summary>
/// <param name="Process">The process id.</param>
/// <param name="Start">The boot and the time at which the process started. A restart in place keeps both.</param>
/// <param name="Watchdog">What it has armed.</param>
/// <param name="Exposure">What it last announced, for its successor in a restart.</param>
internal sealed record ResetNote(int Process, string Start, WatchdogConfiguration Watchdog, WatchdogExposure Exposure)
{
    public const string Pattern = "clusterd-*.armed";

    /// <summary>Whether its process has ended on this boot.</summary>
    public bool IsOwed => Start.StartsWith(NodeGuard.ReadBootId(), StringComparison.Ordinal) && StartOf(Process) != Start;

    public static string PathOf(string folder, string kernelName) =>
        Path.Combine(folder, Pattern.Replace("*", kernelName, StringComparison.Ordinal));

    public static ResetNote Of(int process, WatchdogConfiguration watchdog, WatchdogExposure exposure) =>
        new(process, StartOf(process), watchdog, exposure);

    /// <returns>Null if there is none.</returns>
    public static ResetNote? Read(string path)
    {
        return BestEffort.Read(() => File.ReadAllLines(path)) is [var process, var start, var device, var timeout, var exposure]
            && int.TryParse(process, CultureInfo.InvariantCulture, out int id)
            && int.TryParse(timeout, CultureInfo.InvariantCulture, out int seconds)
            && Enum.TryParse(exposure, out WatchdogExposure found)
                ? new ResetNote(id, start, new WatchdogConfiguration(device, TimeSpan.FromSeconds(seconds)), found)
                : null;
    }

    /// <returns>False if it can't be written.</returns>
    public bool TryWrite(string path)
    {
        string[] lines = [$"{Process}", Start, Watchdog.Device, $"{(int)Watchdog.Timeout.TotalSeconds}", $"{Exposure}"];
        return BestEffort.Change(() => AtomicFile.Write(path, string.Join('\n', lines) + '\n', Durability.Unsynced));
    }

    private static string StartOf(int process)
    {
        try
        {
            ProcessStat stat = ProcessStat.Read($"/proc/{process}");

            // systemd starts ExecStopPost before it reaps. A zombie with a second thread is in the middle of execve(2).
            return stat is { State: 'Z', Threads: 1 } ? "" : $"{NodeGuard.ReadBootId()} {stat.StartTicks}";
        }
        catch (IOException) when (!Directory.Exists($"/proc/{process}"))
        {
            return "";
        }
    }
}
