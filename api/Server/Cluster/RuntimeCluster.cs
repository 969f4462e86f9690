using System.Runtime.CompilerServices;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Locks;
using Cluster.Api.Server.Settings;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Runtime.Inspection;
using Cluster.Transport.Security;
using NodeGuard = Cluster.Api.Server.Fencing.NodeGuard;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>
/// The running node as the REST API sees it. Reads run on the node's loop, so they copy and no more. With <paramref name="tried"/> they show that state in the place of the
/// node's own: what would be if something had been done.
/// </summary>
internal sealed partial class RuntimeCluster(
    NodeRuntime runtime,
    string name,
    NodeId self,
    ClusterProjection projection,
    FenceEngine fencing,
    FencePolicy policy,
    NodeGuard? guard = null,
    ClusterState? tried = null,
    OwnReadiness? readiness = null) : ICluster
{
    /// <summary>A loop that does not answer within this is stuck.</summary>
    private static readonly TimeSpan ReadDeadline = TimeSpan.FromSeconds(2);

    private readonly OwnReadiness _readiness = readiness ?? new OwnReadiness(runtime, self, fencing);
    private OrphanWatch? _orphans;
    private PeerFindings? _findings;

    public OrphanWatch Orphans => LazyInitializer.EnsureInitialized(ref _orphans, () => new OrphanWatch(
        this, (node, cancellation) => runtime.AskDaemonAsync(new NodeId(node), OrphanWatch.Topic, "all", cancellation)));

    /// <summary>What the last survey of Kubernetes has found.</summary>
    public IReadOnlyList<AttentionDocument> Kubernetes { get; set; } = [];

    /// <summary>Null for none.</summary>
    public OptionalParts? Parts { get; init; }

    /// <inheritdoc/>
    public string Name => name;

    /// <inheritdoc/>
    public IReadOnlyList<LinkDocument> Links => [.. runtime.Peers.Select(LinkProjection.Of)];

    /// <inheritdoc/>
    public Freshness Freshness
    {
        get
        {
            NodeRuntimeStatus status = runtime.Status;
            return new Freshness(
                status.AppliedIndex.Value,
                status.LeaderSeenAt == MonotonicTime.DistantPast ? null : BootTime.Now - status.LeaderSeenAt,
                runtime.IsQuorate);
        }
    }

    /// <inheritdoc/>
    public Task RefreshHealthAsync(CancellationToken cancellation) => Task.WhenAll(
        RefreshOwnReadinessAsync(cancellation),
        LazyInitializer.EnsureInitialized(ref _findings, WatchPeers).RefreshAsync(cancellation),
        Orphans.RefreshAsync(cancellation));

    /// <inheritdoc/>
    public async Task<bool> AnswersAsync(uint node, TimeSpan timeout)
    {
        using var limit = new CancellationTokenSource(timeout);
        try
        {
            await runtime.AskDaemonAsync(new NodeId(node), PeerFindings.Topic, "all", limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is InspectionException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>The answer to another daemon's <see cref="PeerFindings"/>.</summary>
    public async Task<string> AnswerFindingsAsync(CancellationToken cancellation)
    {
        Dictionary<uint, string> names = await runtime.ReadAsync(
            (node, _) => node.State.Nodes.ToDictionary(each => each.Id.Value, each => each.Name),
            cancellation).ConfigureAwait(false);
        IReadOnlyList<AttentionDocument> found =
            [.. PathAdvice.Own(Named(self.Value), runtime.Condition, Named), .. Parts?.Items ?? []];
        return JsonSerializer.Serialize(found, ApiJson.Default.IReadOnlyListAttentionDocument);

        string Named(uint id) => names.GetValueOrDefault(id, $"node {id}");
    }

    // In a large cluster the questions would grow with its square, so each node reports only its own findings.
    private PeerFindings WatchPeers() => new(
        () => runtime.ReadAsync(
            (node, _) => node.State.Nodes
                .Where(each => each.Id != self && node.State.Nodes.Count <= Planning.LargeCluster.MaxSmall)
                .Where(each => each is { IsHeard: true, FeatureLevel: >= FeatureLevels.TestedPaths })
                .Select(each => each.Id.Value).ToArray(),
            CancellationToken.None),
        (node, cancellation) => runtime.AskDaemonAsync(new NodeId(node), PeerFindings.Topic, "all", cancellation));

    /// <inheritdoc/>
    public Task<OwnStatus> ReadOwnStatusAsync(CancellationToken cancellation) => OnLoopAsync(projection.Own, cancellation);

    /// <inheritdoc/>
    public async Task<FenceReadinessDocument?> RefreshOwnReadinessAsync(CancellationToken cancellation)
    {
        await _readiness.RefreshAsync().WaitAsync(cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return _readiness.Latest;
    }

    /// <inheritdoc/>
    public async Task<ClusterDocument> ReadAsync(CancellationToken cancellation)
    {
        var (complete, timing, votes, flapping, quorum) = await OnLoopAsync(
            (node, state, now) => (
                projection.Copy(node, state, now),
                node.Settings.Timing,
                state.Voters.ToDictionary(voter => voter.Value, state.VotesOf),
                node.FlappingLinks(now),
                node.IsQuorate(now) ? null : QuorumFacts.Of(node, runtime.FullDataPath, now)),
            cancellation).ConfigureAwait(false);

        // For readers that must not wait: their next read has the answer.
        _ = _readiness.RefreshAsync();
        return Advisor.Judge(complete(), new LocalFacts
        {
            Now = DateTime.UtcNow,
            Timing = timing,
            SinceQuorum = Freshness.SinceLeader,
            Peers = runtime.Peers.ToDictionary(peer => peer.Node.Value),
            Votes = votes,
            Quorum = quorum,
            OwnReadiness = _readiness.Latest,
            Orphans = _orphans?.Found ?? [],
            PeerFindings = _findings?.Found ?? [],
            FlappingLinks = flapping,
            Kubernetes = Kubernetes,
            FailedParts = Parts?.Items ?? [],
            Condition = runtime.Condition,
            Watchdog = guard?.Document(),
            Exposure = guard?.Exposure ?? default,
            WatchdogShortfall = guard?.Shortfall,
        });
    }

    /// <inheritdoc/>
    public async Task<(string Node, MachineReadings Readings, MembershipTiming Timing)> ReadMachineAsync(
        CancellationToken cancellation)
    {
        (string own, MembershipTiming timing, IReadOnlyList<NodeId> voters) = await OnLoopAsync(
            (node, state, _) => (state.FindNode(self)?.Name ?? self.ToString(), node.Settings.Timing, state.Voters),
            cancellation).ConfigureAwait(false);
        MachineReadings readings = runtime.ReadMachine() with
        {
            UncachedDevices = DeviceHosts.Uncached(fencing),
            DistantVoters = Planning.NetworkWarnings.Distant(runtime.Peers.Where(peer => voters.Contains(peer.Node)), timing),
        };
        return (own, readings, timing);
    }

    /// <inheritdoc/>
    public Task<IReadOnlyList<FenceOperationDocument>> ReadOperationsAsync(OperationQuery query, CancellationToken cancellation) =>
        OnLoopAsync<IReadOnlyList<FenceOperationDocument>>(
            (node, state, _) =>
            {
                IEnumerable<FenceOperation> all = query.OpenOnly ? state.UnfinishedOperations : state.Operations;
                return
                [
                    .. (query.NewestFirst ? all.Reverse() : all)
                        .Where(operation => query.Takes(operation.Id.Value, operation.NodeName, operation.Phase != FencePhase.Closed))
                        .Take(query.Limit)
                        .Select(operation => OperationProjection.Of(operation, state)),
                ];
            },
            cancellation);

    /// <inheritdoc/>
    public Task<UnrecordedFenceDocument?> ReadUnrecordedFenceAsync(CancellationToken cancellation) =>
        OnLoopAsync((node, state, _) => OperationProjection.Of(node.UnrecordedAttempts, state), cancellation);

    /// <inheritdoc/>
    public Task<FenceOperationDocument?> ReadOperationAsync(ulong id, CancellationToken cancellation) => OnLoopAsync(
        (node, state, _) => state.FindOperation(new OperationId(id)) is { } operation ? OperationProjection.Of(operation, state) : null,
        cancellation);

    /// <inheritdoc/>
    public Task<EventSlice> ReadEventsAsync(EventPosition after, int limit, CancellationToken cancellation) => OnLoopAsync(
        (node, state, _) =>
        {
            EventLog events = state.Events;
            int first = events.OffsetAfter(after);
            var found = new ClusterEvent[Math.Clamp(events.Count - first, 0, limit)];
            for (int at = 0; at < found.Length; at++)
            {
                found[at] = events[first + at];
            }

            return new EventSlice(found, events.DroppedThrough, events.Last);
        },
        cancellation);

    /// <inheritdoc/>
    public async IAsyncEnumerable<ClusterEvent> WatchAsync(
        EventPosition after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        await using ConfiguredCancelableAsyncEnumerable<ClusterEvent>.Enumerator events =
            runtime.WatchAsync(after, cancellation).ConfigureAwait(false).GetAsyncEnumerator();
        while (true)
        {
            try
            {
                if (!await events.MoveNextAsync())
                {
                    yield break;
                }
            }
            catch (EventsTrimmedException)
            {
                throw new EventsGoneException();
            }

            yield return events.Current;
        }
    }

    /// <inheritdoc/>
    public Task<StateCopy> CopyStateAsync(CancellationToken cancellation) => OnLoopAsync(
        (_, state, _) => new StateCopy(state.FindNode(self)?.Name ?? self.ToString(), state.AppliedIndex.Value, state.Save()), cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<KnownToken>> ReadTokensAsync(CancellationToken cancellation) =>
        OnLoopAsync<IReadOnlyList<KnownToken>>((node, state, _) => [.. state.Tokens.Select(KnownToken.Of)], cancellation);

    /// <inheritdoc/>
    public bool IsRevoked(CertificateIdentity? certificate) => runtime.Revoked.Covers(certificate);

    /// <inheritdoc/>
    public Task<IReadOnlyList<Revocation>> ReadRevocationsAsync(CancellationToken cancellation) =>
        OnLoopAsync((_, state, _) => state.Revocations, cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<JoinPeer>> ReadFoundersAsync(CancellationToken cancellation) => OnLoopAsync<IReadOnlyList<JoinPeer>>(
        (node, state, _) =>
        [
            .. node.Founders.Select(founder => new JoinPeer(
                founder.Id.Value,
                founder.Name,
                state.FindNode(founder.Id) is { Addresses.Count: > 0 } record ? record.Addresses : founder.Addresses)),
        ],
        cancellation);

    /// <inheritdoc/>
    public Task<(SettingsView Settings, NodeNumbers Nodes)> ReadSettingsAsync(CancellationToken cancellation) => OnLoopAsync(
        (node, state, _) => (SettingsView.Of(node, state), new NodeNumbers([.. state.Nodes.Select(record => (record.Id, record.Name))])), cancellation);

    /// <inheritdoc/>
    public Task<IReadOnlyList<SettingsView>> ReadSettingsHistoryAsync(CancellationToken cancellation) => OnLoopAsync<IReadOnlyList<SettingsView>>(
        (node, state, _) =>
        {
            var found = new List<SettingsView>();
            EventLog events = state.Events;
            for (int at = 0; at < events.Count; at++)
            {
                if (events[at].SettingsChanged is { } change)
                {
                    found.Add(new SettingsView(change.Version, ClusterSettings.From(change.Settings), change.Settings, change.Who, events[at].AtUnixMs));
                }
            }

            return found;
        },
        cancellation);

    /// <inheritdoc/>
    public Task<FencingView> ReadFencingAsync(CancellationToken cancellation) => OnLoopAsync((node, state, _) => fencing.Read(node, state, self), cancellation);

    /// <inheritdoc/>
    public async Task<ServiceList> ReadServicesAsync(CancellationToken cancellation) =>
        (await OnLoopAsync((node, state, _) => projection.Services(node, state), cancellation).ConfigureAwait(false)).Value;

    /// <inheritdoc/>
    public Task<DrillsView> ReadDrillsAsync(CancellationToken cancellation) => OnLoopAsync((_, state, _) => DrillsView.Of(state), cancellation);

    /// <inheritdoc/>
    public Task<ulong> ReadAppliedAsync(CancellationToken cancellation) => Task.FromResult((tried?.AppliedIndex ?? runtime.Status.AppliedIndex).Value);

    /// <inheritdoc/>
    public async Task<FencePlanDocument?> PlanFenceAsync(string node, Protocol.FenceKind kind, CancellationToken cancellation)
    {
        await RefreshOwnReadinessAsync(cancellation).ConfigureAwait(false);
        NodeDocument? judged = (await ReadAsync(cancellation).ConfigureAwait(false)).Nodes.FirstOrDefault(each => each.Name == node);
        FencePlanDocument? plan = await OnLoopAsync(
            (own, state, now) => FencingProjection.Plan(state, FactsOf(own, now), node, kind),
            cancellation).ConfigureAwait(false);
        if (plan is null || judged is null)
        {
            return plan;
        }

        Protocol.Command order = new() { FenceOpen = new() { Node = judged.Id, Kind = kind } };
        string? warning = await Http.WriteWarnings.OfAsync(order, this, cancellation).ConfigureAwait(false);
        return plan with
        {
            Readiness = judged.Readiness,
            Because = judged.ReadinessBecause,
            Obstacles = warning is null ? plan.Obstacles : [.. plan.Obstacles, warning],
        };
    }

    /// <inheritdoc/>
    public async Task<ForecastDocument> ForecastAsync(ForecastQuestion question, CancellationToken cancellation) =>
        (await OnLoopAsync(
            (node, state, now) => ForecastProjection.Copy(state, projection.Services(node, state), FactsOf(node, now), question),
            cancellation).ConfigureAwait(false))();

    private ForecastFacts FactsOf(ClusterNode node, MonotonicTime now) => ForecastFacts.Of(node, self, policy, now) with
    {
        FileDevices = target =>
        [
            .. from level in fencing.FileDevices.Levels(target)
               from device in fencing.FileDevices.For(target, level)
               select new FileDevice(level, device.Name, device.Agent),
        ],
    };

    /// <inheritdoc/>
    public async Task<string> InspectAsync(uint node, ulong member, string question, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ReadDeadline);
        try
        {
            return await runtime.InspectAsync(new NodeId(node), new MemberId(member), question, limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new InspectionException($"no answer within {ReadDeadline.TotalSeconds} s; it may be stopped, or its release does not support inspection");
        }
    }

    /// <inheritdoc/>
    public Task<Command> MakeAssembleAsync(string who, CancellationToken cancellation) =>
        OnLoopAsync((node, state, _) => node.AssembleByOperator(who), cancellation);

    /// <inheritdoc/>
    public Task<bool> CanSpareAsync(uint node, CancellationToken cancellation) =>
        OnLoopAsync((_, state, _) => state.FindNode(new NodeId(node)) is not { } record || !state.WouldLeaveNoQuorum(record), cancellation);

    /// <inheritdoc/>
    public Task<ulong> ReadOwnLifeAsync(CancellationToken cancellation) => OnLoopAsync((node, _, _) => node.Incarnation.Value, cancellation);

    /// <inheritdoc/>
    public Task<string?> ConfirmPeerAsync(NodeDocument node, ulong incarnation, string who, string note, bool isDry, CancellationToken cancellation) => OnLoopAsync(
        (core, _, now) => core.ConfirmPeer(new NodeId(node.Id), new Incarnation(incarnation), who, note, now, isDry), cancellation);

    /// <inheritdoc/>
    public async Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation)
    {
        if (tried is not null)
        {
            throw new InvalidOperationException("a command was submitted during a dry run; nothing was done");
        }

        try
        {
            return await runtime.SubmitAsync(command, cancellation).ConfigureAwait(false);
        }
        catch (RuntimeStoppedException)
        {
            throw Problems.Stopping();
        }
    }

    /// <inheritdoc/>
    public async Task CatchUpAsync(CancellationToken cancellation)
    {
        try
        {
            await runtime.CatchUpAsync(cancellation).ConfigureAwait(false);
        }
        catch (RuntimeStoppedException)
        {
            throw Problems.Stopping();
        }
    }

    /// <inheritdoc/>
    public async Task<(CommandOutcome Outcome, ICluster After)> TryAsync(Command command, CancellationToken cancellation)
    {
        // Only the copying holds up the loop; what is made of it and tried on it does not.
        ClusterState copy = (await OnLoopAsync((_, state, _) => state.TakeImage(), cancellation).ConfigureAwait(false)).ToState();
        CommandOutcome outcome = copy.Try(command, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds());
        return (outcome, new RuntimeCluster(runtime, name, self, projection, fencing, policy, guard, copy, _readiness));
    }

    private async Task<T> OnLoopAsync<T>(Func<ClusterNode, ClusterState, MonotonicTime, T> read, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(ReadDeadline);
        try
        {
            return await runtime.ReadAsync((node, now) => read(node, tried ?? node.State, now), limit.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new TimeoutException($"the node's loop did not answer within {ReadDeadline.TotalSeconds} s");
        }
        catch (RuntimeStoppedException)
        {
            throw Problems.Stopping();
        }
    }
}
