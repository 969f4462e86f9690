using System.Buffers.Binary;
using Cluster.Locks;
using Cluster.Locks.Contract;

namespace Example;

/// <summary>
/// Copies of one record on many nodes. The value block of the lock says which version is the newest, so a reader learns with the lock itself whether
/// its copy still is: the record travels only after a change.
/// </summary>
internal sealed class ReplicatedCache(HeldLock place, Func<Task<string>> load, Func<string, Task> save) : IAsyncDisposable
{
    private static readonly LockRequestOptions s_withValue = new() { Flags = LockFlags.ValBlk };
    private string? _copy;
    private ulong _version;

    /// <summary>Takes the place: a lock in NL excludes nobody, but keeps the value block alive.</summary>
    public static async Task<ReplicatedCache> OpenAsync(ILockSpace space, string name, Func<Task<string>> load, Func<string, Task> save) =>
        new(await space.LockAsync(name, LockMode.NL, new() { Flags = LockFlags.Expedite }), load, save);

    /// <summary>One reader or writer at a time for each of these objects.</summary>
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
            // The token of an exclusive lock was never there before, so it is a version that nobody has. Also after a failure: who knows what was saved?
            byte[] version = new byte[place.ValueBlock.Length];
            BinaryPrimitives.WriteUInt64LittleEndian(version, place.Token.Value);
            place.SetValueBlock(version);
            await place.ConvertAsync(LockMode.NL, s_withValue);
        }
    }

    public ValueTask DisposeAsync() => place.DisposeAsync();
}
