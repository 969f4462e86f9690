using System.Diagnostics;
using Cluster.Benchmarks.Detection;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>corosync with its defaults, without fencing or locks. Its "leader" is the ring's representative.</summary>
internal sealed class RivalRig(Layout layout, CancellationToken cancellation) : Rig(layout, cancellation)
{
    private readonly List<CorosyncNode> _nodes = [];
    private long _since;

    public override int Leader => 1;

    private IEnumerable<CorosyncNode> Survivors => _nodes.Where(node => node.Id != Failed);

    /// <summary>The token timeout plus the consensus timeout, by the defaults in corosync.conf(5).</summary>
    private double VerdictSeconds => 2.2 * (3 + (0.65 * (Layout.Nodes - 2)));

    public override async Task StartAsync()
    {
        foreach (int id in Healthy)
        {
            _nodes.Add(new CorosyncNode(id, Path.Combine(Folder, $"c{id}"), Network, totem: "", Layout.Nodes)
            {
                Command = Install(id, Programs.Find("corosync")!),
                HostOf = HostOf,
            });
            _nodes[^1].Start();
        }

        await SettleAsync();
        _since = Stopwatch.GetTimestamp();
    }

    public override int DaemonOf(int node) => _nodes[node - 1].ProcessId;

    public override void Pause(int node) => NativeMethods.Freeze(DaemonOf(node));

    public override void Resume(int node) => NativeMethods.Thaw(DaemonOf(node));

    public override async Task<Cost> CostAsync()
    {
        // It reports the old membership until it has agreed on the next.
        await WaitAsync(VerdictSeconds);
        await RecoverAsync();
        int lost = Math.Max(0, Healthy.Count() - Survivors.Min(node => node.SmallestQuorum(_since)));
        _since = Stopwatch.GetTimestamp();
        return new Cost(lost, 0, Stall);
    }

    public override async Task<TimeSpan> FailOverAsync(Action<int> fault)
    {
        long failed = Stopwatch.GetTimestamp();
        long? Noticed() => Survivors.Min(node => node.HeardMissing(failed));
        fault(Followers[^1]);
        await UntilAsync("a membership without the failed node", () => Noticed() is not null);
        return Stopwatch.GetElapsedTime(failed, Noticed()!.Value);
    }

    protected override void Kill(int node) => _nodes[node - 1].Kill();

    protected override Task SettleAsync() => UntilAsync(async () =>
    {
        await Task.WhenAll(Survivors.Where(node => !node.IsListening).Select(node => node.ListenAsync(Cancellation)));
        return Survivors.All(node => node.IsListening && node.Members == Healthy.Count()) ? null : "a ring of all healthy nodes";
    });

    protected override Task StopAsync()
    {
        _nodes.ForEach(node => node.Dispose());
        return Task.CompletedTask;
    }
}
