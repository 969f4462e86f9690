using Cluster.Consensus;
using Cluster.Protobuf;

namespace Cluster.Runtime.Wire;

/// <summary>
/// Reads the messages that flow all the time without making objects of them; payloads stay where they arrived. Knows only the form
/// that <see cref="RaftFrame"/> writes: anything else (a field it does not know, one that comes twice, damage) is left to
/// <see cref="PeerCodec"/>, so that every message has one meaning.
/// </summary>
internal static class RaftFrameReader
{
    private const uint Varint = 0;
    private const uint Fixed64 = 1;
    private const uint Delimited = 2;

    /// <summary>Reads a message.</summary>
    /// <param name="body">The frame's body; payloads of entries go on using it.</param>
    /// <param name="message">The message.</param>
    /// <returns>False when it is not of a kind or form known here.</returns>
    public static bool TryRead(ReadOnlyMemory<byte> body, out RaftMessage message)
    {
        message = default;
        var fields = new FieldReader(body.Span);
        uint from = 0, to = 0;
        ulong term = 0, session = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (PeerEnvelope.FeatureLevelFieldNumber << 3) | Varint => fields.TryRead(out uint _),
                (PeerEnvelope.FromFieldNumber << 3) | Varint => fields.TryRead(out from),
                (PeerEnvelope.ToFieldNumber << 3) | Varint => fields.TryRead(out to),
                (PeerEnvelope.TermFieldNumber << 3) | Varint => fields.TryRead(out term),
                (PeerEnvelope.SessionFieldNumber << 3) | Varint => fields.TryRead(out session),

                // The content must be last: the generated parser may merge it with what follows, or replace it.
                _ => fields.TrySlice(body, out ReadOnlyMemory<byte> content) && fields.IsAtEnd
                    && TryReadContent(tag, content, out message),
            };
            if (!isRead)
            {
                return false;
            }
        }

        message = message with { From = new NodeId(from), To = new NodeId(to), Term = new Term(term), Session = session };
        return message.Kind != RaftMessageKind.None;
    }

    private static bool TryReadContent(ulong tag, ReadOnlyMemory<byte> content, out RaftMessage message)
    {
        message = tag switch
        {
            (PeerEnvelope.AppendFieldNumber << 3) | Delimited => ReadAppend(content),
            (PeerEnvelope.AppendAnswerFieldNumber << 3) | Delimited => ReadAppendAnswer(content.Span),
            (PeerEnvelope.BeatFieldNumber << 3) | Delimited => ReadBeat(content.Span),
            (PeerEnvelope.BeatAnswerFieldNumber << 3) | Delimited => ReadBeatAnswer(content.Span),
            _ => default,
        };
        return message.Kind != RaftMessageKind.None;
    }

    private static RaftMessage ReadAppend(ReadOnlyMemory<byte> content)
    {
        const ulong EntryTag = (Append.EntriesFieldNumber << 3) | Delimited;
        var fields = new FieldReader(content.Span);
        ulong prevIndex = 0, prevTerm = 0, commit = 0;
        int count = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (Append.PrevIndexFieldNumber << 3) | Varint => fields.TryRead(out prevIndex),
                (Append.PrevTermFieldNumber << 3) | Varint => fields.TryRead(out prevTerm),
                (Append.CommitFieldNumber << 3) | Varint => fields.TryRead(out commit),
                EntryTag => fields.TryRead(out ReadOnlySpan<byte> _),
                _ => false,
            };
            if (!isRead)
            {
                return default;
            }

            count += tag == EntryTag ? 1 : 0;
        }

        var entries = new LogEntry[count];
        fields = new FieldReader(content.Span);
        for (int next = 0; next < count;)
        {
            bool isRead = fields.TryRead(out ulong tag) && (tag == EntryTag
                ? fields.TrySlice(content, out ReadOnlyMemory<byte> entry) && TryReadEntry(entry, out entries[next++])
                : fields.TryRead(out ulong _));
            if (!isRead)
            {
                return default;
            }
        }

        return RaftMessage.AppendRequest(
            default, default, default, new LogIndex(prevIndex), new Term(prevTerm), new LogIndex(commit), entries);
    }

    private static bool TryReadEntry(ReadOnlyMemory<byte> content, out LogEntry entry)
    {
        entry = default;
        var fields = new FieldReader(content.Span);
        ulong index = 0, term = 0;
        uint kind = 0;
        ReadOnlyMemory<byte> payload = default;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (Entry.IndexFieldNumber << 3) | Varint => fields.TryRead(out index),
                (Entry.TermFieldNumber << 3) | Varint => fields.TryRead(out term),
                (Entry.KindFieldNumber << 3) | Varint => fields.TryRead(out kind),
                (Entry.PayloadFieldNumber << 3) | Delimited => fields.TrySlice(content, out payload),
                _ => false,
            };
            if (!isRead)
            {
                return false;
            }
        }

        entry = new LogEntry(new LogIndex(index), new Term(term), (EntryKind)kind, payload);
        return kind is >= (uint)EntryKind.Barrier and <= (uint)EntryKind.Configuration;
    }

    private static RaftMessage ReadAppendAnswer(ReadOnlySpan<byte> content)
    {
        var fields = new FieldReader(content);
        ulong rejected = 0, index = 0, hintIndex = 0, hintTerm = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (AppendAnswer.RejectedFieldNumber << 3) | Varint => fields.TryRead(out rejected),
                (AppendAnswer.IndexFieldNumber << 3) | Varint => fields.TryRead(out index),
                (AppendAnswer.HintIndexFieldNumber << 3) | Varint => fields.TryRead(out hintIndex),
                (AppendAnswer.HintTermFieldNumber << 3) | Varint => fields.TryRead(out hintTerm),
                _ => false,
            };
            if (!isRead)
            {
                return default;
            }
        }

        RaftMessage answer = RaftMessage.AppendResponse(default, default, default, new LogIndex(index));
        return answer with { Rejected = rejected != 0, HintIndex = new LogIndex(hintIndex), HintTerm = new Term(hintTerm) };
    }

    private static RaftMessage ReadBeat(ReadOnlySpan<byte> content)
    {
        var fields = new FieldReader(content);
        ulong sentAt = 0, commit = 0, match = 0, newcomer = 0;
        uint handovers = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (Beat.SentAtFieldNumber << 3) | Fixed64 => fields.TryReadFixed(out sentAt),
                (Beat.CommitFieldNumber << 3) | Varint => fields.TryRead(out commit),
                (Beat.MatchFieldNumber << 3) | Varint => fields.TryRead(out match),
                (Beat.HandoversFieldNumber << 3) | Varint => fields.TryRead(out handovers),
                (Beat.NewcomerFieldNumber << 3) | Fixed64 => fields.TryReadFixed(out newcomer),
                _ => false,
            };
            if (!isRead)
            {
                return default;
            }
        }

        RaftMessage beat = RaftMessage.Heartbeat(
            default, default, default, new MonotonicTime((long)sentAt), new LogIndex(commit), new LogIndex(match));
        return beat with { Handovers = handovers, Context = newcomer };
    }

    private static RaftMessage ReadBeatAnswer(ReadOnlySpan<byte> content)
    {
        var fields = new FieldReader(content);
        ulong sentAt = 0, received = 0, match = 0, newcomer = 0;
        uint patience = 0;
        while (!fields.IsAtEnd)
        {
            bool isRead = fields.TryRead(out ulong tag) && tag switch
            {
                (BeatAnswer.SentAtFieldNumber << 3) | Fixed64 => fields.TryReadFixed(out sentAt),
                (BeatAnswer.ReceivedFieldNumber << 3) | Varint => fields.TryRead(out received),
                (BeatAnswer.MatchFieldNumber << 3) | Varint => fields.TryRead(out match),
                (BeatAnswer.NewcomerFieldNumber << 3) | Fixed64 => fields.TryReadFixed(out newcomer),
                (BeatAnswer.PatienceUsFieldNumber << 3) | Varint => fields.TryRead(out patience),
                _ => false,
            };
            if (!isRead)
            {
                return default;
            }
        }

        RaftMessage answer = RaftMessage.HeartbeatResponse(
            default, default, default, new MonotonicTime((long)sentAt), new LogIndex(received), new LogIndex(match));
        return answer with { Context = newcomer, Patience = TimeSpan.FromMicroseconds(patience) };
    }
}
