using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>The fence ledger: intent before action, evidence before success (S4).</content>
public sealed partial class ClusterState
{
    private readonly Dictionary<string, KeyedRequest> _keys = [];
    private readonly Queue<string> _keyOrder = [];

    /// <summary>The operation that is open to stop a life of a node, if any.</summary>
    public FenceOperation? OpenOperation(NodeId node, Incarnation incarnation)
    {
        // Asked for every lease; a walk allocates, also through an empty tree.
        if (_openOperations.Count == 0)
        {
            return null;
        }

        foreach (FenceOperation operation in _openOperations.Values)
        {
            if (operation.Node == node && operation.Incarnation == incarnation && operation.Kind != FenceKind.On)
            {
                return operation;
            }
        }

        return null;
    }

    /// <summary>The operations that are not closed, oldest first.</summary>
    public IReadOnlyCollection<FenceOperation> OpenOperations => _openOperations.Values;

    private readonly SortedDictionary<ulong, FenceOperation> _openOperations = [];

    /// <summary>How the refusal of a key that belongs to another request begins: nothing else tells it from other contradictions.</summary>
    public const string KeyReused = "the idempotency key was used before for another request";

    private CommandOutcome ApplyFenceOpen(FenceOpen open)
    {
        if (FindNode(new NodeId(open.Node)) is not { } node)
        {
            return UnknownNode(open.Node);
        }

        bool letsIn = open.Kind == FenceKind.On && FeatureLevel >= FeatureLevels.Fencing;
        if (open.Reason.Length == 0 || !(open.Kind is FenceKind.Off or FenceKind.Reboot || letsIn))
        {
            return Refused(OutcomeCode.Malformed, $"fencing {node.Name} needs a reason and a kind (off or reboot); give both");
        }

        KeyedRequest request = new(open.Node, open.Kind, open.Reason, default);
        if (open.IdempotencyKey.Length > 0 && _keys.TryGetValue(open.IdempotencyKey, out KeyedRequest? earlier))
        {
            return earlier with { Operation = default } == request
                ? Accepted(earlier.Operation.Value)
                : Refused(
                    OutcomeCode.Conflict,
                    $"{KeyReused} (operation {earlier.Operation.Value}); use a new key");
        }

        if (open.Incarnation != 0 && open.Incarnation != node.Incarnation.Value && FeatureLevel >= FeatureLevels.Preconditions)
        {
            return Refused(OutcomeCode.Stale, $"the request is for incarnation {open.Incarnation} of {node.Name}, but its newest is {node.Incarnation.Value}; check the node and decide again");
        }

        if (letsIn)
        {
            return OpenUnfencing(node, open, request);
        }

        if (node.IsMaintained && open.Requester == FenceOperation.ByCluster && FeatureLevel >= FeatureLevels.Maintenance && !Breaks(MembershipMutations.IgnoreMaintenance))
        {
            return Refused(OutcomeCode.WrongState, $"{node.Name} is in maintenance: only an operator can fence it");
        }

        if (Tolerated(node, open) is { } done)
        {
            if (open.IdempotencyKey.Length > 0)
            {
                RememberKey(open.IdempotencyKey, request with { Operation = done.Id });
            }

            return Accepted(done.Id.Value);
        }

        FenceOperation? operation = OpenOperation(node.Id, node.Incarnation);
        if (operation is not null && operation.Kind != open.Kind)
        {
            if (open.Kind != FenceKind.Off || operation.Phase != FencePhase.SeekingEvidence)
            {
                return Refused(
                    OutcomeCode.Conflict,
                    $"operation {operation.Id.Value} is in progress and will leave {node.Name} switched {(open.Kind == FenceKind.Off ? "on" : "off")}; "
                    + "ask again when it has ended");
            }

            // Staying off was asked for on purpose; coming back was not.
            operation.Kind = FenceKind.Off;
        }

        if (operation is null)
        {
            if (node.State != NodeLifeState.Up && !IsToBeProven(node))
            {
                return Refused(
                    OutcomeCode.WrongState,
                    $"{node.Name} can't be fenced: it is {node.State.ToString().ToLowerInvariant()}, and only a node that is up, or down and not proven stopped, can be");
            }

            if (node.State == NodeLifeState.Up && WouldLoseQuorum(node))
            {
                return Refused(
                    OutcomeCode.WouldLoseQuorum,
                    FeatureLevel < FeatureLevels.Membership
                        ? $"fencing {node.Name} would leave fewer than {Majority} of {_nodes.Count} voters up; bring another node up first"
                        : $"fencing {node.Name} would leave fewer than {VotesNeeded} of {VotesTotal} votes up; bring another voter up first");
            }

            operation = Open(node, open.Kind, open.Reason, open.Requester, open.IdempotencyKey);
        }

        operation.IsAskedFor = true;
        SupersedeUnfencing(node);
        if (open.IdempotencyKey.Length > 0)
        {
            RememberKey(open.IdempotencyKey, request with { Operation = operation.Id });
        }

        return Accepted(operation.Id.Value);
    }

    /// <summary>
    /// What has been done lately enough for a request that says how far back it looks: by position in the log, because wall clocks jump. A node that has come back is
    /// another life, and nothing that was done to the former one answers for it.
    /// </summary>
    private FenceOperation? Tolerated(NodeRecord node, FenceOpen open)
    {
        if (open.TolerateSinceIndex == 0 || FeatureLevel < FeatureLevels.Fencing)
        {
            return null;
        }

        foreach (FenceOperation operation in _operations.Values)
        {
            bool isLate = operation.ClosedIndex.Value >= open.TolerateSinceIndex || Breaks(MembershipMutations.TolerateByTime);
            if (operation.Node == node.Id
                && operation.Incarnation == node.Incarnation
                && operation.Kind == open.Kind
                && operation is { Phase: FencePhase.Closed, Result: "fenced" or "powered-on" }
                && isLate)
            {
                return operation;
            }
        }

        return null;
    }

    private CommandOutcome ApplyFenceConfirm(FenceConfirm confirm)
    {
        if (FindNode(new NodeId(confirm.Node)) is not { } node)
        {
            return UnknownNode(confirm.Node);
        }

        if (confirm.Who.Length == 0)
        {
            return Refused(OutcomeCode.Malformed, $"confirming that {node.Name} is stopped needs the name of the operator who confirms it");
        }

        if (confirm.Incarnation != 0 && confirm.Incarnation != node.Incarnation.Value)
        {
            return Refused(OutcomeCode.Stale, $"incarnation {confirm.Incarnation} of {node.Name} has ended; its newest is {node.Incarnation.Value}");
        }

        if (HasTrust && node is { State: NodeLifeState.Fenced, Evidence: Evidence.FabricCut } && OpenOperation(node.Id, node.Incarnation) is null)
        {
            // A node that was only cut off may still run. This lets another machine take its place.
            node.ConfirmedFrom = confirm.Whence;
            MarkFenced(node, Evidence.ConfirmedByHuman, default, confirm.Who, confirm.Whence, confirm.Note);
            return Accepted();
        }

        if (node.State != NodeLifeState.Down)
        {
            return Refused(
                OutcomeCode.WrongState,
                $"{node.Name} is {node.State.ToString().ToLowerInvariant()}; a confirmation is accepted only for a node that is down and not yet proven stopped");
        }

        FenceOperation? operation = OpenOperation(node.Id, node.Incarnation);
        if (operation?.Running is { } running)
        {
            End(operation, running, false, Evidence.None, AttemptFailures.Unreported, EventReasons.ConfirmedFirst(FeatureLevel), "", 0);
        }

        if (operation is not null && operation.Evidence < Evidence.ConfirmedByHuman)
        {
            operation.Evidence = Evidence.ConfirmedByHuman;
        }

        bool isDetailed = FeatureLevel >= FeatureLevels.Fencing;
        node.ConfirmedFrom = isDetailed ? confirm.Whence : "";
        MarkFenced(node, Evidence.ConfirmedByHuman, operation?.Id ?? default, confirm.Who, node.ConfirmedFrom, isDetailed ? confirm.Note : "");
        if (operation is not null && !AnybodyWaitsFor(node))
        {
            Close(operation, "confirmed");
        }

        return Accepted(operation?.Id.Value ?? 0);
    }

    private FenceOperation Open(NodeRecord node, FenceKind kind, string reason, string requester, string key)
    {
        FenceOperation operation = new(new OperationId(_applying.Value), node.Id, node.Name, node.Incarnation)
        {
            Kind = kind,
            Reason = reason,
            Requester = requester,
            IdempotencyKey = key,
            OpenedAtUnixMs = _applyingAtUnixMs,
            IsWindowWaived = Breaks(MembershipMutations.RememberOverride) && _operations.Values.Any(other => other.Node == node.Id && other.IsWindowWaived),
        };
        _operations.Add(operation.Id.Value, operation);
        _openOperations.Add(operation.Id.Value, operation);
        TrimOperations();
        Emit(new ClusterEvent
        {
            FenceOpened = new FenceOpenedEvent
            {
                Operation = operation.Id.Value,
                Node = node.Id.Value,
                Name = node.Name,
                Incarnation = node.Incarnation.Value,
                Kind = kind,
                Reason = reason,
                Requester = requester,
            },
        });
        return operation;
    }

    private void Close(FenceOperation operation, string result)
    {
        operation.Phase = FencePhase.Closed;
        operation.Result = result;
        operation.ClosedAtUnixMs = _applyingAtUnixMs;
        operation.ClosedIndex = FeatureLevel >= FeatureLevels.Fencing ? _applying : default;
        operation.Hold = HoldCause.None;
        operation.HoldDetail = "";
        _openOperations.Remove(operation.Id.Value);
        Emit(new ClusterEvent
        {
            FenceClosed = new FenceClosedEvent
            {
                Operation = operation.Id.Value,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Outcome = result,
            },
        });
    }

    /// <summary>A node that has joined again needs nobody to switch it on.</summary>
    private void ClosePowerOns(NodeRecord node)
    {
        foreach (FenceOperation waiting in _openOperations.Values.Where(operation => operation.Node == node.Id).ToArray())
        {
            Invariant.Check(waiting.Phase == FencePhase.SwitchingOn, "a node joins only when its previous incarnation needs no more evidence");
            if (waiting.Running is { } running)
            {
                End(waiting, running, true, Evidence.None, "", AttemptFailures.JoinedFirst, "", 0);
            }

            Close(waiting, "powered-on");
        }
    }

    private void RememberKey(string key, KeyedRequest request)
    {
        _keys.Add(key, request);
        _keyOrder.Enqueue(key);
        TrimKeys();
    }

    private void TrimKeys()
    {
        while (_keyOrder.Count > Settings.Values.Limits.OperationsRetained)
        {
            _keys.Remove(_keyOrder.Dequeue());
        }
    }

    private void TrimOperations()
    {
        int surplus = _operations.Count - Settings.Values.Limits.OperationsRetained;
        if (surplus <= 0)
        {
            return;
        }

        List<ulong> oldest = [];
        foreach (FenceOperation operation in _operations.Values)
        {
            if (operation.Phase == FencePhase.Closed && oldest.Count < surplus)
            {
                oldest.Add(operation.Id.Value);
            }
        }

        foreach (ulong id in oldest)
        {
            _operations.Remove(id);
        }
    }

    private sealed record KeyedRequest(uint Node, FenceKind Kind, string Reason, OperationId Operation);
}
