using System.Buffers.Binary;
using System.Numerics;
using System.Text;
using Cluster.Threading;

namespace Cluster.Locks.Contract.Coordination;

/// <summary>
/// Where a <see cref="Leader"/> is published: in the value blocks of as many resources as it needs. The leader holds them in PW,
/// so they survive a change of master and turn invalid with its end. Readers take CR, which never waits for the leader.
/// </summary>
internal sealed class LeaderRecord(ILockSpace space, string name)
{
    // The length of the value (2 bytes), the CRC-32C of the rest (4), the token (8), the value. All is little-endian.
    private const int ChecksumAt = 2;
    private const int TokenAt = 6;
    private const int ValueAt = 14;

    /// <summary>Publishes it for as long as the locks are held, which join the office in <paramref name="held"/>.</summary>
    public async ValueTask WriteAsync(FencingToken token, byte[] value, Stack<HeldLock> held, CancellationToken cancellation)
    {
        byte[] record = new byte[ValueAt + value.Length];
        BinaryPrimitives.WriteUInt16LittleEndian(record, (ushort)value.Length);
        BinaryPrimitives.WriteUInt64LittleEndian(record.AsSpan(TokenAt), token.Value);
        value.CopyTo(record, ValueAt);
        BinaryPrimitives.WriteUInt32LittleEndian(record.AsSpan(ChecksumAt), Checksum(record));
        foreach ((int index, byte[] part) in record.Chunk(space.ValueBlockSize).Index())
        {
            LockRequestOptions options = Standalone.Options(LockFlags.ValBlk) with { Beside = held.Peek() };
            HeldLock block = await space.LockAsync(Block(index), LockMode.PW, options, cancellation).On(Lanes.Callers);
            held.Push(block);
            block.SetValueBlock([.. part, .. new byte[space.ValueBlockSize - part.Length]]);
            await block.ConvertAsync(LockMode.PW, options, cancellation).On(Lanes.Callers); // This writes it.
            block.InvalidateValueBlock(); // Takes effect with the release, also with one after a loss.
        }
    }

    /// <summary>Null if there is no leader. Blocks of different terms mean that there was none at some time in between.</summary>
    public async ValueTask<Leader?> ReadAsync(CancellationToken cancellation)
    {
        List<byte> read = [];
        int length = ValueAt;
        for (int index = 0; read.Count < length; index++)
        {
            LockRequestOptions options = Standalone.Options(LockFlags.ValBlk | LockFlags.NoOrder);
            HeldLock block = await space.LockAsync(Block(index), LockMode.CR, options, cancellation).On(Lanes.Callers);
            await using (block.ConfigureAwait(false))
            {
                if (!block.IsValueValid)
                {
                    return null;
                }

                read.AddRange(block.ValueBlock.Span);
                length = ValueAt + Math.Min(Election.MaxValueBytes, read[0] | (read[1] << 8));
            }
        }

        byte[] record = [.. read.Take(length)];
        FencingToken token = new(BinaryPrimitives.ReadUInt64LittleEndian(record.AsSpan(TokenAt)));
        bool isWhole = BinaryPrimitives.ReadUInt32LittleEndian(record.AsSpan(ChecksumAt)) == Checksum(record);
        return isWhole && token != FencingToken.None ? new Leader(Encoding.UTF8.GetString(record.AsSpan(ValueAt)), token) : null;
    }

    private static uint Checksum(byte[] record) => ~record.Skip(TokenAt).Aggregate(uint.MaxValue, BitOperations.Crc32C);

    private string Block(int index) => ResourceNames.For(name, $"value-{index}");
}
