using Cluster.Locks.Hosting;

namespace Cluster.Locks.Tests.Doubt;

/// <summary>The record of grants gives memory back, and loses no block by that.</summary>
public sealed class RecordTrimTests
{
    [Theory]
    [InlineData(1000, 10_000, 1000)]
    [InlineData(50, 160_000, 100)]
    [InlineData(100, 80_000, 150)]
    public void Blocks_at_the_end_survive_a_trim_and_their_slots_free_no_other(int bytes, int count, int lastBytes)
    {
        Resizable memory = new();
        RecordBlocks blocks = new(memory, default);
        blocks.Clear();
        int[] many = Add(count, 1, bytes);
        int[] last = Add(3, 2, lastBytes);
        Array.ForEach([many[0], .. many[2..]], blocks.Free);

        blocks.Trim();
        blocks.Trim();

        Assert.Equal(4, memory.Bytes.Length >> 20);
        Assert.Equal([1, 2, 2, 2], Stored().Order());
        Assert.Empty(last.Intersect([.. Add(count, 3, bytes), .. Add(1000, 3, lastBytes)]));
        Array.ForEach([.. last, many[1]], blocks.Free);
        Assert.Equal(Enumerable.Repeat(3, count + 1000), Stored());

        int[] Add(int added, byte content, int length)
        {
            int[] slots = new int[added];
            for (int i = 0; i < added; i++)
            {
                Assert.True(blocks.TryReserve(length, out slots[i], out Span<byte> body));
                body.Fill(content);
                blocks.Commit(slots[i], RecordKind.Lock, body);
            }

            return slots;
        }

        IEnumerable<int> Stored()
        {
            RecordBlocks next = new(memory, default);
            return next.Load()!.Select(each => (int)next.Read(each.Slot)[0]);
        }
    }

    private sealed class Resizable : IRecordMemory
    {
        private byte[] _bytes = [];

        public Span<byte> Bytes => _bytes;

        public bool TryGrow(int length)
        {
            Array.Resize(ref _bytes, length);
            return true;
        }

        public void Shrink(int length) => Array.Resize(ref _bytes, length);
    }
}
