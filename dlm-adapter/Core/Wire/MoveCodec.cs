using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>What is said while a tree moves, to and from its Protocol Buffers form.</summary>
internal static class MoveCodec
{
    private const LockAttributes CarriedAttributes = LockAttributes.Demoted | LockAttributes.UsesValue;

    public static void Write(LockMessageBody body, Proto.LockSpaceMessage wire)
    {
        switch (body)
        {
            case LockMessageBody.Pause pause:
                wire.Pause = new Proto.Pause { Resource = pause.Resource.Text, Move = pause.Move };
                break;
            case LockMessageBody.Paused paused:
                wire.Paused = new Proto.Pause { Resource = paused.Resource.Text, Move = paused.Move };
                break;
            case LockMessageBody.TreeBlock block:
                Invariant.Check(block.Locks.Count <= LockMessageCodec.MaxBatch, "a batch of locks fits one message");
                wire.TreeBlock = new Proto.TreeBlock { Resource = block.Resource.Text };
                wire.TreeBlock.Locks.AddRange(block.Locks.Select(Write));
                break;
            case LockMessageBody.TreeEnd end:
                wire.TreeEnd = new Proto.TreeEnd { Resource = end.Resource.Text, TokenCounter = end.TokenCounter };
                wire.TreeEnd.Members.AddRange(end.Members.Select(member => member.Value));
                break;
            case LockMessageBody.TakeOver taken:
                wire.TakeOver = new Proto.TakeOver { Resource = taken.Resource.Text, Former = taken.Former.Value };
                break;
            case LockMessageBody.Moved moved:
                wire.Moved = new Proto.Lookup { Resource = moved.Resource.Text };
                break;
            default:
                Invariant.Check(false, "every kind of message has a wire form");
                break;
        }
    }

    /// <summary>Null when it is none of these.</summary>
    public static LockMessageBody? Read(Proto.LockSpaceMessage wire) => wire.BodyCase switch
    {
        Proto.LockSpaceMessage.BodyOneofCase.Pause => new LockMessageBody.Pause(BodyReader.Name(wire.Pause.Resource), wire.Pause.Move),
        Proto.LockSpaceMessage.BodyOneofCase.Paused => new LockMessageBody.Paused(BodyReader.Name(wire.Paused.Resource), wire.Paused.Move),
        Proto.LockSpaceMessage.BodyOneofCase.TreeBlock => new LockMessageBody.TreeBlock(BodyReader.Name(wire.TreeBlock.Resource), Locks(wire.TreeBlock)),
        Proto.LockSpaceMessage.BodyOneofCase.TreeEnd => new LockMessageBody.TreeEnd(
            BodyReader.Name(wire.TreeEnd.Resource), BodyReader.Counter(wire.TreeEnd.TokenCounter), [.. wire.TreeEnd.Members.Select(Member)]),
        Proto.LockSpaceMessage.BodyOneofCase.TakeOver => new LockMessageBody.TakeOver(
            BodyReader.Name(wire.TakeOver.Resource), Member(wire.TakeOver.Former)),
        Proto.LockSpaceMessage.BodyOneofCase.Moved => new LockMessageBody.Moved(BodyReader.Name(wire.Moved.Resource)),
        _ => null,
    };

    private static MovedLock[] Locks(Proto.TreeBlock wire)
    {
        BodyReader.CheckBatch(wire.Locks.Count);
        return [.. wire.Locks.Select(Read)];
    }

    public static Proto.MovedLock Write(MovedLock moved)
    {
        LockRecord record = moved.Record;
        return new Proto.MovedLock
        {
            Resource = record.Resource.Text,
            Member = record.Id.Owner.Value,
            Number = record.Id.Number,
            ParentMember = record.Parent.Owner.Value,
            ParentNumber = record.Parent.Number,
            State = (uint)record.State,
            Granted = (uint)record.Granted,
            Requested = (uint)record.Requested,
            Flags = (uint)(record.Flags & BodyReader.CarriedFlags),
            Attributes = (uint)(record.Attributes & CarriedAttributes),
            Told = record.Told,
            Operation = record.Operation,
            Token = record.Token.Value,
            Value = BodyWriter.Write(moved.Value),
            ValueSequence = moved.ValueSequence,
            ValueNotValid = moved.ValueNotValid,
            Range = RangeCodec.Write(record.Range),
        };
    }

    public static MovedLock Read(Proto.MovedLock wire)
    {
        var record = new LockRecord(
            BodyReader.Name(wire.Resource),
            new LockId(Member(wire.Member), BodyReader.Positive(wire.Number, "number")),
            wire.ParentNumber == 0 ? default : new LockId(Member(wire.ParentMember), wire.ParentNumber),
            wire.State <= (uint)TableLockState.Waiting ? (TableLockState)wire.State : throw BodyReader.Bad("state of a lock", wire.State),
            BodyReader.Mode(wire.Granted),
            BodyReader.Mode(wire.Requested),
            BodyReader.Flags(wire.Flags),
            (wire.Attributes & ~(uint)CarriedAttributes) == 0 ? (LockAttributes)wire.Attributes : throw BodyReader.Bad("set of attributes", wire.Attributes),
            wire.Told < 1 << ((int)LockMode.EX + 1) ? (byte)wire.Told : throw BodyReader.Bad("set of modes", wire.Told),
            BodyReader.Operation(wire.Operation),
            new FencingToken(wire.Token),
            TimeLeft: null)
        {
            Range = RangeCodec.Read(wire.Range),
        };
        return new MovedLock(record)
        {
            Value = BodyReader.Value(wire.Value),
            ValueSequence = wire.ValueSequence,
            ValueNotValid = wire.ValueNotValid,
        };
    }

    private static MemberId Member(ulong value) => new(BodyReader.Positive(value, "member"));
}
