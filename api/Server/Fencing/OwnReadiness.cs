using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Consensus;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Runtime;
using Cluster.Runtime.Inspection;

namespace Cluster.Api.Server.Fencing;

/// <summary>
/// Asks peers whether the devices in their files could fence this node, and answers their questions. A small cluster
/// does not replicate such probes, and no daemon probes the paths to itself. A node asks a few peers, and only
/// while its status is being read.
/// </summary>
internal sealed class OwnReadiness
{
    private const string Topic = "readiness";
    private const int MaxAsked = 3;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_maxAge = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly NodeRuntime _runtime;
    private readonly NodeId _self;
    private Task _round = Task.CompletedTask;
    private long _endedAt;
    private volatile FenceReadinessDocument? _latest;

    public OwnReadiness(NodeRuntime runtime, NodeId self, FenceEngine engine)
    {
        (_runtime, _self) = (runtime, self);
        runtime.AnswerDaemons(Topic, (target, _) => Task.FromResult(
            JsonSerializer.Serialize(new FenceReadinessList([Answer(engine, target)]), ApiJson.Default.FenceReadinessList)));
    }

    /// <summary>What the peers last answered; null if none did, or none had to be asked.</summary>
    public FenceReadinessDocument? Latest => _latest;

    /// <summary>Asks again if that is due. The task ends once <see cref="Latest"/> is recent, so a poller never waits.</summary>
    public Task RefreshAsync()
    {
        lock (_gate)
        {
            TimeSpan age = Stopwatch.GetElapsedTime(Volatile.Read(ref _endedAt));
            if (_round.IsCompleted && age >= s_pause)
            {
                _round = Task.Run(AskAllAsync);
            }

            return age >= s_maxAge ? _round : Task.CompletedTask;
        }
    }

    /// <summary>Judges the peers' answers. A peer whose file has no device for the node answers without levels.</summary>
    public static FenceReadinessDocument? Combine(IReadOnlyList<FenceReadinessDocument> answers)
    {
        FenceReadinessDocument[] able = [.. answers.Where(answer => answer.Levels is { Count: > 0 })];
        FenceReadinessDocument[] probed = [.. able.Where(answer => answer.Readiness != FenceReadiness.Unknown)];
        if (probed.Length == 0)
        {
            return able.Concat(answers).FirstOrDefault();
        }

        FenceReadiness readiness =
            probed.Count(answer => answer.Readiness == FenceReadiness.Ready) >= Math.Min(2, probed.Length) ? FenceReadiness.Ready
            : probed.All(answer => answer.Readiness == FenceReadiness.NotReady) ? FenceReadiness.NotReady
            : FenceReadiness.Degraded;
        string because = string.Join("; ", probed.Select(answer => answer.Because).OfType<string>().Distinct());
        return probed[0] with
        {
            Readiness = readiness,
            Because = readiness == FenceReadiness.Ready ? null : because,
            Paths = [.. probed.SelectMany(answer => answer.Paths).DistinctBy(path => (path.Device, path.From))],
        };
    }

    private static FenceReadinessDocument Answer(FenceEngine engine, string target)
    {
        FenceLevelProofDocument[] levels =
        [
            .. engine.FileDevices.Levels(target).Select(level => new FenceLevelProofDocument(
                level, [.. engine.FileDevices.For(target, level).Select(device => device.Name)], null)),
        ];
        FencePathDocument[] paths = DeviceDocuments.FilePaths(engine, target, engine.Self);
        TargetReadiness found = FileReadiness.Of(engine, target, engine.Self) ?? ClusterProjection.NotProbed;
        return new(target, FencingProjection.Of(found.Readiness), DocumentMap.Optional(found.Because), paths) { Levels = levels };
    }

    private async Task AskAllAsync()
    {
        using var limit = new CancellationTokenSource(s_timeout);
        try
        {
            (string name, NodeId[] peers) = await _runtime.ReadAsync(Choose, limit.Token).ConfigureAwait(false);
            IReadOnlyList<FenceReadinessDocument>[] answers =
                await Task.WhenAll(peers.Select(peer => AskAsync(peer, name, limit.Token))).ConfigureAwait(false);
            _latest = Combine([.. answers.SelectMany(answer => answer)]);
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            _latest = null;
        }

        Volatile.Write(ref _endedAt, Stopwatch.GetTimestamp());
    }

    /// <summary>Voters come first, because every node is connected to them anyway.</summary>
    private (string Name, NodeId[] Peers) Choose(ClusterNode node, MonotonicTime now)
    {
        ClusterState state = node.State;
        if (!node.IsQuorate(now) || state.FindNode(_self) is not { IsArbiter: false } own || state.Topology.Names(own))
        {
            return ("", []);
        }

        IEnumerable<NodeRecord> peers = state.Nodes
            .Where(peer => peer != own && peer is { IsHeard: true })
            .Where(peer => peer.FeatureLevel >= FeatureLevels.Tolerance)
            .OrderByDescending(peer => state.Configuration.IsVoter(peer.Id));
        return (own.Name, [.. peers.Take(MaxAsked).Select(peer => peer.Id)]);
    }

    private async Task<IReadOnlyList<FenceReadinessDocument>> AskAsync(NodeId peer, string name, CancellationToken cancellation)
    {
        try
        {
            string answer = await _runtime.AskDaemonAsync(peer, Topic, name, cancellation).ConfigureAwait(false);
            return JsonSerializer.Deserialize(answer, ApiJson.Default.FenceReadinessList)?.Nodes ?? [];
        }
        catch (Exception error) when (error is InspectionException or OperationCanceledException or JsonException)
        {
            return [];
        }
    }
}
