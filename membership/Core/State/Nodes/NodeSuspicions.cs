using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>Begins and ends suspicions, and keeps near misses. A suspect node stays up, and no group stops.</summary>
internal sealed class NodeSuspicions(StateContext context, NodeTable nodes, GroupGenerations generations)
{
    /// <summary>How many near misses are kept for a node.</summary>
    public const int MaxNearMisses = 16;

    /// <summary>So many of the longest are not pushed out by shorter ones for <see cref="KeepLongestMs"/>.</summary>
    private const int LongestKept = 4;

    private const long KeepLongestMs = 30 * TimeSpan.MillisecondsPerDay;

    public CommandOutcome Suspect(NodeSuspect suspect)
    {
        if (!nodes.IsStillUp(new NodeId(suspect.Node), new Incarnation(suspect.Incarnation)))
        {
            return RefuseEnded(suspect.Incarnation);
        }

        NodeRecord node = nodes[new NodeId(suspect.Node)];
        if (!node.IsSuspect)
        {
            node.ClearSuspicion();
            (node.SuspectIndex, node.SilentSinceUnixMs) = (context.Index.Value, context.AtUnixMs - suspect.SilentMs);
            context.Emit(new ClusterEvent
            {
                NodeSuspected = new NodeSuspectedEvent
                {
                    Node = suspect.Node,
                    Name = node.Name,
                    Incarnation = suspect.Incarnation,
                    SilentMs = suspect.SilentMs,
                },
            });
        }

        return context.Accepted();
    }

    public CommandOutcome Return(NodeReturn back)
    {
        if (!nodes.IsStillUp(new NodeId(back.Node), new Incarnation(back.Incarnation)))
        {
            return RefuseEnded(back.Incarnation);
        }

        NodeRecord node = nodes[new NodeId(back.Node)];
        NearMiss? miss = back.NearMiss?.Clone();
        if (miss is not null)
        {
            miss.AtUnixMs = context.AtUnixMs;
            node.NearMisses = Bounded([.. node.NearMisses, miss]);
        }

        if (node.IsSuspect)
        {
            node.ClearSuspicion();
            node.StopSign = null;
            context.Emit(new ClusterEvent
            {
                NodeReturned = new NodeReturnedEvent
                {
                    Node = back.Node,
                    Name = node.Name,
                    Incarnation = back.Incarnation,
                    NearMiss = miss,
                },
            });
            generations.StartWaiting();
        }

        return context.Accepted();
    }

    /// <summary>Drops the oldest that is not among the longest. Silences in maintenance are not ranked.</summary>
    private List<NearMiss> Bounded(List<NearMiss> misses)
    {
        if (misses.Count > MaxNearMisses)
        {
            int[] places = [.. Enumerable.Range(0, misses.Count)];
            IEnumerable<int> longest = places
                .Where(at => misses[at].AllowedMs > 0 && context.AtUnixMs - misses[at].AtUnixMs < KeepLongestMs)
                .OrderBy(at => misses[at].SilentMs)
                .TakeLast(LongestKept);
            misses.RemoveAt(places.Except(longest).Min());
        }

        return misses;
    }

    private CommandOutcome RefuseEnded(ulong incarnation) =>
        context.Refused(OutcomeCode.Stale, $"incarnation {incarnation} is no longer up");
}
