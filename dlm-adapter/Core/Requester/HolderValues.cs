using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>
/// Value blocks at the holder's side. The master has the block; each holder keeps the copy that it was given or has written last,
/// for the master may fail. What a release writes is lost when the master fails before it has it: others then find the block not
/// valid, or gone if nobody held the resource.
/// </content>
public sealed partial class LockSpaceCore
{
    /// <summary>How many bytes a value block has in this lock space.</summary>
    public int ValueBlockSize => _options.ValueBlockSize;

    /// <summary>
    /// The value block as the holder of a lock knows it since its newest grant. None when that was asked for without <see
    /// cref="LockFlags.ValBlk"/>, or when there is no such lock.
    /// </summary>
    /// <param name="id">A lock of this member's.</param>
    /// <param name="isValid">False when the contents are not to be relied on.</param>
    public ValueContents ValueOf(LockId id, out bool isValid)
    {
        HolderValue? known = id.Owner == Self && _locks.TryGetValue(id.Number, out LocalLock? local) ? local.Value : null;
        isValid = known is { IsValid: true, Contents.IsNone: false };
        return known?.Contents ?? default;
    }

    private static bool Writes(ValueTransfer transfer, LockFlags flags) =>
        transfer == ValueTransfer.Written && (flags & (LockFlags.ValBlk | LockFlags.IvValBlk)) == LockFlags.ValBlk;

    private static void SetWriting(LocalLock writer, ValueContents value)
    {
        if (!value.IsNone)
        {
            writer.Value ??= new HolderValue();
        }

        if (writer.Value is { } known)
        {
            known.Writing = value;
        }
    }

    // Before the lock has its new mode.
    private void LearnValue(LocalLock granted, in LockCompletion completion, ValueContents returned)
    {
        if ((granted.Flags & LockFlags.ValBlk) == 0)
        {
            if (granted.Value is { } unused)
            {
                unused.Contents = default; // but the count goes on
            }

            return;
        }

        HolderValue known = granted.Value ??= new HolderValue();
        bool isWritten = granted.IsHeld && ValueBlockRules.OnGrant(granted.Mode, completion.Mode) == ValueTransfer.Written;
        if (!returned.IsNone)
        {
            known.Contents = returned;
            known.Sequence = completion.ValueSequence;
            known.IsValid = !completion.ValueNotValid;
        }
        else if (isWritten && (granted.Flags & LockFlags.IvValBlk) == 0)
        {
            known.Contents = known.Writing;
            known.Sequence = completion.ValueSequence;
            known.IsValid = !completion.ValueNotValid;
        }
        else
        {
            known.IsValid &= !completion.ValueNotValid; // a later write does not make an old copy good
            if (isWritten && known.Contents.IsNone)
            {
                known.Contents = ValueContents.Copy(new byte[ValueBlockSize]); // it may write from now on, but has never read
            }
        }

        known.Writing = default;
    }

    // See LockClaim.Value.
    private AdoptedLock WithValue(AdoptedLock claim, LocalLock local)
    {
        if (local.Value is not { } known || Mutated(LockSpaceMutations.LoseValues))
        {
            return claim;
        }

        bool writes = claim.Requested is LockMode wanted && ValueBlockRules.OnGrant(claim.Granted, wanted) == ValueTransfer.Written;
        if (writes && (claim.Flags & LockFlags.IvValBlk) != 0)
        {
            return claim;
        }

        return writes && (claim.Flags & LockFlags.ValBlk) != 0
            ? claim with { Value = known.Writing, ValueSequence = known.Sequence + 1 }
            : claim with { Value = known.IsValid ? known.Contents : default, ValueSequence = known.Sequence };
    }

    // A member that asked before a recovery, and could not know whether it was heard, is answered once more.
    private void CompleteAgain(LockId id, in TableLockView known)
    {
        var completion = new LockCompletion(id, known.Operation, LockStatus.Granted, known.Granted, known.Token, known.Demoted);
        if ((known.Attributes & LockAttributes.UsesValue) == 0)
        {
            Complete(completion, default);
            return;
        }

        Span<byte> contents = stackalloc byte[ValueBlockSize];
        _table.TryReadValue(id, contents, out ulong sequence, out bool isValid);
        Complete(completion with { ValueSequence = sequence, ValueNotValid = !isValid }, ValueContents.Copy(contents));
    }

    /// <summary>
    /// All members of a lock space have value blocks of one size. Of those that differ the one that joined first is right: the others
    /// end their stay. Nobody tells a new master what it holds before all have heard of each other, so no block of another size is
    /// ever taken over.
    /// </summary>
    private bool AgreesOnValues(MemberId from, int size)
    {
        if (size == ValueBlockSize)
        {
            return true;
        }

        if (from == _memberIds[0])
        {
            _unfit = $"its value blocks have {ValueBlockSize} bytes, but those of this lock space have {size}; "
                + "join again with the size that the other members have";
        }

        return false;
    }
}
