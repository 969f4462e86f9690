using System.Globalization;
using Cluster.Linux;

namespace Cluster.Tests.DevCluster;

/// <summary>The processes behind a node's power switch, as <c>/proc</c> shows them.</summary>
public static class NodeProcesses
{
    /// <summary>Kills one program of the node at once; its boot script starts it again, as an init system would.</summary>
    /// <returns>False when it does not run.</returns>
    public static bool KillProgram(this PowerSwitch power, string name)
    {
        foreach (int process in ProcessesOf(power.Group, name))
        {
            return Libc.kill(process, Libc.SIGKILL) == 0;
        }

        return false;
    }

    /// <summary>Lets a machine go on that may have been switched off, or be just booting, meanwhile.</summary>
    public static void TryResume(this PowerSwitch power)
    {
        if (File.Exists(Path.Combine(Path.GetDirectoryName(power.CommandLine)!, "pgid")))
        {
            power.Signal(Libc.SIGCONT, mayBeOff: true);
        }
    }

    /// <summary>Whether any process of a boot's <see cref="PowerSwitch.Group"/> lives.</summary>
    public static bool IsAlive(int group) => ProcessesOf(group, name: null).Any();

    /// <summary>The living processes of a group, all of them or those of one program; zombies are dead.</summary>
    private static IEnumerable<int> ProcessesOf(int group, string? name)
    {
        foreach (string folder in Directory.EnumerateDirectories("/proc")
            .Where(path => char.IsAsciiDigit(Path.GetFileName(path)[0])))
        {
            if (ProcessStat.TryRead(folder) is { State: not ('Z' or 'X') } stat
                && stat.Group == group && (name is null || stat.Name == name))
            {
                yield return int.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture);
            }
        }
    }
}
