using System.Globalization;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>One machine of a round, and what the operator and the faults have done to it.</summary>
internal sealed class Machine(NodeDefinition node)
{
    public const string Daemon = "clusterd";
    public const string Lockd = "lockd";
    public const string Supervisor = "cluster-services";
    public const string Holder = "holder";
    public const string Rivals = "rivals";
    public const string Movers = "movers";

    public NodeDefinition Node => node;

    public string Name => node.Name;

    public bool IsArbiter { get; init; }

    public bool IsMember { get; set; }

    /// <summary>A fault is planned for it, so the operator types elsewhere if possible.</summary>
    public bool IsTarget { get; set; }

    public FaultKind Fault { get; set; }

    public Func<bool> FaultLasts { get; set; } = () => false;

    public bool IsStopped { get; set; }

    /// <summary>The operator has hung it, and the end of a fault must not wake it.</summary>
    public bool IsSilenced { get; set; }

    /// <summary>Null if a command has left it open, so that the operator has to look it up.</summary>
    public bool? IsDrained { get; set; } = false;

    /// <summary>Null likewise.</summary>
    public bool? IsInMaintenance { get; set; } = false;

    /// <summary>The command has warned that it is not prepared for its maintenance.</summary>
    public bool IsUnprepared { get; set; }

    /// <summary>Its service manager has started.</summary>
    public bool HasBooted => Directory.Exists(PathOf("run/units")) && node.Power.IsOn;

    public static string Script(string name) =>
        Path.Combine(RepositoryLayout.Root, "tests", "tools", "Benchmarks", "Torture", "Scripts", name);

    public string PathOf(string name) => Path.Combine(node.Folder, name);

    /// <summary>Replaces the programs' files, as a package manager does.</summary>
    public void Install(string programs)
    {
        Directory.CreateDirectory(PathOf("bin"));
        foreach (string name in (string[])[Daemon, Lockd, "clusterctl"])
        {
            SystemCommand.Run("cp", [Path.Combine(programs, name), PathOf("bin/new")]);
            File.Move(PathOf("bin/new"), PathOf($"bin/{name}"), overwrite: true);
        }
    }

    /// <summary>Creates or removes a file that the machine's scripts look for.</summary>
    public void Flag(string name, bool isSet)
    {
        if (isSet)
        {
            File.WriteAllText(PathOf(name), "");
        }
        else
        {
            File.Delete(PathOf(name));
        }
    }

    /// <summary>Takes the power away without the BMC.</summary>
    public void SwitchOff() => SystemCommand.Run("env", ["SWITCHED_BY_HAND=1", node.Power.CommandLine, "set", "power", "0"]);

    /// <summary>False if it is off.</summary>
    public bool TryHang()
    {
        try
        {
            if (!HasBooted)
            {
                return false;
            }

            node.Power.Hang();
            return true;
        }
        catch (Exception off) when (off is IOException or InvalidOperationException)
        {
            return false;
        }
    }

    /// <summary>Whether the unit was stopped in this boot, or has ended for good.</summary>
    public bool HasStopped(string unit) => HasBooted && !File.Exists(PathOf($"run/units/{unit}.wanted"));

    /// <summary>The unit's process; null if it has none.</summary>
    public int? ProcessOf(string unit)
    {
        try
        {
            string text = File.ReadAllText(PathOf($"run/units/{unit}.pid"));
            bool isWritten = int.TryParse(text, CultureInfo.InvariantCulture, out int id);
            return isWritten && node.Power.Processes().Contains(id) ? id : null;
        }
        catch (IOException)
        {
            return null;
        }
    }

    /// <summary>Runs <c>clusterctl</c> or <c>systemctl</c> on it. The command hangs and dies with the machine.</summary>
    /// <returns>Null if it has not ended in time.</returns>
    public async Task<ProcessResult?> RunAsync(string command, TimeSpan limit)
    {
        string[] words = command.Split(' ');
        string program = words[0] == "systemctl" ? Script("systemctl.sh") : PathOf($"bin/{words[0]}");
        string[] line = [.. node.Launcher, "env", $"CLUSTER_ENDPOINT=unix:{node.ApiSocket}", "CLUSTER_WHO=torture", program];
        try
        {
            return await ProcessRunner.RunAsync(line[0], [.. line.Skip(1), .. words.Skip(1)], limit);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }
}
