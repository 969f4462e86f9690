using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Tells a daemon whose pod is away from a machine that has failed, by asking the kubelet of a silent node. An answer is no
/// evidence: it only delays. See docs/decisions/0016-a-pod-is-not-its-machine.md.
/// </summary>
internal sealed class KubeletWatch(SettingsInForce settings, ClusterState state, List<KubeletProbe> probes)
{
    /// <summary>Probes overlap, so one that is slow or lost decides nothing.</summary>
    private const int ProbesPerTimeout = 8;

    /// <summary>For so long, refused connections are taken for a restart of the kubelet.</summary>
    private static readonly TimeSpan s_maxRestart = TimeSpan.FromSeconds(60);

    /// <summary>A machine that shuts down loses its network before its power.</summary>
    private static readonly TimeSpan s_maxShutdown = TimeSpan.FromSeconds(60);

    /// <summary>A kubelet renews its Lease in Kubernetes every 10 s, and may miss one.</summary>
    private static readonly TimeSpan s_maxRenewal = TimeSpan.FromSeconds(25);

    private readonly NodeMap<Watch> _watches = new();

    /// <summary>The nodes whose Kubernetes Nodes this daemon last saw cordoned. Their labels may lag behind.</summary>
    public IReadOnlyList<NodeId> Cordoned { get; set; } = [];

    /// <summary>The nodes whose kubelets this daemon can't reach even while they are well. Their Leases answer instead.</summary>
    public IReadOnlyList<NodeId> Filtered { get; set; } = [];

    /// <summary>The silence after which the questions begin. They end within the wait that the node gets anyway.</summary>
    public TimeSpan AskAfter => settings.Timing.Lease / 2;

    /// <summary>A kubelet may be silent for as long as a daemon.</summary>
    private TimeSpan Timeout => Max(settings.Timing.Tolerance, settings.Timing.LeaseBound);

    private TimeSpan Interval => Timeout / ProbesPerTimeout;

    /// <summary>A requested fence, and a report that the machine is stopped, count more than its kubelet.</summary>
    public KubeletVerdict VerdictOn(NodeRecord node) => !Matters(node) ? KubeletVerdict.None : Find(node) switch
    {
        null => KubeletVerdict.Pending,
        { HasAnswered: true } watch => watch.Left > TimeSpan.Zero ? KubeletVerdict.Running : KubeletVerdict.Lost,
        var watch => watch.Left > TimeSpan.Zero ? KubeletVerdict.Pending : KubeletVerdict.None,
    };

    /// <summary>To be called with every tick while the node is silent. Only that time counts against its kubelet.</summary>
    /// <param name="node">The node.</param>
    /// <param name="now">The time.</param>
    /// <param name="turn">By how much the verdict must come after that of a peer which lost this node at the same moment.</param>
    public void Ask(NodeRecord node, MonotonicTime now, TimeSpan turn = default)
    {
        if (!Matters(node))
        {
            return;
        }

        if (Find(node) is not { } watch || now - watch.CountedAt > Timeout)
        {
            TimeSpan wait = Filtered.Contains(node.Id) ? Max(Timeout, s_maxRenewal) : Timeout;
            _watches[node.Id] = watch = new Watch(node.Incarnation, now, turn) { Left = wait - AskAfter + turn };
        }

        TimeSpan passed = now - watch.CountedAt;
        watch.CountedAt = now;
        watch.Left = passed <= settings.Timing.StallThreshold || watch.Left <= TimeSpan.Zero
            ? watch.Left - passed
            : Max(watch.Left, SilenceAllowance.MarginOf(settings.Timing));
        if (now >= watch.AskAgainAt)
        {
            watch.AskAgainAt = now + Interval;
            probes.Add(new KubeletProbe(node.Id, node.Kubelet, now, Timeout));
        }
    }

    /// <summary>The node's daemon is heard.</summary>
    public void Forget(NodeId node) => _watches.Remove(node);

    public bool IsAsking(NodeId node, MonotonicTime now) =>
        _watches.TryGetValue(node, out Watch? watch) && now - watch.CountedAt <= Timeout;

    /// <summary>The node's kubelet has renewed its Lease in Kubernetes during the present silence.</summary>
    public void Renewed(NodeId node)
    {
        if (_watches.TryGetValue(node, out Watch? watch))
        {
            (watch.HasAnswered, watch.Left) = (true, Max(Timeout, s_maxRenewal));
        }
    }

    public void Answered(KubeletProbe probe, bool isRefusal, MonotonicTime now)
    {
        if (!_watches.TryGetValue(probe.Node, out Watch? watch) || probe.AskedAt < watch.Since)
        {
            return;
        }

        watch.RefusedSince = isRefusal ? watch.RefusedSince ?? now : null;

        // A worker that is being removed loses its kubelet for good, as by kubeadm reset.
        bool isRetiring = Cordoned.Contains(probe.Node) || state.FindNode(probe.Node) is { IsRetiring: true };
        if (now - watch.RefusedSince > s_maxRestart && !isRetiring)
        {
            return;
        }

        // The peer's last answer may have come up to an interval later.
        TimeSpan turn = watch.Turn > TimeSpan.Zero ? watch.Turn + Interval : TimeSpan.Zero;

        // A graceful node shutdown stops the daemon's pod, and then the kubelet.
        bool mayShutDown = isRetiring || state.FindNode(probe.Node) is { IsRestarting: true };
        (watch.HasAnswered, watch.Left) = (true, (isRefusal && mayShutDown ? Max(Timeout, s_maxShutdown) : Timeout) + turn);
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.TrustOldKubeletAnswer))
        {
            watch.Left = TimeSpan.MaxValue;
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;

    private Watch? Find(NodeRecord node) =>
        _watches.TryGetValue(node.Id, out Watch? watch) && watch.Incarnation == node.Incarnation ? watch : null;

    private bool Matters(NodeRecord node)
    {
        bool matters = node is { Kubelet.Length: > 0, StopSign: null, IsReportedStopped: false }
            && state.OpenOperation(node.Id, node.Incarnation)
                is null or { IsAskedFor: false, OverriddenBy: "", Phase: FencePhase.SeekingEvidence };
        if (Mutants.IsOn(state.ToleranceMutations, ToleranceMutations.NeverAskKubelet))
        {
            matters = false;
        }

        return matters;
    }

    /// <summary>One silence of one incarnation.</summary>
    private sealed class Watch(Incarnation incarnation, MonotonicTime since, TimeSpan turn)
    {
        public Incarnation Incarnation { get; } = incarnation;

        public MonotonicTime Since { get; } = since;

        public TimeSpan Turn { get; } = turn;

        public MonotonicTime CountedAt { get; set; } = since;

        public MonotonicTime AskAgainAt { get; set; } = since;

        /// <summary>For how much longer it may go without an answer.</summary>
        public TimeSpan Left { get; set; }

        public bool HasAnswered { get; set; }

        public MonotonicTime? RefusedSince { get; set; }
    }
}
