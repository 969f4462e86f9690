using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Services;

/// <summary>One machine of a <see cref="ServiceCluster"/>: its supervisor, its copy of the resource, and its faults.</summary>
internal sealed class ServiceHost(NodeDefinition node, NetworkNamespace inside)
{
    public const string Address = "10.80.0.50";
    public const string Prefix = Address + "/24";

    private const string SupervisorHeld = "supervisor-held";

    public NodeDefinition Node => node;

    public NetworkNamespace Inside => inside;

    public string Name => node.Name;

    /// <summary>Read without a process, which a power-off would kill.</summary>
    public bool HasAddress => inside.Enter(() => File.ReadAllText("/proc/thread-self/net/fib_trie"))
        .Contains($" {Address}\n", StringComparison.Ordinal);

    /// <summary>The starts and stops that <c>resource.sh</c> has begun here, over all boots.</summary>
    public IReadOnlyList<string> Actions => LinesOf("actions.log");

    public string Logs => string.Join('\n', TailOf("supervisor.log", 100), TailOf("actions.log", 20), TailOf("clusterd.log", 25));

    /// <summary>The path of a script beside this file.</summary>
    public static string Script(string name) => Path.Combine(RepositoryLayout.Root, "tests", "Integration", "Services", name);

    /// <summary>From now on a power-off takes the address with it.</summary>
    public void ConnectPower() => ExecutableFile.Write(
        Path.Combine(node.Folder, "power-lost"), $"#!/bin/sh\nip -n '{inside.Name}' address del {Prefix} dev c0 2>/dev/null\n");

    /// <summary>Begins a fault of <c>resource.sh</c>, such as <c>stop-fails</c>. A power-off ends it.</summary>
    public void Begin(string fault) => File.WriteAllText(Volatile(fault), "");

    public void End(string fault) => File.Delete(Volatile(fault));

    /// <summary>Freezes all processes. The kernel goes on, so the address still answers.</summary>
    public void Hang() => node.Power.Hang();

    /// <summary>Signals the supervisor. No other is started before <see cref="StartSupervisor"/>.</summary>
    public void EndSupervisor(string signal)
    {
        Begin(SupervisorHeld);
        SystemCommand.Run("sh", ["-c", $"kill -{signal} {File.ReadAllText(Volatile("supervisor.pid"))}"]);
    }

    public void StartSupervisor() => End(SupervisorHeld);

    private string Volatile(string name) => Path.Combine(node.Folder, "run", name);

    private string TailOf(string file, int lines) => $"--- {Name}: {file}\n{string.Join('\n', LinesOf(file).TakeLast(lines))}";

    private string[] LinesOf(string file)
    {
        string path = Path.Combine(node.Folder, file);
        return File.Exists(path) ? File.ReadAllLines(path) : [];
    }
}
