using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.Linux;
using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster;

/// <summary>
/// The power switch of one node. Off is SIGKILL to its process group and to all <see cref="Processes"/>, and on starts its boot
/// script again. The BMC calls the same script, so that what it reports is read off the processes themselves.
/// </summary>
public sealed class PowerSwitch(string nodeFolder)
{
    /// <summary>The command line for a BMC: <c>get power</c> or <c>set power 0|1</c> is appended.</summary>
    public string CommandLine => $"{Path.Combine(nodeFolder, "power-switch")}";

    /// <summary>What the switch has done so far, by order of a BMC or of <see cref="On"/> and <see cref="Off"/>: <c>on</c> or <c>off</c>, in order.</summary>
    public IReadOnlyList<string> Done => File.ReadAllLines(Path.Combine(nodeFolder, "power.done"));

    /// <summary>The process group of the boot that runs, or ran last: another one after each boot.</summary>
    public int Group => int.Parse(File.ReadAllText(Path.Combine(nodeFolder, "pgid")), CultureInfo.InvariantCulture);

    /// <summary>Whether any process of the node lives.</summary>
    public bool IsOn => Run("get", "power").Contains("power:1", StringComparison.Ordinal);

    /// <summary>What the processes of the last boot have in common: see <c>machine.sh</c>. A guest has none.</summary>
    private string? Mark => TryRead(Path.Combine(nodeFolder, "mark"))?.Trim();

    /// <summary>Makes the folder a machine on this kernel, which is off.</summary>
    /// <param name="boot">The script that it boots, which writes its process id to the file <c>pgid</c>.</param>
    /// <param name="namespacePath">Its network namespace, with which it also gets its own <c>/run</c>; null for none.</param>
    public void InstallMachine(string boot, string? namespacePath)
    {
        Install(boot);
        InstallScript("machine");
        if (namespacePath is not null)
        {
            File.WriteAllText(Path.Combine(nodeFolder, "namespace"), namespacePath);
        }
    }

    /// <summary>All processes of such a machine, with detached ones, clients and zombies.</summary>
    public IEnumerable<int> Processes() => MarkedWith(Mark);

    /// <summary>Starts the node's processes; does nothing when it is on.</summary>
    public void On() => Run("set", "power", "1");

    /// <summary>Kills the node's processes.</summary>
    public void Off() => Run("set", "power", "0");

    /// <summary>
    /// Switches nodes off until all are off: an order that a BMC had just given may still boot one, and a terminal's Ctrl-C may
    /// kill the script.
    /// </summary>
    /// <exception cref="InvalidOperationException">A script still fails after 30 seconds.</exception>
    public static async Task AllOffAsync(IReadOnlyList<PowerSwitch> switches)
    {
        long deadline = Environment.TickCount64 + 30_000;
        InvalidOperationException? failure;
        bool again;
        do
        {
            (failure, again) = (null, false);
            foreach (PowerSwitch power in switches.Where(each => File.Exists(each.CommandLine)))
            {
                try
                {
                    if (power.IsOn)
                    {
                        again = true;
                        power.Off();
                    }
                }
                catch (InvalidOperationException error)
                {
                    (failure, again) = (error, true);
                }
            }

            await Task.Delay(again ? 20 : 0).ConfigureAwait(false);
        }
        while (again && Environment.TickCount64 < deadline);

        if (failure is not null)
        {
            throw failure;
        }
    }

    /// <summary>Kills the node's processes at this instant: <see cref="Off"/> asks the script, which takes a while.</summary>
    public void Kill() => Signal(Libc.SIGKILL);

    /// <summary>Hangs the machine: every process of the node stops where it is.</summary>
    public void Hang() => Signal(Libc.SIGSTOP);

    /// <summary>Lets a hung machine go on.</summary>
    public void Resume() => Signal(Libc.SIGCONT);

    /// <summary>Asks the node's process group to end in good order; does nothing when none is left.</summary>
    public void Shutdown() => SignalGroup(Libc.SIGTERM, mayBeOff: true);

    /// <summary>Writes the switch and the script that it starts.</summary>
    internal void Install(string boot)
    {
        InstallScript("power-switch");
        ExecutableFile.Write(Path.Combine(nodeFolder, "boot"), boot);
    }

    internal void Signal(int signal, bool mayBeOff = false)
    {
        string? mark = Mark;
        SignalGroup(signal, mayBeOff);

        // Until no new process is found: one may have forked before the signal reached it.
        HashSet<int> seen = [];
        bool again;
        do
        {
            again = false;
            foreach (int process in MarkedWith(mark).Where(seen.Add))
            {
                _ = Libc.kill(process, signal);
                again = signal != Libc.SIGCONT;
            }
        }
        while (again);
    }

    private static IEnumerable<int> MarkedWith(string? mark)
    {
        string line = $"{"Max file locks",-25} {mark} ";
        foreach (string folder in string.IsNullOrEmpty(mark) ? [] : Directory.GetDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out int process)
                && TryRead($"{folder}/limits")?.Contains(line, StringComparison.Ordinal) == true)
            {
                yield return process;
            }
        }
    }

    private static string? TryRead(string path)
    {
        try
        {
            return File.Exists(path) ? File.ReadAllText(path) : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private void InstallScript(string name)
    {
        using StreamReader script = new(typeof(PowerSwitch).Assembly.GetManifestResourceStream($"{name}.sh")!);
        ExecutableFile.Write(Path.Combine(nodeFolder, name), script.ReadToEnd());
    }

    private void SignalGroup(int signal, bool mayBeOff)
    {
        if (Libc.kill(-Group, signal) != 0 && !(mayBeOff && Marshal.GetLastPInvokeError() == Libc.ESRCH))
        {
            throw new InvalidOperationException($"no process of the node in {nodeFolder} could be signalled: errno {Marshal.GetLastPInvokeError()}");
        }
    }

    private string Run(params string[] arguments) => SystemCommand.Run(CommandLine, arguments);
}
