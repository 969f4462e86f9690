using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>
/// Message bodies from their Protocol Buffers form; every value is checked, for the sender may be broken or strange.
/// </summary>
internal static class BodyReader
{
    /// <summary>
    /// What members of a lock space understand from each other. The table knows more; to carry that takes more than its flags.
    /// </summary>
    internal const LockFlags CarriedFlags = (LockFlags)0x3FF | LockFlags.AltPr | LockFlags.AltCw;

    public static LockMessageBody? Read(Proto.LockSpaceMessage wire) => wire.BodyCase switch
    {
        Proto.LockSpaceMessage.BodyOneofCase.None => null,
        Proto.LockSpaceMessage.BodyOneofCase.Lookup => new LockMessageBody.Lookup(Name(wire.Lookup.Resource))
        {
            IsUnused = wire.Lookup.IsUnused,
        },
        Proto.LockSpaceMessage.BodyOneofCase.MasterIs => new LockMessageBody.MasterIs(
            Name(wire.MasterIs.Resource),
            new MemberId(Positive(wire.MasterIs.Master, "master")),
            Counter(wire.MasterIs.TokenFloor)),
        Proto.LockSpaceMessage.BodyOneofCase.Forget => new LockMessageBody.Forget(
            Name(wire.Forget.Resource), Counter(wire.Forget.TokenFloor)),
        Proto.LockSpaceMessage.BodyOneofCase.Request => new LockMessageBody.Request(
            Name(wire.Request.Resource),
            Positive(wire.Request.Number, "number"),
            Operation(wire.Request.Operation),
            Mode(wire.Request.Mode),
            Flags(wire.Request.Flags))
        {
            Parent = wire.Request.Parent,
            Range = RangeCodec.Read(wire.Request.Range),
            Repeats = wire.Request.Repeats,
        },
        Proto.LockSpaceMessage.BodyOneofCase.Convert => new LockMessageBody.Convert(
            Positive(wire.Convert.Number, "number"),
            Operation(wire.Convert.Operation),
            Mode(wire.Convert.Mode),
            Flags(wire.Convert.Flags))
        {
            Value = Value(wire.Convert.Value),
        },
        Proto.LockSpaceMessage.BodyOneofCase.Cancel => new LockMessageBody.Cancel(
            Positive(wire.Cancel.Number, "number"), Operation(wire.Cancel.Operation)),
        Proto.LockSpaceMessage.BodyOneofCase.Unlock => new LockMessageBody.Unlock(Positive(wire.Unlock.Number, "number"))
        {
            Flags = Flags(wire.Unlock.Flags),
            Value = Value(wire.Unlock.Value),
        },
        Proto.LockSpaceMessage.BodyOneofCase.Completed => new LockMessageBody.Completed(
            Positive(wire.Completed.Number, "number"),
            Operation(wire.Completed.Operation),
            Status(wire.Completed.Status),
            Mode(wire.Completed.Mode),
            new FencingToken(wire.Completed.Token),
            wire.Completed.Demoted,
            wire.Completed.Deadlock.Count == 0 ? null : EdgeCodec.Read(wire.Completed.Deadlock, endsOpen: false))
        {
            Value = Value(wire.Completed.Value),
            ValueSequence = wire.Completed.ValueSequence,
            ValueNotValid = wire.Completed.ValueNotValid,
            IsEarly = wire.Completed.IsEarly,
            Range = RangeCodec.Read(wire.Completed.Range),
            Obstacles = TryCodec.Read(wire.Completed.Obstacles),
        },
        Proto.LockSpaceMessage.BodyOneofCase.AskUse => TryCodec.Read(wire.AskUse),
        Proto.LockSpaceMessage.BodyOneofCase.UseAnswered => TryCodec.Read(wire.UseAnswered),
        Proto.LockSpaceMessage.BodyOneofCase.NotMaster => new LockMessageBody.NotMaster(
            Positive(wire.NotMaster.Number, "number"), Operation(wire.NotMaster.Operation))
        {
            Repeats = wire.NotMaster.Repeats,
        },
        Proto.LockSpaceMessage.BodyOneofCase.AskName => new LockMessageBody.AskName(Name(wire.AskName.Resource)),
        Proto.LockSpaceMessage.BodyOneofCase.NameAnswered => new LockMessageBody.NameAnswered(
            Name(wire.NameAnswered.Resource),
            wire.NameAnswered.Use <= (uint)NameUse.Mastered ? (NameUse)wire.NameAnswered.Use : NameUse.Unknown),
        Proto.LockSpaceMessage.BodyOneofCase.CheckLocks => new LockMessageBody.CheckLocks(Numbers(wire.CheckLocks)),
        Proto.LockSpaceMessage.BodyOneofCase.LocksMissing => new LockMessageBody.LocksMissing(Numbers(wire.LocksMissing)),
        Proto.LockSpaceMessage.BodyOneofCase.Blocking => new LockMessageBody.Blocking(
            Positive(wire.Blocking.Number, "number"), Mode(wire.Blocking.BlockedMode)),
        Proto.LockSpaceMessage.BodyOneofCase.Survey => InquiryCodec.Read(wire.Survey),
        Proto.LockSpaceMessage.BodyOneofCase.Surveyed => InquiryCodec.Read(wire.Surveyed),
        Proto.LockSpaceMessage.BodyOneofCase.AskWriter => InquiryCodec.Read(wire.AskWriter),
        Proto.LockSpaceMessage.BodyOneofCase.WriterAnswered => InquiryCodec.Read(wire.WriterAnswered),
        Proto.LockSpaceMessage.BodyOneofCase.Mastered => new LockMessageBody.Mastered(Names(wire.Mastered)),
        Proto.LockSpaceMessage.BodyOneofCase.Holding => new LockMessageBody.Holding(Locks(wire.Holding)),
        Proto.LockSpaceMessage.BodyOneofCase.PhaseDone => new LockMessageBody.PhaseDone(
            Phase(wire.PhaseDone.Phase),
            new Generation(wire.PhaseDone.LastCompleted),
            new Generation(wire.PhaseDone.MasteringSince),
            (int)Math.Min(wire.PhaseDone.ValueBlockSize, int.MaxValue))
        {
            Needs = (Abilities)wire.PhaseDone.Needs,
        },
        Proto.LockSpaceMessage.BodyOneofCase.Probe => new LockMessageBody.Probe(
            Positive(wire.Probe.Search, "search"),
            EdgeCodec.Read(wire.Probe.Edges, endsOpen: true),
            EdgeCodec.Read(wire.Probe.Blockers)),
        Proto.LockSpaceMessage.BodyOneofCase.Confirm => new LockMessageBody.Confirm(
            EdgeCodec.Read(wire.Confirm.Cycle, endsOpen: false),
            wire.Confirm.Step < wire.Confirm.Cycle.Count ? (int)wire.Confirm.Step : throw Bad("step", wire.Confirm.Step),
            wire.Confirm.Role <= (uint)ConfirmingRole.Master ? (ConfirmingRole)wire.Confirm.Role : throw Bad("role", wire.Confirm.Role)),
        Proto.LockSpaceMessage.BodyOneofCase.Introduction => MemberCodec.Read(wire.Introduction),
        Proto.LockSpaceMessage.BodyOneofCase.PhasePassed => MemberCodec.Read(wire.PhasePassed),
        Proto.LockSpaceMessage.BodyOneofCase.Unsettled => new LockMessageBody.Unsettled(Names(wire.Unsettled)),
        Proto.LockSpaceMessage.BodyOneofCase.TestimonyPart => new LockMessageBody.TestimonyPart(
            wire.TestimonyPart.Part.Memory, wire.TestimonyPart.IsLast, wire.TestimonyPart.IsOwnDeclaration),
        _ => MoveCodec.Read(wire) ?? throw Bad("kind of message", (ulong)wire.BodyCase),
    };

    private static ulong[] Numbers(Proto.LockNumbers wire)
    {
        CheckBatch(wire.Numbers.Count);
        return [.. wire.Numbers.Select(number => Positive(number, "number"))];
    }

    private static ResourceName[] Names(Proto.Mastered wire)
    {
        CheckBatch(wire.Resources.Count);
        var names = new ResourceName[wire.Resources.Count];
        for (int i = 0; i < names.Length; i++)
        {
            names[i] = Name(wire.Resources[i]);
        }

        return names;
    }

    private static AdoptedLock[] Locks(Proto.Holding wire)
    {
        CheckBatch(wire.Locks.Count);
        var locks = new AdoptedLock[wire.Locks.Count];
        for (int i = 0; i < locks.Length; i++)
        {
            Proto.AdoptedLock held = wire.Locks[i];
            locks[i] = Lock(
                held.Resource,
                held.Number,
                held.Granted,
                held.Token,
                held.Operation,
                held.HasRequested ? held.Requested : null,
                held.Flags,
                held.Value.Span,
                held.ValueSequence,
                held.Parent,
                held.Range);
        }

        return locks;
    }

    internal static AdoptedLock Lock(
        string resource,
        ulong number,
        uint granted,
        ulong token,
        uint operation,
        uint? requested,
        uint flags,
        ReadOnlySpan<byte> value,
        ulong valueSequence,
        ulong parent,
        Proto.RangeTerms? range) =>
        new(
            Name(resource),
            Positive(number, "number"),
            Mode(granted),
            new FencingToken(token),
            Operation(operation),
            requested is uint wanted ? Mode(wanted) : null,
            Flags(flags))
        {
            Parent = parent,
            Value = Value(value),
            ValueSequence = valueSequence,
            Range = RangeCodec.Read(range),
        };

    internal static ResourceName Name(string text) => ResourceName.TryCreate(text, out ResourceName name)
        ? name
        : throw new LockMessageFormatException(
            $"a resource name of {text.Length} characters arrived, but one has 1 to {ResourceName.MaxBytes} bytes; close the link");

    internal static ValueContents Value(Google.Protobuf.ByteString bytes) => Value(bytes.Span);

    private static ValueContents Value(ReadOnlySpan<byte> bytes) => bytes.Length <= LockTableOptions.MaxValueBlockSize
        ? ValueContents.Copy(bytes)
        : throw Bad("length of a value block", (ulong)bytes.Length);

    internal static LockMode Mode(uint value) => value <= (uint)LockMode.EX ? (LockMode)value : throw Bad("mode", value);

    internal static LockFlags Flags(uint value) => (value & ~(uint)CarriedFlags) == 0 ? (LockFlags)value : throw Bad("set of flags", value);

    private static LockStatus Status(uint value) =>
        value <= (uint)LockStatus.Lost ? (LockStatus)value : throw Bad("status", value);

    internal static RecoveryPhase Phase(uint value) =>
        value is 1 or 2 ? (RecoveryPhase)(value + 1) : throw Bad("recovery phase", value);

    internal static uint Operation(uint value) => value > 0 ? value : throw Bad("operation", value);

    internal static ulong Positive(ulong value, string what) => value > 0 ? value : throw Bad(what, value);

    internal static ulong Counter(ulong value) => value <= FencingToken.MaxCounter ? value : throw Bad("token counter", value);

    internal static void CheckBatch(int count)
    {
        if (count > LockMessageCodec.MaxBatch)
        {
            throw Bad("number of entries in a batch", (ulong)count);
        }
    }

    internal static LockMessageFormatException Bad(string what, ulong value) =>
        new($"a lock message with the {what} {value} arrived, which this protocol does not know; close the link");
}
