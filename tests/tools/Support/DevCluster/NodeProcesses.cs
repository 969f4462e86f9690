using Cluster.Linux;

namespace Cluster.Tests.DevCluster;

/// <summary>The processes behind a node's power switch, as <c>/proc</c> shows them.</summary>
public static class NodeProcesses
{
    /// <summary>Kills one program of the node at once; its boot script starts it again, as an init system would.</summary>
    /// <returns>False when it does not run.</returns>
    public static bool KillProgram(this PowerSwitch power, string name) =>
        power.FindProgram(name) is { } process && Libc.kill(process, Libc.SIGKILL) == 0;

    /// <summary>The id of the node's oldest living process of this name; null when there is none.</summary>
    public static int? FindProgram(this PowerSwitch power, string name) => power.Processes()
        .Select(process => (Id: (int?)process, Stat: ProcessStat.TryRead($"/proc/{process}")))
        .Where(each => each.Stat is { IsDead: false } stat && stat.Name == name)
        .OrderBy(each => each.Stat?.StartTicks)
        .FirstOrDefault().Id;

    /// <summary>Lets a machine go on that may have been switched off, or be just booting, meanwhile.</summary>
    public static void TryResume(this PowerSwitch power)
    {
        if (File.Exists(Path.Combine(Path.GetDirectoryName(power.CommandLine)!, "pgid")))
        {
            power.Signal(Libc.SIGCONT, mayBeOff: true);
        }
    }

    /// <summary>Whether any process of a boot's <see cref="PowerSwitch.Group"/> lives.</summary>
    public static bool IsAlive(int group) => Directory.EnumerateDirectories("/proc").Any(folder =>
        char.IsAsciiDigit(Path.GetFileName(folder)[0])
        && ProcessStat.TryRead(folder) is { State: not ('Z' or 'X') } stat && stat.Group == group);
}
