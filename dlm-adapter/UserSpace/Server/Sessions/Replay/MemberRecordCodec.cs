using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The stored form of a <see cref="MemberRecord"/>.</summary>
internal static class MemberRecordCodec
{
    // A later release may append fields.
    private const uint Magic = 0x314D_4B4C;

    /// <exception cref="InvalidDataException">It is no such record.</exception>
    /// <exception cref="IOException">It is cut short.</exception>
    public static MemberRecord Read(Stream stream)
    {
        using BinaryReader reader = new(stream);
        return reader.ReadUInt32() != Magic ? throw Damaged() : new MemberRecord(
            reader.ReadString(),
            reader.ReadUInt64(),
            Many(() => new OrphanGuard(reader.ReadUInt64(), reader.ReadInt32(), reader.ReadUInt64())),
            Many(() => ResourceName.TryCreate(reader.ReadString(), out ResourceName resource)
                && (LockMode)reader.ReadByte() is <= LockMode.EX and var mode
                ? new OrphanGrant(resource, mode, new FencingToken(reader.ReadUInt64()), reader.ReadInt32())
                : throw Damaged()));

        T[] Many<T>(Func<T> one) => reader.ReadInt32() is >= 0 and int count && count <= stream.Length
            ? [.. Enumerable.Range(0, count).Select(_ => one())]
            : throw Damaged();

        static InvalidDataException Damaged() => new("it is damaged, or was not written by lockd");
    }

    public static void Write(this MemberRecord record, Stream stream)
    {
        using BinaryWriter writer = new(stream);
        writer.Write(Magic);
        writer.Write(record.Space);
        writer.Write(record.Member);
        writer.Write(record.Guards.Length);
        foreach (OrphanGuard guard in record.Guards)
        {
            writer.Write(guard.Member);
            writer.Write(guard.Process);
            writer.Write(guard.StartTicks);
        }

        writer.Write(record.Orphans.Length);
        foreach (OrphanGrant orphan in record.Orphans)
        {
            writer.Write(orphan.Resource.Text);
            writer.Write((byte)orphan.Mode);
            writer.Write(orphan.Token.Value);
            writer.Write(orphan.FormerProcess);
        }
    }
}
