using Cluster.Consensus;

namespace Cluster.Membership;

/// <summary>Tests whether the links that carry log entries work, which heartbeats can't show: they are small datagrams.</summary>
internal sealed class LinkProber(NodeId self, StallTimes times)
{
    /// <summary>Passes wherever a vote or an empty entry does.</summary>
    public const uint SmallProbe = 1;

    /// <summary>Fills a jumbo frame, so it is lost wherever large packets are.</summary>
    public const uint LargeProbe = 10_000;

    // Probes pile up in the queue of a blocked link, so the pause doubles with each that is not answered.
    private const int MaxDoublings = 3;

    private static readonly byte[] s_padding = new byte[LargeProbe];
    private readonly NodeMap<Link> _links = new();

    public void Reset() => _links.Clear();

    /// <summary>Sends a probe if one is due.</summary>
    public void Probe(NodeId peer, uint bytes, MonotonicTime now, List<PeerMessage> messages)
    {
        if (!_links.TryGetValue(peer, out Link? link))
        {
            _links.Add(peer, link = new Link());
        }

        if (now >= link.ProbedAt + (times.ProbeInterval * (1 << link.Unanswered)))
        {
            (link.ProbedAt, link.Unanswered) = (now, Math.Min(link.Unanswered + 1, MaxDoublings));
            messages.Add(new LinkProbe(self, peer, now, s_padding.AsMemory(0, (int)Math.Min(bytes, LargeProbe))));
        }
    }

    public void Receive(LinkProbeAnswer answer)
    {
        if (_links.TryGetValue(answer.From, out Link? link) && answer.Stamp <= link.ProbedAt)
        {
            link.Unanswered = 0;
            link.Answer = link.Answer?.Stamp > answer.Stamp ? link.Answer : answer;
        }
    }

    /// <summary>The peer's answer to a recent probe of at least this size; null if there is none.</summary>
    public LinkProbeAnswer? AnswerOf(NodeId peer, uint bytes, MonotonicTime now) =>
        _links.TryGetValue(peer, out Link? link) && link.Answer is { } answer
        && answer.Bytes >= bytes && now < answer.Stamp + times.Validity
            ? answer
            : null;

    private sealed class Link
    {
        public MonotonicTime ProbedAt { get; set; } = MonotonicTime.DistantPast;

        public int Unanswered { get; set; }

        public LinkProbeAnswer? Answer { get; set; }
    }
}
