using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>
/// Finds out whether a machine still runs after a device called it off. Each ping carries this node's clock and the answer
/// returns it, so an answer that was already under way is never taken for a sign of life.
/// </summary>
internal sealed class Listener(NodeId self, SettingsInForce settings, ClusterState state)
{
    private readonly SortedDictionary<NodeId, Answers> _answers = [];
    private MonotonicTime _stalledAt = MonotonicTime.DistantPast;

    /// <summary>Pings a node, at most once a heartbeat.</summary>
    public void Ask(NodeId target, MonotonicTime now, List<PeerMessage> messages)
    {
        Answers answers = Of(target);
        if (now >= answers.AskAgainAt)
        {
            answers.AskAgainAt = now + settings.Timing.HeartbeatInterval;
            messages.Add(new Ping(self, target, self, (ulong)now.Nanoseconds));
        }
    }

    /// <summary>
    /// An answer from another boot is not from the machine that the newest incarnation ran on, and does not count.
    /// </summary>
    public void Receive(Pong pong, MonotonicTime now)
    {
        MonotonicTime askedAt = new((long)pong.Probe);
        bool isOtherBoot = state.FindNode(pong.From) is not { } node
            || (node.BootId.Length > 0 && pong.BootId.Length > 0 && node.BootId != pong.BootId);
        if (!isOtherBoot && askedAt <= now)
        {
            Answers answers = Of(pong.From);
            answers.RanAt = MonotonicTime.Max(answers.RanAt, askedAt);
            answers.HeardAt = now;
        }
    }

    /// <summary>This process was stalled: the silence may be its own.</summary>
    public void Forgive(MonotonicTime now) => _stalledAt = now;

    /// <summary>Whether the node has answered a ping that was sent at or after a moment.</summary>
    public bool RanAfter(NodeId target, MonotonicTime moment) => Of(target).RanAt >= moment;

    /// <summary>Whether the node has been silent for a whole lease, counted from a moment at the earliest.</summary>
    public bool IsSilent(NodeId target, MonotonicTime since, MonotonicTime now) =>
        now >= MonotonicTime.Max(MonotonicTime.Max(since, _stalledAt), Of(target).HeardAt) + settings.Timing.Lease;

    private Answers Of(NodeId target)
    {
        if (!_answers.TryGetValue(target, out Answers? answers))
        {
            answers = new Answers();
            _answers.Add(target, answers);
        }

        return answers;
    }

    private sealed class Answers
    {
        public MonotonicTime AskAgainAt { get; set; } = MonotonicTime.DistantPast;

        public MonotonicTime RanAt { get; set; } = MonotonicTime.DistantPast;

        public MonotonicTime HeardAt { get; set; } = MonotonicTime.DistantPast;
    }
}
