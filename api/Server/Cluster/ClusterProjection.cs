using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Settings;
using Cluster.Api.Supervision;
using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>A node's view of the cluster as one document. Runs on the node's loop: it only copies, and <see cref="Advisor"/> judges the result.</summary>
/// <param name="cluster">The cluster's id.</param>
/// <param name="self">The node that answers.</param>
/// <param name="policy">Knows which fencing levels each node has.</param>
internal sealed class ClusterProjection(string cluster, NodeId self, FencePolicy policy)
{
    /// <summary>The version of this program.</summary>
    public static readonly string Version =
        typeof(ClusterProjection).Assembly.GetName().Version?.ToString(3) ?? "0.0.0";

    /// <summary>The readiness of a node whose devices are in this daemon's file, while it has probed none of them.</summary>
    public static readonly TargetReadiness NotProbed = new(Readiness.Unknown, "");

    private (ulong Index, Lazy<ServiceList> List)? _services;

    /// <summary>By node name, the readiness that this daemon's own devices give; null where they give none.</summary>
    public Func<string, TargetReadiness?> FileReadiness { get; init; } = _ => null;

    /// <param name="node">The node.</param>
    /// <param name="state">The state that is shown: the node's, or one in which something was tried.</param>
    /// <param name="now">The time.</param>
    /// <returns>What completes the document. It does not touch the state, and is called off the loop.</returns>
    public Func<ClusterDocument> Copy(ClusterNode node, ClusterState state, MonotonicTime now)
    {
        QuorumDocument quorum = Quorum(node, state, now);
        ILookup<NodeId, FenceOperation> releases = state.Releases.ToLookup(operation => operation.Node);
        var forecast = new FailoverForecast(state, node.Settings);
        (NodeDocument Node, bool IsOfFile)[] nodes =
        [
            .. state.Nodes.Select(record => (
                Node(record, quorum.Leader, state, Suspicion(record, node, now), releases[record.Id].LastOrDefault(), forecast),
                !record.IsArbiter && !state.Topology.Names(record))),
        ];
        FenceOperationDocument[] open = [.. state.UnfinishedOperations.Select(each => OperationProjection.Of(each, state))];
        GroupDocument[] groups =
        [
            .. from record in state.Groups
               let stall = state.StallOf(record)
               let endsAfter = stall is null ? null : Runtime.HangDeadline.Of(record, stall.Member, node.Settings.Groups)
               select StallProjection.With(Group(record, node, now), stall, endsAfter),
        ];
        Lazy<ServiceList>? services = state.Services.Count == 0 ? null : Services(node, state);
        var copy = new ClusterDocument
        {
            Cluster = cluster,
            AnsweredBy = state.FindNode(self)?.Name ?? self.ToString(),
            Version = Version,
            FeatureLevel = state.FeatureLevel,
            Engine = EngineKinds.Of(node.Engine),
            ToleranceMs = (long)node.Settings.Timing.Tolerance.TotalMilliseconds,
            Healthy = false,
            Epoch = state.Epoch.Value,
            Position = state.Events.Last.ToString(),
            Quorum = quorum,
            Nodes = [],
            OpenFenceOperations = open,
            Groups = groups,
            Cuts = StallProjection.CutsOf(state.Cuts, id => NameOf(state, id)),
            Attention = [],
        };
        return () => copy with
        {
            Nodes = [.. nodes.Select(each => each.IsOfFile ? WithFileReadiness(each.Node) : each.Node)],
            Services = services?.Value.Services,
        };
    }

    /// <summary>The same list until an entry is applied, because each node's supervisor asks every second.</summary>
    public Lazy<ServiceList> Services(ClusterNode node, ClusterState state)
    {
        if (state != node.State)
        {
            return ServiceProjection.Copy(state, NameOf(state, self));
        }

        if (_services?.Index != state.AppliedIndex.Value)
        {
            _services = (state.AppliedIndex.Value, ServiceProjection.Copy(state, NameOf(state, self)));
        }

        return _services.Value.List;
    }

    public OwnStatus Own(ClusterNode node, ClusterState state, MonotonicTime now) => new(
        NameOf(state, self),
        state.FindNode(self) is { } own ? DocumentMap.Of(own.State) : null,
        node.Log.Status.Leader is { IsNone: false } leader ? NameOf(state, leader) : null,
        node.LeaseDeadline > now);

    private static QuorumDocument Quorum(ClusterNode node, ClusterState state, MonotonicTime now)
    {
        ReplicatedLogStatus log = node.Log.Status;
        double remainingMs = Math.Max(0, (node.LeaseDeadline - now).TotalMilliseconds);
        return new QuorumDocument
        {
            Quorate = node.IsQuorate(now),
            Leader = log.Leader.IsNone ? null : state.FindNode(log.Leader)?.Name ?? log.Leader.ToString(),
            Term = log.Term.Value,
            Role = DocumentMap.Of(log.Role),
            Votes = state.VotesTotal,
            Majority = state.VotesNeeded,
            Voters = [.. state.Voters.Select(voter => NameOf(state, voter))],
            VotersUp = 0,
            Outgoing = [.. state.Configuration.OutgoingVoters.Select(voter => NameOf(state, voter))],
            Learners = [.. state.Configuration.Learners.Select(learner => NameOf(state, learner))],
            Missing = node.MissingNodes,
            LeftToOperator = node.NodesLeftToAnOperator,
            VotersHeldUp = DocumentMap.Optional(node.VotersHeldUp),
            WaitsToTakePart = DocumentMap.Optional(node.WaitsToTakePart),
            VotersWithoutLog = node.VotersWithoutLog,
            Stall = StallProjection.Of(node.Stall, id => NameOf(state, id)),
            Policy = SettingsMap.Values(node.Settings.Quorum, new NodeNumbers([.. state.Nodes.Select(record => (record.Id, record.Name))])),
            SettingsVersion = state.Settings.Version,
            Lease = new LeaseDocument(node.LeaseDeadline > now, (long)remainingMs),
            CommitIndex = log.CommitIndex.Value,
            AppliedIndex = state.AppliedIndex.Value,
        };
    }

    private static string NameOf(ClusterState state, NodeId id) => state.FindNode(id)?.Name ?? id.ToString();

    private NodeDocument Node(
        NodeRecord record,
        string? leader,
        ClusterState state,
        SuspicionDocument? suspicion,
        FenceOperation? release,
        FailoverForecast forecast) => new()
    {
        Id = record.Id.Value,
        Name = record.Name,
        Url = $"/v1/nodes/{record.Name}",
        State = DocumentMap.Of(record.State),
        Suspect = suspicion,
        RebootLoop = record is { IsInRebootLoop: true, State: not NodeLifeState.Left },
        LeftOff = record.IsLeftOff,
        HasWorkload = record.HasWorkload,
        PendingRelease = ReleaseProjection.PendingOf(record, release),
        NearMisses = record.NearMisses.Count == 0 ? null : [.. record.NearMisses.Select(DocumentMap.Of)],
        Incarnation = record.Incarnation.Value,
        Voting = state.Configuration.IsVoter(record.Id),
        Votes = record.Votes,
        Arbiter = record.IsArbiter,
        Founder = record.IsFounder,
        Addresses = [.. record.Addresses],
        Maintenance = record.IsMaintained,
        MaintenancePending = record is { IsMaintenancePending: true, State: NodeLifeState.Up } ? true : null,
        Draining = record.IsDraining,
        Stranded = record is { IsStranded: true, State: NodeLifeState.Down } ? true : null,
        Labels = record.Labels.ToDictionary(),
        Version = NodeTag.Of(record.Version),
        FeatureLevel = record.FeatureLevel,
        Leader = record.Name == leader,
        Evidence = DocumentMap.Of(record.Evidence),
        FenceLevels = state.Topology.Names(record) ? [.. state.Topology.LevelsOf(record).Select(level => level.Number)] : policy.Levels.GetValueOrDefault(record.Id) ?? [],
        Readiness = FencingProjection.Of(state.ReadinessOf(record.Id).Readiness),
        ReadinessBecause = DocumentMap.Optional(state.ReadinessOf(record.Id).Because),
        FailoverObstacle = forecast.ObstacleOf(record) is var (kind, reason, remedy) ? new(kind, reason, remedy) : null,
        AwaitsUnfencing = record.AwaitsUnfencing,
        RestartGraceMs = record.IsRestarting ? (long)record.RestartGrace.TotalMilliseconds : null,
        SelfFencingMs = record.SelfFencing > TimeSpan.Zero && ExposedGuard.Read(record.SelfFencing) == WatchdogExposure.None
            ? (long)record.SelfFencing.TotalMilliseconds
            : null,
        ApiUrl = DocumentMap.Optional(record.ApiUrl),
        DownReason = DocumentMap.Optional(record.DownReason),
        ConfirmedBy = DocumentMap.Optional(record.ConfirmedBy),
        ConfirmedFrom = DocumentMap.Optional(record.ConfirmedFrom),
        ChangedAt = DocumentMap.OptionalTime(record.ChangedAtUnixMs),
    };

    private static SuspicionDocument? Suspicion(NodeRecord record, ClusterNode node, MonotonicTime now)
    {
        MembershipTiming timing = node.Settings.Timing;

        // One of two voters can't commit that the other is suspect.
        if (record.State == NodeLifeState.Up && node.SilentPeer(now) is { } peer && peer.Node == record.Id)
        {
            return new(DateTime.UtcNow - peer.Silence, SuspicionDocument.TwoNode, Wait(peer.Allowed));
        }

        return record.IsSuspect && node.AllowanceOf(record) is var (kind, length)
            ? new(DocumentMap.Time(record.SilentSinceUnixMs), Advice.Word(kind), Wait(length))
            : null;

        long? Wait(TimeSpan? allowed) => (long?)(allowed < timing.LeaseBound ? timing.LeaseBound : allowed)?.TotalMilliseconds;
    }

    private static GroupDocument Group(GroupRecord record, ClusterNode node, MonotonicTime now) => Group(
        record, node, [.. node.WaitsOf(record, now).Select(wait => new GroupWaitDocument(wait.Kind, wait.Text, wait.Node))]);

    private static GroupDocument Group(GroupRecord record, ClusterNode node, GroupWaitDocument[] waits) => new()
    {
        Name = record.Name,
        Url = $"/v1/groups/{record.Name}",
        Kind = record.Kind.Length > 0 ? record.Kind : null,
        KernelLockSpace = record is { IsKernelHeld: true, IsService: false } ? record.KernelLockSpace : null,
        State = DocumentMap.Of(record.Phase),
        Generation = record.Generation.Value,
        RequiredEvidence = DocumentMap.Of(record.RequiredEvidence),
        AckDeadlineMs = (long)node.AckDeadlineOf(record).TotalMilliseconds,
        LateMember = Advice.Word(record.LateMember == LateMember.Unspecified ? node.Settings.Groups.LateMember : record.LateMember),
        Members =
        [
            .. record.Members.OrderBy(member => member.Member.Slot).Select(member => new GroupMemberDocument(
                member.Member.Id.Value,
                member.Member.Slot,
                member.Member.NodeName,
                member.Member.Incarnation.Value,
                member.Member.Endpoint,
                member.Acknowledged.Value)
            {
                ProcessId = record.IsKernelHeld ? null : member.ProcessId,
            }),
        ],
        Departed =
        [
            .. record.Departed.Select(departed => new DepartedMemberDocument(
                departed.Member.Id.Value,
                departed.Member.Slot,
                departed.Member.NodeName,
                departed.Member.Incarnation.Value,
                departed.Clean)),
        ],
        WaitsFor = [.. waits.Select(wait => wait.Text)],
        Waits = waits,
    };

    /// <summary>The replicated state knows nothing of the devices in the daemons' files, so it can't judge their targets.</summary>
    private NodeDocument WithFileReadiness(NodeDocument node) =>
        (FileReadiness(node.Name) ?? (node.FenceLevels.Count > 0 ? (TargetReadiness?)NotProbed : null)) is var (readiness, why)
            ? node with { Readiness = FencingProjection.Of(readiness), ReadinessBecause = DocumentMap.Optional(why) }
            : node;
}
