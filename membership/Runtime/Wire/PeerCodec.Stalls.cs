using Cluster.Consensus;
using Cluster.Membership;
using Google.Protobuf;

namespace Cluster.Runtime.Wire;

// The messages about stalls of the log.
internal static partial class PeerCodec
{
    /// <summary>Whether a message must take the connection of log entries, because it is there to test it.</summary>
    public static bool IsBulk(PeerMessage message) => message is LinkProbe or LinkProbeAnswer;

    private static void PutStall(PeerEnvelope envelope, PeerMessage message)
    {
        switch (message)
        {
            case StallNotice notice:
                envelope.Term = notice.Term.Value;
                envelope.StallNews = new StallNews { Stall = StateOf(notice.Stall), ProbeBytes = notice.ProbeBytes };
                break;
            case StallReport report:
                envelope.Term = report.Term.Value;
                envelope.StallFindings = new StallFindings
                {
                    DiskHung = report.IsDiskHung,
                    ForwardingBlocked = report.IsForwardingBlocked,
                    ProbeBytes = report.ProbeBytes,
                    Reached = { report.Reached.Select(node => node.Value) },
                };
                break;
            case LinkProbe probe:
                envelope.LinkAsk = new LinkAsk
                {
                    Stamp = probe.Stamp.Nanoseconds,
                    Padding = UnsafeByteOperations.UnsafeWrap(probe.Padding),
                };
                break;
            case LinkProbeAnswer answer:
                envelope.LinkResult =
                    new LinkResult { Stamp = answer.Stamp.Nanoseconds, Bytes = answer.Bytes, DiskSlow = answer.IsDiskSlow };
                break;
            default:
                throw NoForm(message.GetType().Name);
        }
    }

    private static MembershipMessage? StallFrom(PeerEnvelope envelope, NodeId from, NodeId to) => envelope switch
    {
        { StallNews: { } news } => new StallNotice(from, to, new Term(envelope.Term), StallOf(news.Stall), news.ProbeBytes),
        { StallFindings: { } found } => new StallReport(
            from,
            to,
            new Term(envelope.Term),
            found.DiskHung,
            found.ForwardingBlocked,
            found.ProbeBytes,
            [.. found.Reached.Select(node => new NodeId(node))]),
        { LinkAsk: { } ask } => new LinkProbe(from, to, new MonotonicTime(ask.Stamp), ask.Padding.Memory),
        { LinkResult: { } result } =>
            new LinkProbeAnswer(from, to, new MonotonicTime(result.Stamp), result.Bytes, result.DiskSlow),
        _ => null,
    };

    private static StallState? StateOf(LogStall? stall) => stall is null ? null : new StallState
    {
        CommitsStopped = stall.CommitsStopped,
        Cause = (StallReason)stall.Cause,
        Nodes = { stall.Nodes.Select(node => new StalledPeer { Node = node.Node.Value, Cause = (StallReason)node.Cause }) },
    };

    private static LogStall? StallOf(StallState? state) => state is null ? null : new LogStall(
        state.CommitsStopped,
        CauseOf(state.Cause),
        [.. state.Nodes.Select(node => new StalledNode(new NodeId(node.Node), CauseOf(node.Cause)))]);

    // A later release may know more causes.
    private static LogStallCause CauseOf(StallReason reason) =>
        Enum.IsDefined(reason) ? (LogStallCause)reason : LogStallCause.Unknown;
}
