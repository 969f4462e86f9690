using Cluster.Consensus;
using Cluster.Protobuf;
using Cluster.Transport;

namespace Cluster.Runtime.Wire;

/// <summary>
/// One of the messages that flow all the time (appends, heartbeats, their answers), written straight into the buffer it is sent
/// from. The bytes are those of <see cref="PeerCodec"/>'s generated code (peer.proto), which a test compares.
/// </summary>
internal sealed class RaftFrame : OutgoingFrame
{
    private readonly RaftMessage _message;
    private readonly int _content;

    private RaftFrame(in RaftMessage message)
    {
        _message = message;
        _content = SizeOfContent(message);
        Length = FieldWriter.LengthOf(PeerEnvelope.FeatureLevelFieldNumber, PeerCodec.FeatureLevel)
            + FieldWriter.LengthOf(PeerEnvelope.FromFieldNumber, message.From.Value)
            + FieldWriter.LengthOf(PeerEnvelope.ToFieldNumber, message.To.Value)
            + FieldWriter.LengthOf(PeerEnvelope.TermFieldNumber, message.Term.Value)
            + FieldWriter.LengthOf(PeerEnvelope.SessionFieldNumber, message.Session)
            + FieldWriter.LengthOfMessage(Number(message.Kind), _content);
    }

    /// <inheritdoc/>
    public override int Length { get; }

    /// <summary>The frame of a message; null when it is of another kind.</summary>
    public static RaftFrame? TryMake(in RaftMessage message) => Number(message.Kind) == 0 ? null : new RaftFrame(message);

    /// <inheritdoc/>
    public override void Write(Span<byte> body)
    {
        var writer = new FieldWriter(body);
        writer.Write(PeerEnvelope.FeatureLevelFieldNumber, PeerCodec.FeatureLevel);
        writer.Write(PeerEnvelope.FromFieldNumber, _message.From.Value);
        writer.Write(PeerEnvelope.ToFieldNumber, _message.To.Value);
        writer.Write(PeerEnvelope.TermFieldNumber, _message.Term.Value);
        writer.Write(PeerEnvelope.SessionFieldNumber, _message.Session);
        writer.BeginMessage(Number(_message.Kind), _content);
        switch (_message.Kind)
        {
            case RaftMessageKind.AppendRequest:
                WriteAppend(ref writer);
                break;
            case RaftMessageKind.AppendResponse:
                writer.Write(AppendAnswer.RejectedFieldNumber, _message.Rejected ? 1u : 0);
                writer.Write(AppendAnswer.IndexFieldNumber, _message.Index.Value);
                writer.Write(AppendAnswer.HintIndexFieldNumber, _message.HintIndex.Value);
                writer.Write(AppendAnswer.HintTermFieldNumber, _message.HintTerm.Value);
                break;
            case RaftMessageKind.Heartbeat:
                writer.WriteFixed(Beat.SentAtFieldNumber, (ulong)_message.SentAt.Nanoseconds);
                writer.Write(Beat.CommitFieldNumber, _message.Commit.Value);
                writer.Write(Beat.MatchFieldNumber, _message.Match.Value);
                writer.Write(Beat.HandoversFieldNumber, _message.Handovers);
                writer.WriteFixed(Beat.NewcomerFieldNumber, _message.Context);
                break;
            default:
                writer.WriteFixed(BeatAnswer.SentAtFieldNumber, (ulong)_message.SentAt.Nanoseconds);
                writer.Write(BeatAnswer.ReceivedFieldNumber, _message.Received.Value);
                writer.Write(BeatAnswer.MatchFieldNumber, _message.Match.Value);
                writer.WriteFixed(BeatAnswer.NewcomerFieldNumber, _message.Context);
                writer.Write(BeatAnswer.PatienceUsFieldNumber, PeerCodec.Microseconds(_message.Patience));
                break;
        }
    }

    private static int Number(RaftMessageKind kind) => kind switch
    {
        RaftMessageKind.AppendRequest => PeerEnvelope.AppendFieldNumber,
        RaftMessageKind.AppendResponse => PeerEnvelope.AppendAnswerFieldNumber,
        RaftMessageKind.Heartbeat => PeerEnvelope.BeatFieldNumber,
        RaftMessageKind.HeartbeatResponse => PeerEnvelope.BeatAnswerFieldNumber,
        _ => 0,
    };

    private static int SizeOfContent(in RaftMessage message) => message.Kind switch
    {
        RaftMessageKind.AppendRequest => FieldWriter.LengthOf(Append.PrevIndexFieldNumber, message.Index.Value)
            + FieldWriter.LengthOf(Append.PrevTermFieldNumber, message.LogTerm.Value)
            + FieldWriter.LengthOf(Append.CommitFieldNumber, message.Commit.Value)
            + SizeOfEntries(message.Entries),
        RaftMessageKind.AppendResponse => FieldWriter.LengthOf(AppendAnswer.RejectedFieldNumber, message.Rejected ? 1u : 0)
            + FieldWriter.LengthOf(AppendAnswer.IndexFieldNumber, message.Index.Value)
            + FieldWriter.LengthOf(AppendAnswer.HintIndexFieldNumber, message.HintIndex.Value)
            + FieldWriter.LengthOf(AppendAnswer.HintTermFieldNumber, message.HintTerm.Value),
        RaftMessageKind.Heartbeat => FieldWriter.LengthOfFixed(Beat.SentAtFieldNumber, (ulong)message.SentAt.Nanoseconds)
            + FieldWriter.LengthOf(Beat.CommitFieldNumber, message.Commit.Value)
            + FieldWriter.LengthOf(Beat.MatchFieldNumber, message.Match.Value)
            + FieldWriter.LengthOf(Beat.HandoversFieldNumber, message.Handovers)
            + FieldWriter.LengthOfFixed(Beat.NewcomerFieldNumber, message.Context),
        RaftMessageKind.HeartbeatResponse =>
            FieldWriter.LengthOfFixed(BeatAnswer.SentAtFieldNumber, (ulong)message.SentAt.Nanoseconds)
            + FieldWriter.LengthOf(BeatAnswer.ReceivedFieldNumber, message.Received.Value)
            + FieldWriter.LengthOf(BeatAnswer.MatchFieldNumber, message.Match.Value)
            + FieldWriter.LengthOfFixed(BeatAnswer.NewcomerFieldNumber, message.Context)
            + FieldWriter.LengthOf(BeatAnswer.PatienceUsFieldNumber, PeerCodec.Microseconds(message.Patience)),
        _ => 0,
    };

    private static int SizeOfEntries(in EntryRange entries)
    {
        int size = 0;
        foreach (ref readonly LogEntry entry in entries.Span)
        {
            size += FieldWriter.LengthOfMessage(Append.EntriesFieldNumber, SizeOf(entry));
        }

        return size;
    }

    private static int SizeOf(in LogEntry entry) =>
        FieldWriter.LengthOf(Entry.IndexFieldNumber, entry.Index.Value)
        + FieldWriter.LengthOf(Entry.TermFieldNumber, entry.Term.Value)
        + FieldWriter.LengthOf(Entry.KindFieldNumber, (ulong)entry.Kind)
        + (entry.Payload.IsEmpty ? 0 : FieldWriter.LengthOfMessage(Entry.PayloadFieldNumber, entry.Payload.Length));

    private void WriteAppend(ref FieldWriter writer)
    {
        writer.Write(Append.PrevIndexFieldNumber, _message.Index.Value);
        writer.Write(Append.PrevTermFieldNumber, _message.LogTerm.Value);
        writer.Write(Append.CommitFieldNumber, _message.Commit.Value);
        foreach (ref readonly LogEntry entry in _message.Entries.Span)
        {
            writer.BeginMessage(Append.EntriesFieldNumber, SizeOf(entry));
            writer.Write(Entry.IndexFieldNumber, entry.Index.Value);
            writer.Write(Entry.TermFieldNumber, entry.Term.Value);
            writer.Write(Entry.KindFieldNumber, (ulong)entry.Kind);
            writer.Write(Entry.PayloadFieldNumber, entry.Payload.Span);
        }
    }
}
