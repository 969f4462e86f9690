using Google.Protobuf;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Message bodies to their Protocol Buffers form; see <see cref="HoldingCodec"/> for the one that is not here.</summary>
internal static class BodyWriter
{
    public static void Write(LockMessageBody body, Proto.LockSpaceMessage wire)
    {
        switch (body)
        {
            case LockMessageBody.Lookup lookup:
                wire.Lookup = new Proto.Lookup { Resource = lookup.Resource.Text, IsUnused = lookup.IsUnused };
                break;
            case LockMessageBody.MasterIs found:
                wire.MasterIs = new Proto.MasterIs
                {
                    Resource = found.Resource.Text,
                    Master = found.Master.Value,
                    TokenFloor = found.TokenFloor,
                };
                break;
            case LockMessageBody.Forget forget:
                wire.Forget = new Proto.Forget { Resource = forget.Resource.Text, TokenFloor = forget.TokenFloor };
                break;
            case LockMessageBody.Request request:
                wire.Request = new Proto.Request
                {
                    Resource = request.Resource.Text,
                    Number = request.Number,
                    Operation = request.Operation,
                    Mode = (uint)request.Mode,
                    Flags = (uint)request.Flags,
                    Parent = request.Parent,
                    Range = RangeCodec.Write(request.Range),
                    Repeats = request.Repeats,
                };
                break;
            case LockMessageBody.Convert convert:
                wire.Convert = new Proto.Convert
                {
                    Number = convert.Number,
                    Operation = convert.Operation,
                    Mode = (uint)convert.Mode,
                    Flags = (uint)convert.Flags,
                    Value = Write(convert.Value),
                };
                break;
            case LockMessageBody.Cancel cancel:
                wire.Cancel = new Proto.Cancel { Number = cancel.Number, Operation = cancel.Operation };
                break;
            case LockMessageBody.Unlock unlock:
                wire.Unlock = new Proto.Unlock { Number = unlock.Number, Flags = (uint)unlock.Flags, Value = Write(unlock.Value) };
                break;
            case LockMessageBody.Completed completed:
                wire.Completed = new Proto.Completed
                {
                    Number = completed.Number,
                    Operation = completed.Operation,
                    Status = (uint)completed.Status,
                    Mode = (uint)completed.Mode,
                    Token = completed.Token.Value,
                    Demoted = completed.Demoted,
                    Value = Write(completed.Value),
                    ValueSequence = completed.ValueSequence,
                    ValueNotValid = completed.ValueNotValid,
                    IsEarly = completed.IsEarly,
                    Range = RangeCodec.Write(completed.Range),
                    Obstacles = { TryCodec.Write(completed.Obstacles) },
                };
                if (completed.Deadlock is { } deadlock)
                {
                    wire.Completed.Deadlock.AddRange(EdgeCodec.Write(deadlock));
                }

                break;
            case LockMessageBody.AskUse ask:
                wire.AskUse = TryCodec.Write(ask);
                break;
            case LockMessageBody.UseAnswered answer:
                wire.UseAnswered = TryCodec.Write(answer);
                break;
            case LockMessageBody.NotMaster refused:
                wire.NotMaster = new() { Number = refused.Number, Operation = refused.Operation, Repeats = refused.Repeats };
                break;
            case LockMessageBody.AskName asked:
                wire.AskName = new() { Resource = asked.Resource.Text };
                break;
            case LockMessageBody.NameAnswered answer:
                wire.NameAnswered = new() { Resource = answer.Resource.Text, Use = (uint)answer.Use };
                break;
            case LockMessageBody.CheckLocks asked:
                wire.CheckLocks = new() { Numbers = { asked.Numbers } };
                break;
            case LockMessageBody.LocksMissing missing:
                wire.LocksMissing = new() { Numbers = { missing.Numbers } };
                break;
            case LockMessageBody.Blocking blocking:
                wire.Blocking = new Proto.Blocking { Number = blocking.Number, BlockedMode = (uint)blocking.BlockedMode };
                break;
            case LockMessageBody.Survey or LockMessageBody.Surveyed or LockMessageBody.AskWriter or LockMessageBody.WriterAnswered:
                InquiryCodec.Write(body, wire);
                break;
            case LockMessageBody.TestimonyPart part:
                wire.TestimonyPart = new() { Part = ByteString.CopyFrom(part.Bytes.Span), IsLast = part.IsLast };
                wire.TestimonyPart.IsOwnDeclaration = part.IsOwnDeclaration;
                break;
            case LockMessageBody.PhaseDone done:
                wire.PhaseDone = new Proto.PhaseDone
                {
                    Phase = (uint)done.Phase - 1,
                    LastCompleted = done.LastCompleted.Value,
                    MasteringSince = done.MasteringSince.Value,
                    ValueBlockSize = (uint)done.ValueBlockSize,
                    Needs = (long)done.Needs,
                };
                break;
            case LockMessageBody.Probe probe:
                wire.Probe = new Proto.Probe { Search = probe.Search };
                wire.Probe.Edges.AddRange(EdgeCodec.Write(probe.Edges));
                wire.Probe.Blockers.AddRange(EdgeCodec.Write(probe.Blockers));
                break;
            case LockMessageBody.Confirm confirm:
                wire.Confirm = new Proto.Confirm { Step = (uint)confirm.Step, Role = (uint)confirm.Role };
                wire.Confirm.Cycle.AddRange(EdgeCodec.Write(confirm.Cycle));
                break;
            case LockMessageBody.Introduction introduction:
                wire.Introduction = MemberCodec.Write(introduction);
                break;
            case LockMessageBody.PhasePassed passed:
                wire.PhasePassed = MemberCodec.Write(passed);
                break;
            case LockMessageBody.Mastered or LockMessageBody.Holding or LockMessageBody.Unsettled:
                WriteBatch(body, wire);
                break;
            default:
                MoveCodec.Write(body, wire);
                break;
        }
    }

    private static void WriteBatch(LockMessageBody body, Proto.LockSpaceMessage wire)
    {
        switch (body)
        {
            case LockMessageBody.Mastered mastered:
                Invariant.Check(mastered.Resources.Count <= LockMessageCodec.MaxBatch, "a batch of names fits one message");
                wire.Mastered = new Proto.Mastered();
                wire.Mastered.Resources.AddRange(mastered.Resources.Select(name => name.Text));
                break;
            case LockMessageBody.Holding holding:
                wire.Holding = new() { Locks = { holding.Locks.Select(Write) } };
                break;
            case LockMessageBody.Unsettled unsettled:
                Invariant.Check(unsettled.Resources.Count <= LockMessageCodec.MaxBatch, "a batch of names fits one message");
                wire.Unsettled = new Proto.Mastered();
                wire.Unsettled.Resources.AddRange(unsettled.Resources.Select(name => name.Text));
                break;
            default:
                Invariant.Check(false, "every kind of message has a wire form");
                break;
        }
    }

    private static Proto.AdoptedLock Write(AdoptedLock held)
    {
        Proto.AdoptedLock wire = new()
        {
            Resource = held.Resource.Text,
            Number = held.Number,
            Granted = (uint)held.Granted,
            Token = held.Token.Value,
            Operation = held.Operation,
            Flags = (uint)held.Flags,
            Value = Write(held.Value),
            ValueSequence = held.ValueSequence,
            Parent = held.Parent,
            Range = RangeCodec.Write(held.Range),
        };
        if (held.Requested is { } requested)
        {
            wire.Requested = (uint)requested;
        }

        return wire;
    }

    // The bytes never change, so they need no copy.
    internal static ByteString Write(ValueContents value) =>
        value.IsNone ? ByteString.Empty : UnsafeByteOperations.UnsafeWrap(value.Memory);
}
