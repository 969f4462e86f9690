using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Detection;

/// <summary>Three corosync daemons. The "leader" is the ring's representative, the lowest number.</summary>
internal sealed class CorosyncRig(string setting, string totem, CancellationToken cancellation)
    : DetectionRig("corosync", setting, cancellation)
{
    private readonly List<CorosyncNode> _nodes = [];

    /// <summary>The version that is installed; null when none is.</summary>
    public static async Task<string?> VersionAsync()
    {
        if (!Programs.Installed("corosync", "corosync-quorumtool", "unshare", "stdbuf"))
        {
            return null;
        }

        ProcessResult result = await ProcessRunner.RunAsync("corosync", ["-v"], TimeSpan.FromSeconds(10));
        return result.Output.Split('\'') is [_, { } version, ..] ? version : "of an unknown version";
    }

    public override Task StartAsync()
    {
        _nodes.AddRange(
            Enumerable.Range(1, Nodes).Select(id => new CorosyncNode(id, Path.Combine(Folder, $"c{id}"), Network, totem, Nodes)));
        _nodes.ForEach(node => node.Start());
        return SettledAsync();
    }

    public override async Task<double[]> KillAsync(bool leader)
    {
        CorosyncNode victim = leader ? _nodes[0] : _nodes[^1];
        await SettledAsync();
        await Task.Delay(Random.Shared.Next(500, 1500), Cancellation);
        long killed = Stopwatch.GetTimestamp();
        victim.Kill();
        CorosyncNode[] survivors = [.. _nodes.Where(node => node != victim)];
        await UntilAsync("every survivor to miss a node", () => survivors.All(node => node.HeardMissing(killed) is not null));
        double[] ms = [.. survivors.Select(node => Stopwatch.GetElapsedTime(killed, node.HeardMissing(killed)!.Value).TotalMilliseconds)];
        victim.Start();
        await SettledAsync();
        return ms;
    }

    public override async Task<FalseDownRow> WatchAsync(string load, TimeSpan duration)
    {
        await SettledAsync();
        long began = Stopwatch.GetTimestamp();
        await Task.Delay(duration, Cancellation);
        (int Changes, int Short)[] told = [.. _nodes.Select(node => node.Since(began))];
        Dictionary<string, double> noticed = new()
        {
            ["log lines: not scheduled for"] = _nodes.Sum(node => node.CountInLog("not scheduled for")),
            ["log lines: Process pause detected"] = _nodes.Sum(node => node.CountInLog("pause detected")),
        };
        return new FalseDownRow(System, Setting, load, duration.TotalMinutes, told.Max(each => each.Short), told.Max(each => each.Changes), noticed);
    }

    protected override Task EndAsync()
    {
        _nodes.ForEach(node => node.Dispose());
        return Task.CompletedTask;
    }

    /// <summary>Every daemon serves, has a listener, and counts all.</summary>
    private async Task SettledAsync()
    {
        foreach (CorosyncNode node in _nodes.Where(node => node.Members == 0))
        {
            await UntilAsync(async () => await node.ListenAsync(Cancellation) ? null : $"corosync on node {node.Id} to serve");
        }

        await UntilAsync("corosync to count all nodes", () => _nodes.All(node => node.Members == Nodes));
    }
}
