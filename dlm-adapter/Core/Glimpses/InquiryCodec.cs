using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>The messages of inquiries, to and from their Protocol Buffers form.</summary>
internal static class InquiryCodec
{
    public static void Write(LockMessageBody body, Proto.LockSpaceMessage wire)
    {
        switch (body)
        {
            case LockMessageBody.Survey survey:
                wire.Survey = new Proto.Survey
                {
                    Inquiry = survey.Inquiry,
                    Number = survey.Number,
                    Topic = (uint)survey.Topic,
                    Tokens = survey.Tokens,
                };
                break;
            case LockMessageBody.Surveyed surveyed:
                wire.Surveyed = new Proto.Surveyed { Inquiry = surveyed.Inquiry, Report = Write(surveyed.Report) };
                break;
            case LockMessageBody.AskWriter ask:
                wire.AskWriter = new Proto.AskWriter { Inquiry = ask.Inquiry, Number = ask.Number, Token = ask.Token.Value };
                break;
            case LockMessageBody.WriterAnswered answered:
                wire.WriterAnswered = new Proto.WriterAnswered
                {
                    Inquiry = answered.Inquiry,
                    Number = answered.Number,
                    Outcome = (uint)answered.Answer.Outcome,
                    Value = BodyWriter.Write(answered.Answer.Value),
                    ValueValid = answered.Answer.IsValueValid,
                };
                break;
            default:
                Invariant.Check(false, "every kind of message has a wire form");
                break;
        }
    }

    public static LockMessageBody Read(Proto.Survey wire) => new LockMessageBody.Survey(
        wire.Inquiry,
        BodyReader.Positive(wire.Number, "number"),
        (InquiryTopic)AtMost(wire.Topic, (uint)InquiryTopic.Tokens, "topic"),
        AtMost(wire.Tokens, MasterReport.MaxTokens, "number of tokens"));

    public static LockMessageBody Read(Proto.Surveyed wire) =>
        new LockMessageBody.Surveyed(wire.Inquiry, wire.Report is { } report ? Read(report) : null);

    public static LockMessageBody Read(Proto.AskWriter wire) =>
        new LockMessageBody.AskWriter(wire.Inquiry, BodyReader.Positive(wire.Number, "number"), new FencingToken(wire.Token));

    public static LockMessageBody Read(Proto.WriterAnswered wire) => new LockMessageBody.WriterAnswered(
        wire.Inquiry,
        BodyReader.Positive(wire.Number, "number"),
        new WriterAnswer(
            (WriterOutcome)AtMost(wire.Outcome, (uint)WriterOutcome.TooOld, "outcome"),
            BodyReader.Value(wire.Value),
            wire.ValueValid));

    private static Proto.MasterReport? Write(MasterReport? report) => report is null ? null : new Proto.MasterReport
    {
        Writers = { report.Writers.Select(Write) },
        HasMoreWriters = report.HasMoreWriters,
        Value = BodyWriter.Write(report.Value),
        ValueValid = report.IsValueValid,
        BlockedMode = (uint)report.Blocked,
        FirstToken = report.FirstToken.Value,
    };

    private static Proto.Writer Write(Writer writer) => new()
    {
        Member = writer.Id.Owner.Value,
        Number = writer.Id.Number,
        Mode = (uint)writer.Mode,
        Token = writer.Token.Value,
        Range = writer.Range is { } range ? RangeCodec.Write(new RangeTerms(range)) : null,
    };

    private static MasterReport Read(Proto.MasterReport wire)
    {
        AtMost((uint)wire.Writers.Count, MasterReport.MaxWriters, "number of writers");
        return new MasterReport
        {
            Writers = [.. wire.Writers.Select(ReadWriter)],
            HasMoreWriters = wire.HasMoreWriters,
            Value = BodyReader.Value(wire.Value),
            IsValueValid = wire.ValueValid,
            Blocked = BodyReader.Mode(wire.BlockedMode),
            FirstToken = new FencingToken(wire.FirstToken),
        };
    }

    private static Writer ReadWriter(Proto.Writer wire) => new(
        new LockId(new MemberId(BodyReader.Positive(wire.Member, "member")), BodyReader.Positive(wire.Number, "number")),
        BodyReader.Mode(wire.Mode),
        new FencingToken(wire.Token))
    {
        Range = RangeCodec.Read(wire.Range)?.Range,
    };

    private static uint AtMost(uint value, uint max, string what) => value <= max ? value : throw BodyReader.Bad(what, value);
}
