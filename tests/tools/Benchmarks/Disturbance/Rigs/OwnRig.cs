using Cluster.Api.Contract;
using Cluster.Benchmarks.Scale;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>Our nodes behind simulated BMCs, each with lockd and the demo's workload.</summary>
internal sealed class OwnRig(Layout layout, TimeSpan? tolerance, CancellationToken cancellation) : Rig(layout, cancellation)
{
    private const int GrownVoters = 3;

    private LocalCluster _cluster = null!;
    private ClusterDocument _seen = null!;
    private Baseline _before = null!;

    public override int Leader => (int)_seen.Nodes.Single(node => node.Leader).Id;

    public IReadOnlyList<int> NonVoters => [.. _seen.Nodes.Where(node => !node.Voting).Select(node => (int)node.Id)];

    public long? ToleranceMs => _seen.ToleranceMs;

    public override async Task StartAsync()
    {
        LocalClusterOptions options = new()
        {
            Folder = Folder,
            Network = Network,
            NodeCount = Layout.Nodes,
            FounderCount = Layout.IsGrown ? 1 : null,
            MoreConfiguration = Layout.IsGrown ? $"quorum: {{ votersWanted: {GrownVoters} }}\n" : "",
            Tolerance = tolerance,
            WithWorkload = true,
            WorkloadPauseMs = 200,
            HostOf = HostOf,
            DaemonCommand = node => Install(node.Id, ProgramPaths.Clusterd),
        };
        _cluster = await LocalCluster.StartAsync(options, Cancellation);
        if (Layout.IsGrown)
        {
            await GrowAsync();
        }

        await SettleAsync();
        await _cluster.ProbeBmcsAsync(Cancellation);
        await SettleAsync();
        _before = Now();
    }

    public override int DaemonOf(int node) => NativeMethods.ListenerOf(Node(node).ApiSocket);

    public override void Pause(int node) => Node(node).Power.Hang();

    public override void Resume(int node) => Node(node).Power.TryResume();

    public override async Task<Cost> CostAsync()
    {
        await RecoverAsync();
        Baseline before = _before;
        _before = Now();
        return new Cost(
            Healthy.Count(node => before.Nodes[node - 1] != _before.Nodes[node - 1]),
            Healthy.Sum(node => before.Workloads.LostLocks(Node(node).Name)),
            Stall);
    }

    public override async Task<TimeSpan> FailOverAsync(Action<int> fault)
    {
        NodeDefinition victim = Node(Followers[^1]);
        WorkloadWatch workloads = new(_cluster);
        DateTime failed = DateTime.UtcNow;
        fault(victim.Id);
        await UntilAsync($"the locks of {victim.Name}", () => workloads.FailedOverAt(victim.Name) is not null);
        return workloads.FailedOverAt(victim.Name)!.Value - failed;
    }

    public override async Task<string> EndureAsync(double seconds)
    {
        // Leases from before the disturbance have expired by then.
        await WaitAsync(1);
        WorkloadWatch workloads = new(_cluster);
        await WaitAsync(seconds - 1);
        return $"; {_cluster.Nodes.Count(node => workloads.IsWorking(node.Name))} of {Layout.Nodes} nodes got locks meanwhile";
    }

    protected override void Kill(int node) => Node(node).Power.Kill();

    protected override async Task SettleAsync()
    {
        await using BenchApi api = new(_cluster);
        WorkloadWatch workloads = new(_cluster);
        await UntilAsync(async () =>
        {
            foreach (NodeDefinition node in Healthy.Select(Node))
            {
                if (!workloads.IsWorking(node.Name))
                {
                    return $"grants on {node.Name}";
                }
            }

            foreach (NodeDefinition node in Healthy.Select(Node))
            {
                if (await api.TryAskAsync(node) is not { Quorum.Lease.Held: true } seen)
                {
                    return $"a lease on {node.Name}";
                }

                _seen = seen;
                if (!seen.Nodes.Any(each => each.Leader)
                    || Healthy.Any(each => seen.Nodes[each - 1] is not { State: NodeState.Up, Suspect: null }))
                {
                    return "a leader that hears all healthy nodes";
                }
            }

            return Failed is { } failed && _before.Workloads.FailedOverAt(Node(failed).Name) is null ? "the failover" : null;
        });
    }

    protected override Task StopAsync() => _cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask;

    private async Task GrowAsync()
    {
        await using BenchApi api = new(_cluster);
        Task UntilVotersAsync(int count) => UntilAsync(async () =>
            await api.TryAskAsync(Node(1)) is { Quorum.Lease.Held: true } seen
            && seen.Nodes.Count(node => node is { State: NodeState.Up, Voting: true }) == count ? null : $"{count} voters");

        await UntilVotersAsync(1);
        foreach (NodeDefinition node in _cluster.Nodes.Skip(1))
        {
            await api.AdmitAsync(node);
            node.Power.On();
        }

        await UntilVotersAsync(GrownVoters);
    }

    private NodeDefinition Node(int node) => _cluster.Nodes[node - 1];

    private Baseline Now() => new(
        new WorkloadWatch(_cluster),
        [.. _seen.Nodes.Zip(_cluster.Nodes, (seen, node) => (seen.State, seen.Incarnation, node.Power.Done.Count))]);

    private sealed record Baseline(WorkloadWatch Workloads, (NodeState State, ulong Incarnation, int PowerOrders)[] Nodes);
}
