using System.Buffers.Binary;
using Cluster.Linearizability.Locks;
using RecordedValue = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Locks.Tests.Support;

/// <content>The value block.</content>
public sealed partial class RecordedLock
{
    private bool _isSet;

    /// <summary>Whether it was asked for with the value block.</summary>
    public bool UsesValue => !_held.ValueBlock.IsEmpty;

    /// <summary>Sets the value block to something new. Legal in PW and EX.</summary>
    public void SetValue()
    {
        byte[] contents = new byte[_held.ValueBlock.Length];
        BinaryPrimitives.WriteInt64LittleEndian(contents, _history.NextValue());
        _held.SetValueBlock(contents);
        _isSet = true;
    }

    internal void RecordGrant(TimeSpan called)
    {
        Record(called, _history.Now, new LockCall(LockAction.Lock, Number, _held.Mode, _held.Token) { Returned = Seen() });
        _history.Granted(_held.Resource, _held.Mode);
    }

    // The specification's new value block is empty; a real one is full of zeros.
    private static string Text(ReadOnlyMemory<byte> contents) =>
        contents.Span.ContainsAnyExcept((byte)0) ? Convert.ToHexString(contents.Span.TrimEnd((byte)0)) : "";

    private RecordedValue? Seen() =>
        UsesValue ? new RecordedValue(_held.IsValueValid ? Text(_held.ValueBlock) : "", _held.IsValueValid) : null;

    // What a conversion down writes: what was set, or what was there before.
    private (string? Given, bool Invalidates) Leaving(LockMode mode, LockFlags flags)
    {
        bool reads = ValueBlockRules.OnGrant(_held.Mode, mode) == ValueTransfer.Returned;
        bool uses = _isSet || (flags.HasFlag(LockFlags.ValBlk) && (UsesValue || reads));
        return !uses ? (null, false) : (Text(_held.ValueBlock), UsesValue && !_held.IsValueValid);
    }
}
