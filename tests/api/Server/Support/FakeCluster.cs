using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Settings;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime.Inspection;
using Evidence = Cluster.Api.Contract.Evidence;
using FenceKind = Cluster.Api.Contract.FenceKind;

namespace Cluster.Api.Server.Tests.Support;

/// <summary>A cluster of three nodes whose documents the test arranges. Counts what it is asked to change.</summary>
internal sealed partial class FakeCluster : ICluster
{
    private readonly List<string> _voters = ["n1", "n2", "n3"];
    private readonly ConcurrentQueue<Command> _commands = new();
    private readonly Lock _gate = new();
    private readonly List<ClusterEvent> _events = [];
    private List<FenceOperationDocument> _operations = [];
    private TaskCompletionSource _more = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ulong _nextId = 41;
    private FenceOperationDocument? _once;
    private int _submitted;
    private bool _hidesTokens;

    public FakeCluster()
    {
        Nodes = [.. Enumerable.Range(1, 3).Select(id => Node((uint)id, $"n{id}", NodeState.Up, 1) with { Readiness = FenceReadiness.Ready })];
    }

    public string Name { get; init; } = "test";

    /// <summary>The node that answers.</summary>
    public string Self { get; set; } = "n1";

    public string Version { get; set; } = "0.1.0";

    public List<NodeDocument> Nodes { get; set; }

    public IReadOnlyList<LinkDocument> Links { get; set; } = [];

    public List<GroupDocument> Groups { get; set; } = [];

    public IReadOnlyList<CutDocument>? Cuts { get; set; }

    public uint FeatureLevel { get; set; }

    public EngineKind Engine { get; init; }

    public bool Quorate { get; set; } = true;

    public string? Leader { get; set; } = "n1";

    public bool LeaseHeld { get; set; } = true;

    public LogStallDocument? Stall { get; set; }

    public EventPosition DroppedThrough { get; set; }

    /// <summary>When set, answers instead of the replicated state.</summary>
    public Func<Command, CancellationToken, Task<CommandOutcome>>? OnSubmit { get; set; }

    /// <summary>What members of groups answer; it may throw.</summary>
    public Func<ulong, string, string> OnInspect { get; set; } = (member, _) => throw new InspectionException($"m{member} is not connected");

    /// <summary>When set, reads throw it.</summary>
    public Exception? ReadFault { get; set; }

    /// <summary>The node's loop is late: reads are answered when this has ended.</summary>
    public Task? ReadWaitsFor { get; set; }

    /// <summary>Whether there would be a quorum without any one node.</summary>
    public bool CanSpareOne { get; set; } = true;

    public Task<bool> CanSpareAsync(uint node, CancellationToken cancellation) => Task.FromResult(CanSpareOne);

    public bool PeersAnswer { get; set; } = true;

    public Task<bool> AnswersAsync(uint node, TimeSpan timeout) => Task.FromResult(PeersAnswer);

    public ulong OwnLife { get; set; } = 11;

    public Task<ulong> ReadOwnLifeAsync(CancellationToken cancellation) => Task.FromResult(OwnLife);

    /// <summary>What wait-for-all waits for.</summary>
    public List<string> Missing { get; set; } = [];

    /// <summary>The settings after each change.</summary>
    public List<SettingsView> Settings { get; } =
        [new SettingsView(1, ClusterSettings.Default, new Membership.Protocol.Settings(), "configuration of n1", 1_700_000_000_000)];

    public List<KnownToken> Tokens { get; private set; } = [];

    /// <summary>The next look at the tokens finds none.</summary>
    public bool HidesTokensOnce { get => _hidesTokens; set => _hidesTokens = value; }

    /// <summary>Every command that was handed in.</summary>
    public List<Command> Commands => [.. _commands.ToArray()];

    public int Submitted => Volatile.Read(ref _submitted);

    public IReadOnlyList<FenceOperationDocument> Operations
    {
        get
        {
            lock (_gate)
            {
                return [.. _operations];
            }
        }
    }

    private NodeNumbers Numbers => new([.. Nodes.ToArray().Select(node => (new NodeId(node.Id), node.Name))]);

    public static NodeDocument Node(uint id, string name, NodeState state, params int[] levels) => new()
    {
        Id = id,
        Name = name,
        Url = $"/v1/nodes/{name}",
        State = state,
        Incarnation = 10 + id,
        Leader = id == 1,
        Evidence = Evidence.None,
        FenceLevels = levels,
        ApiUrl = $"http://127.0.0.1:720{id}",
        ChangedAt = DateTime.UnixEpoch,
    };

    public void Emit(ClusterEvent clusterEvent)
    {
        lock (_gate)
        {
            clusterEvent.Ordinal = _events is [.., var last] && last.Index == clusterEvent.Index ? last.Ordinal + 1 : 1;
            clusterEvent.AtUnixMs = 1_700_000_000_123;
            _events.Add(clusterEvent);
            _more.TrySetResult();
            _more = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    public void EmitDown(ulong index) => Emit(new ClusterEvent
    {
        Index = index,
        Epoch = index,
        NodeDown = new NodeDownEvent { Node = 3, Name = "n3", Incarnation = 13, Reason = "silent", SilentMs = 900 },
    });

    private async Task<ClusterDocument> ReadAfterAsync(Task wait, CancellationToken cancellation)
    {
        await wait.WaitAsync(cancellation);
        return await ReadAsync(cancellation);
    }

    public Task<ClusterDocument> ReadAsync(CancellationToken cancellation)
    {
        if (ReadWaitsFor is { IsCompleted: false } wait)
        {
            return ReadAfterAsync(wait, cancellation);
        }

        if (ReadFault is { } fault)
        {
            return Task.FromException<ClusterDocument>(fault);
        }

        lock (_gate)
        {
            var quorum = new QuorumDocument
            {
                Quorate = Quorate,
                Leader = Leader,
                Term = 4,
                Role = Role,
                Votes = 3,
                Majority = 2,
                VotersUp = 0,
                WaitsToTakePart = WaitsToTakePart,
                Voters = [.. _voters],
                Missing = [.. Missing],
                Stall = Stall,
                SettingsVersion = Settings[^1].Version,
                Policy = SettingsMap.Values(Settings[^1].Values, "", Numbers).Quorum,
                Lease = new LeaseDocument(LeaseHeld, LeaseHeld ? 600 : 0),
                CommitIndex = 50,
                AppliedIndex = 50,
            };
            FenceOperationDocument[] open = [.. _operations.Where(each => each.Phase != FenceOperationPhase.Closed)];
            var known = new ClusterDocument
            {
                Cluster = Name,
                AnsweredBy = Self,
                Version = Version,
                FeatureLevel = FeatureLevel,
                Engine = Engine,
                ToleranceMs = ToleranceMs,
                Healthy = false,
                Epoch = 7,
                Position = (_events.Count == 0 ? DroppedThrough : EventLog.PositionOf(_events[^1])).ToString(),
                Quorum = quorum,
                Nodes = [.. Nodes.ToArray().Select(Versioned)],
                OpenFenceOperations = open,
                Groups = [.. Groups],
                Cuts = Cuts,
                Services = _saved.Services.Count == 0 ? null : ReadServices().Services,
                Attention = [],
            };
            return Task.FromResult(Advisor.Judge(known, Facts()));
        }
    }

    public Task<IReadOnlyList<FenceOperationDocument>> ReadOperationsAsync(OperationQuery query, CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<FenceOperationDocument>>(
        [
            .. (query.NewestFirst ? Operations.Reverse() : Operations)
                .Where(each => query.Takes(each.Id, each.Node, each.Phase != FenceOperationPhase.Closed)).Take(query.Limit),
        ]);

    public Task<FenceOperationDocument?> ReadOperationAsync(ulong id, CancellationToken cancellation) =>
        Task.FromResult(Interlocked.Exchange(ref _once, null) ?? Operations.FirstOrDefault(each => each.Id == id));

    public UnrecordedFenceDocument? UnrecordedFence { get; set; }

    public Task<UnrecordedFenceDocument?> ReadUnrecordedFenceAsync(CancellationToken cancellation) => Task.FromResult(UnrecordedFence);

    /// <summary>The next question for an operation is answered with this one.</summary>
    public void AnswerOnce(FenceOperationDocument operation) => _once = operation;

    public void Replace(FenceOperationDocument operation)
    {
        lock (_gate)
        {
            _operations[_operations.FindIndex(each => each.Id == operation.Id)] = operation;
        }
    }

    public Task<EventSlice> ReadEventsAsync(EventPosition after, int limit, CancellationToken cancellation)
    {
        lock (_gate)
        {
            return Task.FromResult(new EventSlice(
                [.. _events.Where(each => EventLog.PositionOf(each) > after).Take(limit)],
                DroppedThrough,
                _events.Count == 0 ? DroppedThrough : EventLog.PositionOf(_events[^1])));
        }
    }

    public async IAsyncEnumerable<ClusterEvent> WatchAsync(
        EventPosition after, [EnumeratorCancellation] CancellationToken cancellation)
    {
        EventPosition position = after;
        while (true)
        {
            ClusterEvent[] found;
            Task more;
            lock (_gate)
            {
                if (position < DroppedThrough)
                {
                    throw new EventsGoneException();
                }

                found = [.. _events.Where(each => EventLog.PositionOf(each) > position)];
                more = _more.Task;
            }

            foreach (ClusterEvent each in found)
            {
                yield return each;
                position = EventLog.PositionOf(each);
            }

            if (found.Length == 0)
            {
                await more.WaitAsync(cancellation);
            }
        }
    }

    public Task<StateCopy> CopyStateAsync(CancellationToken cancellation) => ReadFault is { } fault
        ? Task.FromException<StateCopy>(fault)
        : Task.FromResult(new StateCopy("n1", 0, new ClusterState([.. Nodes.Select(node => new ConfiguredNode(new NodeId(node.Id), node.Name))]).Save()));

    public Task<IReadOnlyList<KnownToken>> ReadTokensAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<KnownToken>>(Interlocked.Exchange(ref _hidesTokens, false) ? [] : [.. Tokens]);

    public Task<IReadOnlyList<JoinPeer>> ReadFoundersAsync(CancellationToken cancellation) => Task.FromResult<IReadOnlyList<JoinPeer>>(
        [.. Enumerable.Range(1, 3).Select(number => new JoinPeer((uint)number, $"n{number}", [$"10.0.0.{number}:7101"]))]);

    public Task<(SettingsView Settings, NodeNumbers Nodes)> ReadSettingsAsync(CancellationToken cancellation) => Task.FromResult((Settings[^1], Numbers));

    public Task<IReadOnlyList<SettingsView>> ReadSettingsHistoryAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<SettingsView>>([.. Settings]);

    /// <summary>When set, this node is one of two and has lost the other: what is said to a human's word.</summary>
    public string? StandoffAnswer { get; set; }

    public Task<string?> ConfirmPeerAsync(NodeDocument node, ulong incarnation, string who, string note, bool isDry, CancellationToken cancellation)
    {
        if (StandoffAnswer is "" && !isDry && node.State == NodeState.Left)
        {
            _voters.Remove(node.Name);
        }
        else if (StandoffAnswer is "" && !isDry)
        {
            int at = Nodes.FindIndex(each => each.Id == node.Id);
            Nodes[at] = Nodes[at] with { State = NodeState.Fenced, Evidence = Evidence.ConfirmedByHuman, ConfirmedBy = who };
        }

        return Task.FromResult(StandoffAnswer);
    }

    public Task<FenceReadinessDocument?> RefreshOwnReadinessAsync(CancellationToken cancellation) => Task.FromResult<FenceReadinessDocument?>(null);

    public Task RefreshHealthAsync(CancellationToken cancellation) => Task.CompletedTask;

    public Task<string> InspectAsync(uint node, ulong member, string question, CancellationToken cancellation) =>
        Task.Run(() => OnInspect(member, question), cancellation);

    public Task<Command> MakeAssembleAsync(string who, CancellationToken cancellation) =>
        Task.FromResult(new Command { ClusterAssemble = new ClusterAssemble { Who = who } });

    public Task<CommandOutcome> SubmitAsync(Command command, CancellationToken cancellation)
    {
        Interlocked.Increment(ref _submitted);
        _commands.Enqueue(command);
        return OnSubmit is { } answer ? answer(command, cancellation) : Task.FromResult(Apply(command));
    }

    public FenceOperationDocument AddOperation(string node, FenceOperationPhase phase, params FenceAttemptDocument[] attempts)
    {
        lock (_gate)
        {
            ulong id = _nextId++;
            var operation = new FenceOperationDocument
            {
                Id = id,
                Url = $"/v1/fencing/operations/{id}",
                Node = node,
                Incarnation = 13,
                Kind = FenceKind.Reboot,
                Reason = "test",
                Requester = "operator",
                Phase = phase,
                Result = phase == FenceOperationPhase.Closed ? "fenced" : null,
                Evidence = Evidence.None,
                OpenedAt = DateTime.UnixEpoch,
                Attempts = attempts,
            };
            _operations.Add(operation);
            return operation;
        }
    }
}
