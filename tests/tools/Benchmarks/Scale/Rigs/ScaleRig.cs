using System.Diagnostics;
using Cluster.Tests.Support.Network;

namespace Cluster.Benchmarks.Scale.Rigs;

/// <summary>One system's daemons, each in a network namespace of its own. Nodes are numbered from 1.</summary>
internal abstract class ScaleRig(int size) : IAsyncDisposable
{
    /// <summary>The nodes and their BMCs share one /24 network.</summary>
    public const int MaxSize = 150;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(2);

    /// <summary>The nodes that the benchmark has not failed.</summary>
    public IReadOnlyList<int> Living { get; private set; } = [.. Enumerable.Range(1, size)];

    protected NamespaceNetwork Network { get; } = NamespaceNetwork.Create(size);

    /// <returns>False when the condition did not hold within two minutes.</returns>
    public static async Task<bool> WaitAsync(Func<Task<bool>> holds, int everyMs = 100)
    {
        for (long began = Stopwatch.GetTimestamp(); Stopwatch.GetElapsedTime(began) < s_limit; await Task.Delay(everyMs))
        {
            if (await holds())
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns when all daemons are members.</summary>
    /// <exception cref="TimeoutException">They did not form a cluster.</exception>
    public async Task StartAsync()
    {
        foreach (int node in Living)
        {
            // IPv6's router solicitations would count as the daemon's packets.
            Network.Node(node).Ip("addr flush dev c0 scope link", "addr flush dev management scope link");
        }

        if (!await FormAsync())
        {
            throw new TimeoutException($"{Network.Nodes} daemons formed no cluster within {s_limit.TotalMinutes} min");
        }
    }

    /// <summary>Stops nodes and pulls their cables, so that not even their kernels answer.</summary>
    /// <returns>The time until each survivor reported each of them; a report that never came is not counted.</returns>
    public async Task<Spread> FailAsync(params int[] victims)
    {
        Living = [.. Living.Except(victims)];
        long began = Stopwatch.GetTimestamp();
        Network.Cut(cuts => victims.Aggregate(cuts, (all, victim) => all.WithPulled(victim, 0)));
        await Task.WhenAll(victims.Select(StopAsync));
        IEnumerable<long?> Reports() => Living.SelectMany(node => victims.Select(victim => ReportedAt(node, victim, began)));
        await WaitAsync(() => Task.FromResult(Reports().All(at => at is not null)));
        return Spread.Of([.. Reports().OfType<long>().Select(at => Stopwatch.GetElapsedTime(began, at).TotalMilliseconds)]);
    }

    /// <summary>A living node that has no special role.</summary>
    public virtual Task<int> ChooseVictimAsync() => Task.FromResult(Living[^1]);

    /// <summary>The process of a node's daemon; null when none runs.</summary>
    public abstract int? ProcessOf(int node);

    /// <summary>The index of the last committed log entry; null for a system without a log, or without an answer.</summary>
    public virtual Task<long?> CommitIndexAsync() => Task.FromResult<long?>(null);

    public virtual ValueTask DisposeAsync()
    {
        Network.Dispose();
        return ValueTask.CompletedTask;
    }

    protected abstract Task<bool> FormAsync();

    protected abstract Task StopAsync(int node);

    /// <summary>The <see cref="Stopwatch"/> time at which a node first reported another as failed, after a moment.</summary>
    protected abstract long? ReportedAt(int node, int victim, long after);
}
