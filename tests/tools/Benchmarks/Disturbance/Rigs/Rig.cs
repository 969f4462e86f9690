using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>A cluster of either system in network namespaces. Nodes are numbered from 1.</summary>
internal abstract class Rig : NamespaceRig
{
    protected Rig(Layout layout, CancellationToken cancellation)
        : base(layout.Nodes, withFixedArp: true, cancellation)
    {
        Layout = layout;
        Names = layout.WithNames ? new NameServers(Network, Folder) : null;
    }

    public Layout Layout { get; }

    public NameServers? Names { get; }

    /// <summary>See <see cref="Layout.WithOwnProgram"/>.</summary>
    public string ProgramFolder => Path.Combine(Folder, "program");

    /// <summary>The leader when the cluster last settled.</summary>
    public abstract int Leader { get; }

    public IReadOnlyList<int> Followers => [.. Healthy.Where(node => node != Leader)];

    public IEnumerable<int> Healthy => Enumerable.Range(1, Layout.Nodes).Where(node => node != Failed);

    /// <summary>The node that has failed for good. Its loss is no cost, but is waited for.</summary>
    protected int? Failed { get; private set; }

    /// <summary>What the cluster did not recover from.</summary>
    protected string? Stall { get; private set; }

    /// <summary>Starts the nodes, and waits until they work.</summary>
    public abstract Task StartAsync();

    /// <summary>The process id of a node's daemon.</summary>
    public abstract int DaemonOf(int node);

    public abstract void Pause(int node);

    public abstract void Resume(int node);

    /// <summary>Waits until the cluster has recovered, and returns the cost since the last call or the start.</summary>
    public abstract Task<Cost> CostAsync();

    /// <summary>Fails a follower, and returns the time that <see cref="FailoverRow.Ms"/> defines.</summary>
    public abstract Task<TimeSpan> FailOverAsync(Action<int> fault);

    /// <summary>Waits while a lasting disturbance is in force.</summary>
    /// <returns>Whether locks were granted meanwhile, as a clause to append to the effect.</returns>
    public virtual async Task<string> EndureAsync(double seconds)
    {
        await WaitAsync(seconds);
        return "";
    }

    public void Hang(int node)
    {
        Failed = node;
        Pause(node);
    }

    /// <summary>The link goes before the processes, because a machine without power does not close its connections.</summary>
    public void PowerOff(int node)
    {
        Hang(node);
        Isolate(node);
        Kill(node);
    }

    /// <summary>Cuts the links of exactly these nodes.</summary>
    public void Isolate(params int[] nodes) =>
        Network.Apply(nodes.Aggregate(LinkCuts.None, (cuts, node) => cuts.WithIsolated(node, Layout.Nodes, networks: 1)));

    /// <summary>Waits until the healthy nodes work, or records a stall.</summary>
    public async Task RecoverAsync()
    {
        try
        {
            await (Stall is null ? SettleAsync() : Task.CompletedTask);
        }
        catch (TimeoutException timeout)
        {
            Stall = timeout.Message;
        }
    }

    protected override async Task EndAsync()
    {
        try
        {
            await StopAsync();
        }
        finally
        {
            Names?.Dispose();
        }
    }

    protected abstract void Kill(int node);

    /// <exception cref="TimeoutException">The healthy nodes did not work within a minute.</exception>
    protected abstract Task SettleAsync();

    protected abstract Task StopAsync();

    protected string HostOf(string address) => Names is null ? address : NameServers.NameOf(address);

    /// <summary>Prepares a node's daemon as the layout demands, and returns the shell command that starts it.</summary>
    protected string Install(int node, string program)
    {
        if (Layout.WithOwnProgram && node == Layout.Nodes)
        {
            // A development build has its code in the assemblies beside it. Only synced pages can be dropped.
            string source = File.Exists($"{program}.dll") ? $"{Path.GetDirectoryName(program)}/." : program;
            SystemCommand.Run("cp", ["-RL", source, Directory.CreateDirectory(ProgramFolder).FullName]);
            SystemCommand.Run("sync", Directory.GetFiles(ProgramFolder));
            program = Path.Combine(ProgramFolder, Path.GetFileName(program));
        }

        return $"{Names?.CommandPrefix} '{program}'";
    }
}
