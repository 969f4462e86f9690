using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Cluster.Client.Processes;
using Cluster.Locks.UserSpace.Protocol;
using Google.Protobuf;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Seals grants, so that the next lockd knows which were made without a record of them. A seal binds all of a
/// <see cref="Held"/> to its place: the process, the lock space and the path of the resource. It does not show that the lock is
/// still held; the new master finds that out.
/// </summary>
internal sealed class LockSeals(ReadOnlySpan<byte> key)
{
    public const int KeyBytes = 16;

    // Well above any that lockd makes.
    private const int MaxHeldBytes = 2048;

    private readonly SipHash _keyed =
        new(BinaryPrimitives.ReadUInt64LittleEndian(key), BinaryPrimitives.ReadUInt64LittleEndian(key[sizeof(ulong)..]));

    /// <summary>The place above a process's root resources.</summary>
    public ulong PlaceOf(ProcessIdentity process, string space) => PlaceOf((process.StartTicks << 24) ^ (uint)process.Id, space);

    /// <summary>The place of a resource below another place.</summary>
    public ulong PlaceOf(ulong above, string name) => Hash(1, above, MemoryMarshal.AsBytes(name.AsSpan()));

    /// <summary>The seal of a grant that has none yet.</summary>
    public ulong SealOf(ulong place, Held held)
    {
        Span<byte> bytes = stackalloc byte[held.CalculateSize()];
        held.WriteTo(bytes);
        return SealOf(place, bytes);
    }

    /// <summary>The same for one that is encoded.</summary>
    public ulong SealOf(ulong place, ReadOnlySpan<byte> held) => Hash(2, place, held);

    public bool IsGenuine(ulong place, Held held)
    {
        Held unsealed = held.Clone();
        unsealed.Seal = 0;
        return unsealed.CalculateSize() <= MaxHeldBytes && SealOf(place, unsealed) == held.Seal;
    }

    private ulong Hash(ulong kind, ulong place, ReadOnlySpan<byte> bytes)
    {
        SipHash hash = _keyed;
        hash.Add(kind);
        hash.Add(place);
        hash.Add(bytes);
        return hash.Finish();
    }
}
