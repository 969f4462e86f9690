using Cluster.Consensus;
using Cluster.Membership.Protocol;
using Machine = Cluster.Membership.Tests.StallCluster.Machine;

namespace Cluster.Membership.Tests;

/// <summary>Whole nodes whose daemons run under kubelets. Times are in seconds.</summary>
internal sealed class KubeletRig
{
    private readonly Queue<(Machine Asker, KubeletProbe Probe)> _probes = new();

    public KubeletRig(double tolerance = 6, int size = 3)
    {
        Nodes = new SilenceRig(size, tolerance, configure: options => options with
        {
            Kubelet = $"192.0.2.{options.Self.Value}:10250",
            Quorum = new QuorumPolicy { TwoNode = size == 2 },
            Fencing = new FencePolicy { Levels = options.Nodes.ToDictionary(node => node.Id, IReadOnlyList<int> (_) => [1]) },
        });
        foreach (Machine machine in Nodes.Cluster.Machines)
        {
            machine.Observe = effects =>
            {
                effects.KubeletProbes.ForEach(probe => _probes.Enqueue((machine, probe)));
                effects.FenceOrders.ForEach(_ => OrderedAt.Add(Nodes.Cluster.Now));
            };
        }
    }

    public SilenceRig Nodes { get; }

    /// <summary>Decides by a probe's number whether it is answered.</summary>
    public Predicate<int> Answers { get; set; } = _ => true;

    public bool Refuses { get; set; }

    public int Asked { get; private set; }

    public List<MonotonicTime> OrderedAt { get; } = [];

    public FenceOperation Operation => Nodes.State.OpenOperations.Single();

    public void Run(double seconds)
    {
        for (int step = 0; step < seconds * 100; step++)
        {
            Nodes.Run(0.01);
            while (_probes.TryDequeue(out (Machine Asker, KubeletProbe Probe) each))
            {
                if (Answers(++Asked) && each.Asker.IsRunning)
                {
                    each.Asker.Node.KubeletAnswered(each.Probe, Refuses, Nodes.Cluster.Now);
                }
            }
        }
    }

    /// <summary>Replaces the target's labels.</summary>
    public void Label(string key)
    {
        NodeConfigure change = new() { Node = Nodes.Target.Id.Value, Who = "ann", SetLabels = true };
        change.Labels.Add(new Label { Key = key, Value = "true" });
        Nodes.Commit(new Command { NodeConfigure = change });
    }

    public void StopDaemon(double seconds)
    {
        Nodes.Target.IsRunning = false;
        Run(seconds);
        Assert.Empty(OrderedAt);
    }

    public void StopDaemonUntilHeld()
    {
        StopDaemon(299);
        Assert.True(Nodes.Record.IsSuspect);
        StopDaemon(3);
        Assert.Equal((NodeLifeState.Down, HoldCause.Kubelet), (Nodes.Record.State, Operation.Hold));
    }

    /// <summary>How long it takes until a device gets an order; at most 90 s.</summary>
    public double UntilFenced()
    {
        int steps = 0;
        for (; OrderedAt.Count == 0 && steps < 9_000; steps++)
        {
            Run(0.01);
        }

        return steps / 100.0;
    }
}
