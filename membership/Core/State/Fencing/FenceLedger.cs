using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The fence operations and their attempts: intent before action, evidence before success (S4).</summary>
internal sealed class FenceLedger(StateContext context, SettingsTable settings)
{
    private readonly SortedDictionary<ulong, FenceOperation> _operations = [];
    private readonly SortedDictionary<ulong, FenceOperation> _openOperations = [];
    private readonly SortedDictionary<ulong, FenceOperation> _releases = [];
    private readonly SortedDictionary<ulong, FenceOperation> _deferred = [];
    private readonly Dictionary<NodeId, FenceOperation[]> _openByNode = [];

    public IReadOnlyCollection<FenceOperation> All => _operations.Values;

    public IReadOnlyCollection<FenceOperation> OpenOperations => _openOperations.Values;

    public IReadOnlyCollection<FenceOperation> Releases => _releases.Values;

    public IReadOnlyCollection<FenceOperation> Deferred => _deferred.Values;

    public FenceOperation? FindDeferred(ulong id) => _deferred.GetValueOrDefault(id);

    public FenceOperation? Find(OperationId id) => _operations.GetValueOrDefault(id.Value);

    public FenceOperation? FindOpen(ulong id) => _openOperations.GetValueOrDefault(id);

    public FenceOperation? OpenOperation(NodeId node, Incarnation incarnation)
    {
        foreach (FenceOperation operation in OpenOn(node))
        {
            if (operation.Incarnation == incarnation && operation.Kind != FenceKind.On)
            {
                return operation;
            }
        }

        return null;
    }

    /// <summary>The retained operations on a node's newest incarnation, oldest first.</summary>
    public IEnumerable<FenceOperation> Of(NodeRecord node) =>
        All.Where(each => each.Node == node.Id && each.Incarnation == node.Incarnation);

    public FenceOperation? OpenUnfencing(NodeId node)
    {
        foreach (FenceOperation operation in OpenOn(node))
        {
            if (operation.Kind == FenceKind.On)
            {
                return operation;
            }
        }

        return null;
    }

    public FenceOperation Open(
        NodeRecord node, FenceKind kind, string reason, string requester, string key, bool isDeferred = false)
    {
        FenceOperation operation = new(new OperationId(context.Index.Value), node.Id, node.Name, node.Incarnation)
        {
            Kind = kind,
            Reason = reason,
            Requester = requester,
            IdempotencyKey = key,
            IsDeferred = isDeferred,
            OpenedAtUnixMs = context.AtUnixMs,
        };
        if (Mutants.IsOn(context.Mutations, MembershipMutations.RememberOverride))
        {
            operation.IsWindowWaived = _operations.Values.Any(other => other.Node == node.Id && other.IsWindowWaived);
        }

        _operations.Add(operation.Id.Value, operation);
        AddOpen(operation);
        Trim();
        context.Emit(new ClusterEvent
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

    /// <summary>A deferred operation takes effect.</summary>
    public void Activate(FenceOperation operation)
    {
        _deferred.Remove(operation.Id.Value);
        operation.IsDeferred = false;
        AddOpen(operation);
    }

    public void StartAttempt(FenceOperation operation, NodeRecord executor, FenceAttemptStart start)
    {
        // Older builds know nothing of delays and devices: until all nodes have a later one, what a start says of them counts
        // nowhere.
        bool isDetailed = context.FeatureLevel >= FeatureLevels.Fencing;
        Incarnation life = new(start.ExecutorIncarnation);
        FenceAttempt attempt = new(start.Attempt, executor.Id, life, start.ExecutorNonce, start.Level, start.Action)
        {
            StartedAtUnixMs = context.AtUnixMs,
            DelayMs = isDetailed ? start.DelayMs : 0,
            Devices = isDetailed ? [.. start.Devices] : [],
            DeadlineMs = isDetailed ? start.DeadlineMs : 0,
        };
        operation.AttemptList.Add(attempt);
        FenceAttemptStartedEvent started = new()
        {
            Operation = operation.Id.Value,
            Attempt = start.Attempt,
            Node = operation.Node.Value,
            Name = operation.NodeName,
            Executor = executor.Id.Value,
            ExecutorName = executor.Name,
            Level = start.Level,
            Action = start.Action,
            DelayMs = attempt.DelayMs,
            DeadlineMs = attempt.DeadlineMs,
        };
        started.Devices.AddRange(attempt.Devices);
        context.Emit(new ClusterEvent { FenceAttemptStarted = started });
    }

    public void EndAttempt(
        FenceOperation operation,
        FenceAttempt attempt,
        bool succeeded,
        Evidence evidence,
        string failure,
        string detail,
        string device,
        long tookMs)
    {
        attempt.Ended = true;
        attempt.Succeeded = succeeded;
        attempt.Evidence = evidence;
        attempt.Failure = failure;
        attempt.Detail = detail;
        attempt.Device = device;
        attempt.TookMs = tookMs;
        context.Emit(new ClusterEvent
        {
            FenceAttemptEnded = new FenceAttemptEndedEvent
            {
                Operation = operation.Id.Value,
                Attempt = attempt.Number,
                Node = operation.Node.Value,
                Name = operation.NodeName,
                Action = attempt.Action,
                Succeeded = succeeded,
                Evidence = evidence,
                Detail = detail,
                Failure = failure,
                Device = device,
                TookMs = tookMs,
            },
        });
    }

    public void EndLost(FenceOperation operation, FenceAttempt attempt) => EndAttempt(
        operation, attempt, false, Evidence.None, AttemptFailures.Unreported, "the executor was lost before it reported", "", 0);

    public void Close(FenceOperation operation, string result)
    {
        operation.Phase = FencePhase.Closed;
        operation.Result = result;
        operation.ClosedAtUnixMs = context.AtUnixMs;
        operation.ClosedIndex = context.FeatureLevel >= FeatureLevels.Fencing ? context.Index : default;
        operation.Hold = HoldCause.None;
        operation.HoldDetail = "";
        _deferred.Remove(operation.Id.Value);
        _openOperations.Remove(operation.Id.Value);
        if (_openByNode.Remove(operation.Node, out FenceOperation[]? open)
            && Array.FindAll(open, each => each != operation) is { Length: > 0 } others)
        {
            _openByNode.Add(operation.Node, others);
        }

        context.Emit(new ClusterEvent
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

    /// <summary>The end of a reboot unfences nothing, so a node that was only cut off stays fenced.</summary>
    public void CloseReboot(FenceOperation operation) => Close(
        operation,
        context.FeatureLevel >= FeatureLevels.Fabrics && operation.Evidence == Evidence.FabricCut ? "fenced" : "powered-on");

    /// <summary>A node that has joined again needs nobody to switch it on.</summary>
    public void ClosePowerOns(NodeRecord node)
    {
        foreach (FenceOperation waiting in OpenOn(node.Id))
        {
            Invariant.Check(
                waiting.Phase == FencePhase.SwitchingOn,
                "a node joins only when its previous incarnation needs no more evidence");
            if (waiting.Running is { } running)
            {
                EndAttempt(waiting, running, true, Evidence.None, "", AttemptFailures.JoinedFirst, "", 0);
            }

            CloseReboot(waiting);
        }
    }

    /// <summary>
    /// The incarnation is over or to be stopped: nobody is let in. An attempt at work is waited for; see
    /// <see cref="UnfencingRules.IsOvertaken"/>.
    /// </summary>
    public void SupersedeUnfencing(NodeRecord node)
    {
        if (OpenUnfencing(node.Id) is { Running: null } operation)
        {
            Close(operation, "superseded");
        }
    }

    /// <summary>To be called after each change of an operation's release.</summary>
    public void ReleaseChanged(FenceOperation operation)
    {
        operation.Saved = null;
        if (operation.Release is { IsFinished: false })
        {
            _releases[operation.Id.Value] = operation;
        }
        else
        {
            _releases.Remove(operation.Id.Value);
        }
    }

    public void Trim()
    {
        int surplus = _operations.Count - settings.Values.Limits.OperationsRetained;
        if (surplus <= 0)
        {
            return;
        }

        IEnumerable<FenceOperation> done =
            All.Where(each => each is { Phase: FencePhase.Closed, Release: null or { IsFinished: true } });
        List<ulong> oldest = [.. done.Take(surplus).Select(each => each.Id.Value)];
        foreach (ulong id in oldest)
        {
            _operations.Remove(id);
        }
    }

    public List<byte[]> Save()
    {
        List<byte[]> all = new(_operations.Count);
        foreach (FenceOperation operation in _operations.Values)
        {
            all.Add(operation.Saved ?? SavedElement.Of(SavedState.OperationsFieldNumber, SavedOperations.Of(operation)));
            if (operation.Phase == FencePhase.Closed)
            {
                // Only its release can still change.
                operation.Saved = all[^1];
            }
        }

        return all;
    }

    public void Restore(SavedState saved)
    {
        _operations.Clear();
        _openOperations.Clear();
        _openByNode.Clear();
        _releases.Clear();
        _deferred.Clear();
        foreach (SavedOperation form in saved.Operations)
        {
            FenceOperation operation = SavedOperations.ToOperation(form);
            ReleaseChanged(operation);
            _operations.Add(operation.Id.Value, operation);
            if (operation.Phase != FencePhase.Closed)
            {
                AddOpen(operation);
            }
        }
    }

    /// <summary>Oldest first. It is asked for every lease, also while the operations of a whole rack are open.</summary>
    private FenceOperation[] OpenOn(NodeId node) => _openByNode.TryGetValue(node, out FenceOperation[]? open) ? open : [];

    private void AddOpen(FenceOperation operation)
    {
        if (operation.IsDeferred)
        {
            _deferred.Add(operation.Id.Value, operation);
            return;
        }

        _openOperations.Add(operation.Id.Value, operation);
        _openByNode[operation.Node] = [.. OpenOn(operation.Node).Append(operation).OrderBy(each => each.Id.Value)];
    }
}
