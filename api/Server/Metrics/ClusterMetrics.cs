using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using FeatureLevels = Cluster.Membership.FeatureLevels;
using GroupWaitKinds = Cluster.Membership.GroupWaitKinds;

namespace Cluster.Api.Server.Metrics;

/// <summary>
/// What the cluster's documents say, as metrics: groups and what they wait for, votes, settings. All of one scrape is read at one moment, by <see cref="RefreshAsync"/>; what a
/// node that does not answer in time would say is missing from the scrape.
/// </summary>
internal sealed class ClusterMetrics
{
    private static readonly string[] s_causes =
    [
        "window", "quorum", "attempts", "two-node", "kubelet", "repeat", "maintenance", "busy", "no-device", "reboots",
        "no-successor",
    ];

    private static readonly KeyValuePair<NodeState, string>[] s_states =
    [
        new(NodeState.Absent, "absent"), new(NodeState.Up, "up"), new(NodeState.Down, "down"), new(NodeState.Fenced, "fenced"), new(NodeState.Left, "left"),
    ];

    private readonly ICluster _cluster;
    private volatile ClusterDocument? _document;
    private volatile IReadOnlyList<FenceOperationDocument> _ledger = [];
    private volatile IReadOnlyList<NodeForecastDocument> _forecast = [];

    public ClusterMetrics(ICluster cluster, Meter meter)
    {
        _cluster = cluster;
        StallMetrics.Observe(meter, () => _document);
        ToleranceMetrics.Observe(meter, () => _document);
        ServiceMetrics.Observe(meter, () => _document);
        meter.CreateObservableGauge(
            "cluster.attention",
            () => Of(AttentionMetrics.Items),
            null,
            "Always 1: an item of this node's status; its kind is cause, effect or planned");
        meter.CreateObservableGauge(
            "cluster.fence.automatic",
            () => Of(now => AttentionMetrics.Fences(now, _ledger, DateTime.UtcNow)),
            null,
            "Always 1: a fence that no operator asked for, for 15 minutes and while the node stays fenced");
        meter.CreateObservableGauge(
            "cluster.group.waits", () => Of(Waits), null, "1 for what a group waits for: quorum, all-nodes, fencing, ack, end-of-process, an-operator; 0 otherwise");
        meter.CreateObservableGauge("cluster.group.members", () => Of(now => now.Groups.Select(group => new Measurement<int>(group.Members.Count, Group(group)))), null, "Members of a group");
        meter.CreateObservableGauge(
            "cluster.group.unacknowledged",
            () => Of(now => now.Groups.Select(group => new Measurement<int>(Late(group), Group(group)))),
            null,
            "Members of a group that have not acknowledged its newest generation");
        meter.CreateObservableGauge(
            "cluster.group.generation", () => Of(now => now.Groups.Select(group => new Measurement<long>((long)group.Generation, Group(group)))), null, "The newest generation of a group");
        meter.CreateObservableGauge("cluster.healthy", () => Of(now => One(now.Healthy ? 1 : 0)), null, "1 while this node's status reports nothing that needs attention");
        meter.CreateObservableGauge("cluster.quorum.votes", () => Of(now => One(now.Quorum.Votes)), null, "The total of all votes");
        meter.CreateObservableGauge("cluster.quorum.votes.up", () => Of(now => One(now.Quorum.VotesUp)), null, "The votes of voters that are up and heard");
        meter.CreateObservableGauge("cluster.quorum.votes.needed", () => Of(now => One(now.Quorum.Majority)), null, "How many votes make a majority");
        meter.CreateObservableGauge(
            "cluster.quorum.missing", () => Of(now => One(now.Quorum.Missing.Count)), null, "On the leader: nodes that wait-for-all waits for since the whole cluster started");
        meter.CreateObservableGauge("cluster.settings.version", () => Of(now => One((int)now.Quorum.SettingsVersion)), null, "The version of the settings in force");
        meter.CreateObservableGauge(
            "cluster.fence.readiness",
            () => Of(now => now.Nodes.Where(node => !node.Arbiter).Select(node => new Measurement<int>((int)ByProbes(node), new KeyValuePair<string, object?>("node", node.Name)))),
            null,
            "Whether a node could be fenced, according to the members' probes: 0 unknown, 1 ready, 2 degraded, 3 not ready");
        meter.CreateObservableGauge(
            "cluster.forecast.failover",
            () => Of(_ => _forecast.SelectMany(Failovers)),
            null,
            "1 if all that a member holds would pass on after a failure: hang, cut, power-loss; else 0; absent without quorum");
        meter.CreateObservableGauge(
            "cluster.fence.operations.held",
            () => Of(now => s_causes.Select(cause => new Measurement<int>(
                now.OpenFenceOperations.Count(operation => operation.Held is { } held
                    && (held.KubeletAnswers == true ? "kubelet" : held.Kind ?? Advice.Word(held.Cause)) == cause),
                new KeyValuePair<string, object?>("cause", cause)))),
            null,
            "Fence operations that are held back, by cause: window, quorum, attempts, two-node, kubelet, "
                + "repeat, maintenance, busy, no-device, reboots, no-successor");
        meter.CreateObservableGauge("cluster.fence.open.failures", () => Of(FailedAttempts), null, "Failed attempts of a node's open fence operation; absent if it has none");
        meter.CreateObservableGauge("cluster.node.state", () => Of(States), null, "1 for the state of a node's latest incarnation: absent, up, down, fenced, left; 0 otherwise");
        meter.CreateObservableGauge("cluster.build.info", () => Of(Build), null, "Always 1: the answering node, its version, and the highest feature level that it understands");
        meter.CreateObservableGauge(
            "cluster.node.flags",
            () => Of(now => now.Nodes.SelectMany(Flags)),
            null,
            "1 when a node has the flag: voting, maintenance, draining, suspect, reboot-loop, release-pending");
    }

    /// <summary>What was read last; null when the node did not answer.</summary>
    public ClusterDocument? Document => _document;

    /// <summary>How long a scrape waits for the node.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// Reads what the instruments tell until the next call. They are asked synchronously: were they to wait for the node's loop, each scrape would hold a thread of the pool, on
    /// which the loop's answer is to be carried on. A few scrapes at once would hold all of them, and nobody would get an answer.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was signalled.</exception>
    public async Task RefreshAsync(CancellationToken cancellation)
    {
        await _cluster.RefreshHealthAsync(cancellation).ConfigureAwait(false);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(Patience);
        try
        {
            ClusterDocument view = await _cluster.ReadAsync(limit.Token).ConfigureAwait(false);
            _ledger = await _cluster.ReadOperationsAsync(AttentionMetrics.Query(view), limit.Token).ConfigureAwait(false);
            _document = view;
            _forecast = await ForecastAsync(view, limit.Token).ConfigureAwait(false);
        }
        catch (Exception) when (!cancellation.IsCancellationRequested)
        {
            // The loop does not answer, or the daemon is stopping: the health endpoints say so.
            _document = null;
        }
    }

    /// <summary>The other series must not go missing with it.</summary>
    private async Task<IReadOnlyList<NodeForecastDocument>> ForecastAsync(ClusterDocument view, CancellationToken limit)
    {
        try
        {
            var question = new ForecastQuestion { Node = LearnerScope.Of(view) is null ? null : view.AnsweredBy };
            return (await _cluster.ForecastAsync(question, limit).ConfigureAwait(false)).Nodes;
        }
        catch (OperationCanceledException)
        {
            return [];
        }
    }

    private IEnumerable<Measurement<T>> Of<T>(Func<ClusterDocument, IEnumerable<Measurement<T>>> measure)
        where T : struct => _document is { } now ? [.. measure(now)] : [];

    // A maintenance is planned work, and must not raise the alert for a broken device.
    private static FenceReadiness ByProbes(NodeDocument node) => node switch
    {
        { ReadinessCause: AttentionCauses.NoFailover } => FenceReadiness.Ready,
        { ReadinessCause: AttentionCauses.FenceDegraded, FailoverObstacle.Kind: Membership.FailoverObstacle.Maintenance } =>
            FenceReadiness.Degraded,
        _ => node.Readiness,
    };

    private static IEnumerable<Measurement<int>> Failovers(NodeForecastDocument node) =>
        from each in new[] { ("hang", node.Hang), ("cut", node.Cut), ("power-loss", node.PowerLoss) }
        select new Measurement<int>(
            each.Item2.Outcome == ForecastOutcomes.FailsOver ? 1 : 0, new("node", node.Node), new("failure", each.Item1));

    private static IEnumerable<Measurement<int>> Waits(ClusterDocument now) => now.Groups.SelectMany(group => GroupWaitKinds.Measured.Select(what => new Measurement<int>(
        group.Waits?.Any(each => each.Kind == what) == true ? 1 : 0,
        Group(group),
        new KeyValuePair<string, object?>("for", what))));

    private static IEnumerable<Measurement<int>> FailedAttempts(ClusterDocument now) => now.OpenFenceOperations.GroupBy(operation => operation.Node).Select(open => new Measurement<int>(
        open.Sum(operation => operation.Attempts.Count(attempt => attempt.State == FenceAttemptState.Failed)), new KeyValuePair<string, object?>("node", open.Key)));

    private static IEnumerable<Measurement<int>> States(ClusterDocument now) => now.Nodes.SelectMany(node => s_states.Select(state => new Measurement<int>(
        node.State == state.Key ? 1 : 0, new KeyValuePair<string, object?>("node", node.Name), new KeyValuePair<string, object?>("state", state.Value))));

    private static IEnumerable<Measurement<int>> Build(ClusterDocument now) =>
    [
        new(
            1,
            new KeyValuePair<string, object?>("node", now.AnsweredBy),
            new KeyValuePair<string, object?>("version", now.Version),
            new KeyValuePair<string, object?>("feature_level", FeatureLevels.Understood)),
    ];

    private static int Late(GroupDocument group) =>
        group.State == GroupState.Starting ? group.Members.Count(member => member.Acknowledged != group.Generation) : 0;

    private static KeyValuePair<string, object?> Group(GroupDocument group) => new("group", group.Name);

    private static IEnumerable<Measurement<int>> One(int value) => [new(value)];

    private static IEnumerable<Measurement<int>> Flags(NodeDocument node) =>
    [
        Flag(node, "voting", node.Voting),
        Flag(node, "maintenance", node.Maintenance),
        Flag(node, "draining", node.Draining),
        Flag(node, "suspect", node.Suspect is not null),
        Flag(node, "reboot-loop", node.RebootLoop),
        Flag(node, "release-pending", node.PendingRelease is not null),
    ];

    private static Measurement<int> Flag(NodeDocument node, string flag, bool set) => new(
        set ? 1 : 0, new KeyValuePair<string, object?>("node", node.Name), new KeyValuePair<string, object?>("flag", flag));
}
