namespace Cluster.Locks.Contract;

/// <content>
/// The value block. What its user sets is kept here until the lock is released or converted down: only then may others see it.
/// </content>
internal abstract partial class ManagedLock
{
    private ValueContents _set;
    private bool _isInvalidated;

    public override ReadOnlyMemory<byte> ValueBlock
    {
        get
        {
            lock (_gate)
            {
                return _set.IsNone ? _held.Value.Memory : _set.Memory;
            }
        }
    }

    public override bool IsValueValid
    {
        get
        {
            lock (_gate)
            {
                return !_isInvalidated && (!_set.IsNone || _held.IsValueValid);
            }
        }
    }

    /// <summary>How many bytes a value block has in this lock space.</summary>
    protected abstract int ValueBlockSize { get; }

    public override void SetValueBlock(ReadOnlySpan<byte> contents)
    {
        if (contents.Length != ValueBlockSize)
        {
            throw new ValueBlockException(
                $"{contents.Length} bytes were given for the value block of '{Resource}', but value blocks have {ValueBlockSize} bytes in lock space '{Space}'");
        }

        lock (_gate)
        {
            ThrowIfNotWritable("set");
            _set = ValueContents.Copy(contents);
            _isInvalidated = false;
        }
    }

    public override void InvalidateValueBlock()
    {
        lock (_gate)
        {
            ThrowIfNotWritable("invalidate");
            _isInvalidated = true;
        }
    }

    // Under the gate, as all below.
    private void ThrowIfGone(string what)
    {
        if (_state == State.Released)
        {
            throw new LockReleasedException($"cannot {what}: it was released; take a new one");
        }

        if (_loss.IsLost)
        {
            throw _loss.ToException(Space);
        }
    }

    private void ThrowIfNotWritable(string what)
    {
        ThrowIfGone($"{what} the value block by the lock on '{Resource}'");
        bool isConverting = _state != State.Held && _abandoned is null;
        if (isConverting || !LockCompatibility.IsExclusive(Mode) || _held.Value.IsNone)
        {
            string why = isConverting ? "is being converted"
                : _held.Value.IsNone ? $"was granted without {nameof(LockFlags.ValBlk)}"
                : $"is held in {Mode}";
            throw new ValueBlockException(
                $"cannot {what} the value block of '{Resource}': the lock {why}; hold it in PW or EX, requested with {nameof(LockFlags.ValBlk)}");
        }
    }

    private ValueChange ChangeByRelease() =>
        _isInvalidated ? new ValueChange(LockFlags.IvValBlk, default, IsWritten: true)
        : _set.IsNone ? default
        : new ValueChange(LockFlags.ValBlk, _set, IsWritten: true);

    // Down from PW and EX the lock model writes whatever it is given. Who has set nothing leaves the value block as it found it.
    private ValueChange ChangeByConversion(LockMode mode, LockFlags flags)
    {
        bool isChanged = _isInvalidated || !_set.IsNone;
        if (ValueBlockRules.OnGrant(_held.Mode, mode) != ValueTransfer.Written)
        {
            if (isChanged && (flags & LockFlags.ConvDeadlk) != 0)
            {
                throw new ValueBlockException(
                    $"cannot convert the lock on '{Resource}' to {mode} with {nameof(LockFlags.ConvDeadlk)}: others could get the resource "
                    + "before the value block that was set; convert down first, or without that flag");
            }

            return new ValueChange(isChanged ? flags | LockFlags.ValBlk : flags, default, IsWritten: false);
        }

        if (isChanged)
        {
            ValueChange change = ChangeByRelease();
            return change with { Flags = flags | LockFlags.ValBlk | change.Flags };
        }

        return (flags & LockFlags.ValBlk) == 0 ? new ValueChange(flags, default, IsWritten: false)
            : _held.Value.IsNone ? new ValueChange(flags & ~LockFlags.ValBlk, default, IsWritten: false)
            : _held.IsValueValid ? new ValueChange(flags, _held.Value, IsWritten: false)
            : new ValueChange(flags | LockFlags.IvValBlk, default, IsWritten: false);
    }

    private void ForgetSet(LockOperation? granted)
    {
        if (granted is { LeavesValue: true })
        {
            _set = default;
            _isInvalidated = false;
        }
    }

    /// <summary>What an operation does with the value block.</summary>
    private readonly record struct ValueChange(LockFlags Flags, ValueContents Value, bool IsWritten);
}
