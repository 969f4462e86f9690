namespace Cluster.Locks.Mastering;

/// <summary>
/// Value blocks at the holder's side. The master has the block; each holder keeps the copy that it was given or has written last,
/// for the master may fail. What a release writes is lost when the master fails before it has it: others then find the block not
/// valid, or gone if nobody held the resource.
/// </summary>
internal static class HolderValues
{
    public static bool Writes(ValueTransfer transfer, LockFlags flags) =>
        transfer == ValueTransfer.Written && (flags & (LockFlags.ValBlk | LockFlags.IvValBlk)) == LockFlags.ValBlk;

    public static void SetWriting(LocalLock writer, ValueContents value)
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

    /// <summary>Before the lock has its new mode.</summary>
    public static void Learn(LocalLock granted, in LockCompletion completion, ValueContents returned, int size)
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
                known.Contents = ValueContents.Copy(new byte[size]); // it may write from now on, but has never read
            }
        }

        known.Writing = default;
    }

    /// <summary>See <see cref="LockClaim.Value"/>.</summary>
    public static AdoptedLock AddTo(AdoptedLock claim, LocalLock local)
    {
        if (local.Value is not { } known)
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
}
