using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>Glimpses and their answers, to and from the wire.</summary>
internal static class GlimpseProtocol
{
    public static Glimpsed ToWire(this LockGlimpse glimpse, ulong request) => new()
    {
        Request = request,
        Stored = ByteString.CopyFrom(glimpse.Stored.Span),
        StoredValid = glimpse.IsStoredValid,
        HasMoreWriters = glimpse.HasMoreWriters,
        Writers =
        {
            glimpse.Writers.Select(writer => new WriterValue
            {
                Reply = (WriterReply)((int)writer.Outcome + 1),
                Node = writer.Node,
                Token = writer.Token.Value,
                Range = writer.Range == LockRange.Whole ? null : new RangeTerms(writer.Range).ToWire(),
                Value = ByteString.CopyFrom(writer.Value.Span),
                ValueValid = writer.IsValueValid,
            }),
        },
    };

    /// <summary>The result; or throws the failure that it reports.</summary>
    public static LockGlimpse ToGlimpse(this Glimpsed wire) => wire.Failure switch
    {
        GlimpseFailure.Unspecified =>
            new LockGlimpse(wire.Stored.Memory, wire.StoredValid, [.. wire.Writers.Select(ToWriter)], wire.HasMoreWriters),
        GlimpseFailure.TimedOut => throw new LockTimeoutException(wire.Text),
        GlimpseFailure.Unsupported => throw new NotSupportedException(wire.Text),
        GlimpseFailure.Invalid => throw new ArgumentException(wire.Text),
        _ => throw new LockRefusedException(wire.Text),
    };

    public static PresentValue ToWire(this WriterAnswer answer, ulong question) => new()
    {
        Question = question,
        Reply = (WriterReply)answer.Outcome,
        Value = answer.Value.ToWire(),
        ValueValid = answer.IsValueValid,
    };

    /// <exception cref="InvalidDataException">The reply is none that a client gives, or the value is too long.</exception>
    public static WriterAnswer ToAnswer(this PresentValue wire, int valueBlockSize) => wire.Reply switch
    {
        WriterReply.Unspecified => default,
        WriterReply.Failed => new WriterAnswer(WriterOutcome.Failed),
        WriterReply.Answered when wire.Value.Length <= valueBlockSize =>
            new WriterAnswer(WriterOutcome.Answered, ValueContents.Copy(wire.Value.Span), wire.ValueValid),
        _ => throw new InvalidDataException(
            $"a glimpse was answered with reply {(int)wire.Reply} and {wire.Value.Length} bytes; "
            + $"the reply is 0, 1 or 3, and the value has at most {valueBlockSize} bytes"),
    };

    // A reply of a later release means, to this one, that there is no value.
    private static GlimpsedWriter ToWriter(WriterValue wire) => new(
        wire.Reply is >= WriterReply.Answered and <= WriterReply.TooOld
            ? (GlimpseOutcome)((int)wire.Reply - 1)
            : GlimpseOutcome.Failed,
        wire.Node,
        new FencingToken(wire.Token),
        wire.Range.ToTerms()?.Range ?? LockRange.Whole,
        wire.Value.Memory,
        wire.ValueValid);
}
