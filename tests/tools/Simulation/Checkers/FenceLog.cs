using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Simulation.Checkers;

/// <summary>Tells from commands and events alone who wanted each fence, and when it took effect. It reads no state.</summary>
internal sealed class FenceLog(Action<BegunFence> began)
{
    private readonly SortedDictionary<ulong, FenceOpen> _requests = [];
    private readonly SortedDictionary<ulong, FenceOpenedEvent> _opened = [];
    private readonly SortedDictionary<ulong, BegunFence> _held = [];
    private BegunFence? _newest;

    /// <summary>The log index from which the fences of running nodes are limited.</summary>
    public ulong GatedFrom { get; private set; } = ulong.MaxValue;

    /// <summary>Whether the cluster opened an operation for a silent node, and no operator had joined it by that index.</summary>
    public bool IsForSilence(ulong operation, ulong index) =>
        _opened.GetValueOrDefault(operation) is { Requester: FenceOperation.ByCluster } opened
        && !_requests.ContainsKey(operation)
        && !_requests.Any(each => each.Key > operation && each.Key <= index && each.Value.Node == opened.Node
            && (each.Value.Kind == FenceKind.Off || each.Value.Kind == opened.Kind)
            && (each.Value.Requester != FenceOperation.ByCluster || each.Key < GatedFrom));

    public void Committed(in LogEntry entry)
    {
        Command? command = entry.Kind == EntryKind.Command ? Command.Parser.ParseFrom(entry.Payload.Span) : null;
        if (command?.FenceOpen is { } request)
        {
            _requests[entry.Index.Value] = request;
        }
        else if (command?.FeatureRaise is { Level: >= FeatureLevels.Gate })
        {
            GatedFrom = Math.Min(GatedFrom, entry.Index.Value);
        }
    }

    public void Observe(ClusterEvent next, long now)
    {
        if (_newest is { } newest && next.FenceHeldBack is not null && next.Index == newest.Index)
        {
            _held.Add(newest.Opened.Operation, newest);
            _newest = null;
        }

        Flush();
        if (next.FenceOpened is { Kind: not FenceKind.On } opened)
        {
            _opened[opened.Operation] = opened;
            bool isAutomatic = opened.Requester == FenceOperation.ByCluster;
            _newest = new BegunFence(opened, _requests.GetValueOrDefault(next.Index), next.Index, now, isAutomatic);
        }
        else if (next.FenceReleased is { } released && _held.GetValueOrDefault(released.Operation) is { } held)
        {
            _held.Remove(released.Operation);
            began(held with { Index = next.Index, At = now, IsAutomatic = released.Who.Length == 0 });
        }
    }

    /// <summary>No hold has followed the newest operation in its own entry.</summary>
    public void Flush()
    {
        if (_newest is { } fence)
        {
            _newest = null;
            began(fence);
        }
    }
}
