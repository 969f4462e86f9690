namespace Cluster.Locks;

/// <content>
/// Value blocks. One exists as long as there is a lock on its resource, in any queue; a new resource has zeros. Who needs it to
/// last keeps a lock in NL.
/// </content>
public sealed partial class LockTable
{
    private readonly Stack<ValueBlock> _freeValues = new();

    // The contents that go with the completions not yet taken.
    private byte[] _returned = [];
    private int _returnedLength;

    /// <summary>
    /// The contents of the value block that came with a grant; empty when none did. Only until <see cref="Completions"/> is
    /// cleared.
    /// </summary>
    public ReadOnlySpan<byte> ValueOf(in LockCompletion completion) => completion.ValueAt == 0
        ? default
        : _returned.AsSpan(completion.ValueAt - 1, _options.ValueBlockSize);

    /// <summary>Reads the value block of a lock's resource as it stands now.</summary>
    /// <param name="id">Any lock on the resource.</param>
    /// <param name="contents">Where to put the contents: as long as the lock space's value blocks.</param>
    /// <param name="sequence">Counts its writes.</param>
    /// <param name="isValid">False when it is not to be relied on.</param>
    /// <returns>False when there is no such lock.</returns>
    public bool TryReadValue(LockId id, Span<byte> contents, out ulong sequence, out bool isValid)
    {
        contents.Clear();
        if (PlaceOf(id) is >= 0 and int place)
        {
            sequence = 0;
            isValid = !_roots[place].ValueNotValid;
            return true;
        }

        TableResource? resource = _locks.Find(id)?.Resource;
        sequence = resource?.Value?.Sequence ?? 0;
        isValid = resource is { ValueNotValid: false };
        resource?.Value?.Contents.CopyTo(contents);
        return resource is not null;
    }

    // Nothing without ValBlk and IvValBlk. False when the contents have another size than the lock space's value blocks.
    private bool TryWriteValue(TableResource resource, LockFlags flags, ReadOnlySpan<byte> contents)
    {
        if ((flags & LockFlags.IvValBlk) != 0)
        {
            resource.ValueNotValid = true;
            return true;
        }

        if ((flags & LockFlags.ValBlk) == 0)
        {
            return true;
        }

        if (contents.Length != _options.ValueBlockSize)
        {
            return false;
        }

        SetValue(resource, contents, (resource.Value?.Sequence ?? 0) + 1);
        if (Mutants.IsOn(_options.Mutations, LockTableMutations.InvalidAfterWrite))
        {
            return true;
        }

        resource.ValueNotValid = false;
        return true;
    }

    private void SetValue(TableResource resource, ReadOnlySpan<byte> contents, ulong sequence)
    {
        resource.Value ??= _freeValues.TryPop(out ValueBlock? free) ? free : new ValueBlock(_options.ValueBlockSize);
        contents.CopyTo(resource.Value.Contents);
        resource.Value.Sequence = sequence;
    }

    private void ForgetValue(TableResource resource)
    {
        resource.ValueNotValid = false;
        resource.ValueIsCertain = false;
        if (resource.Value is { } value)
        {
            resource.Value = null;
            _freeValues.Push(value);
        }
    }

    private LockCompletion WithValue(LockCompletion completion, TableResource resource, LockMode? before)
    {
        ValueTransfer transfer = ValueBlockRules.OnGrant(before, completion.Mode);

        // A demoted holder can't rely on its copy, also where a new master has given it its former mode back.
        if (completion.Demoted && transfer == ValueTransfer.None)
        {
            transfer = ValueTransfer.Returned;
        }

        return completion with
        {
            ValueNotValid = resource.ValueNotValid,
            ValueSequence = transfer == ValueTransfer.None ? 0 : resource.Value?.Sequence ?? 0,
            ValueAt = transfer == ValueTransfer.Returned ? CopyValue(resource) + 1 : 0,
        };
    }

    // Where the copy is. What came with completions that were taken is free again; the one at hand is not in the list yet.
    private int CopyValue(TableResource resource)
    {
        int start = Completions.Count == 0 ? 0 : _returnedLength;
        _returnedLength = start + _options.ValueBlockSize;
        if (_returnedLength > _returned.Length)
        {
            Array.Resize(ref _returned, Math.Max(_returnedLength, _returned.Length * 2));
        }

        Span<byte> place = _returned.AsSpan(start, _options.ValueBlockSize);
        place.Clear();
        resource.Value?.Contents.CopyTo(place);
        return start;
    }
}
