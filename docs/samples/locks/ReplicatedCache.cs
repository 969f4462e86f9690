using System.Buffers.Binary;
using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>
/// Copies of one record on many nodes. The lock's value block holds the latest version number, so the grant shows
/// whether a reader's copy is current. The record is loaded again only after a change.
/// </summary>
internal sealed class ReplicatedCache(HeldLock place, Func<Task<string>> load, Func<string, Task> save) : IAsyncDisposable
{
    private static readonly LockRequestOptions s_withValue = new() { Flags = LockFlags.ValBlk };
    private string? _copy;
    private ulong _version;

    /// <summary>Takes an NL lock, which blocks no other holder but keeps the value block alive.</summary>
    public static async Task<ReplicatedCache> OpenAsync(ILockSpace space, string name, Func<Task<string>> load, Func<string, Task> save) =>
        new(await space.LockAsync(name, LockMode.NL, new() { Flags = LockFlags.Expedite }), load, save);

    /// <summary>Returns the current record. An instance supports one read or write at a time.</summary>
    public async Task<string> ReadAsync()
    {
        await place.ConvertAsync(LockMode.PR, s_withValue);
        try
        {
            ulong newest = BinaryPrimitives.ReadUInt64LittleEndian(place.ValueBlock.Span);
            if (_copy is null || newest != _version || !place.IsValueValid)
            {
                _copy = await load();
                _version = newest;
            }

            return _copy;
        }
        finally
        {
            await place.ConvertAsync(LockMode.NL);
        }
    }

    public async Task WriteAsync(string record)
    {
        await place.ConvertAsync(LockMode.EX, s_withValue);
        _copy = null;
        try
        {
            await save(record);
        }
        finally
        {
            // Each exclusive grant has a new token, so it serves as the version. Set it after a failure too:
            // the save may have taken effect.
            byte[] version = new byte[place.ValueBlock.Length];
            BinaryPrimitives.WriteUInt64LittleEndian(version, place.Token.Value);
            place.SetValueBlock(version);
            await place.ConvertAsync(LockMode.NL, s_withValue);
        }
    }

    public ValueTask DisposeAsync() => place.DisposeAsync();
}
