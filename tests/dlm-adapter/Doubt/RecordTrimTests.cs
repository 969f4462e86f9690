using Cluster.Locks.Hosting;

namespace Cluster.Locks.Tests.Doubt;

/// <summary>The record of grants gives memory back, and loses no block by that.</summary>
public sealed class RecordTrimTests
{
    [Fact]
    public void A_block_at_the_end_survives_a_trim_and_its_slot_frees_no_other()
    {
        Resizable memory = new();
        RecordBlocks blocks = new(memory, default);
        blocks.Clear();
        int[] many = Add(10_000, 1);
        int last = Add(1, 2)[0];
        Array.ForEach(many, blocks.Free);

        blocks.Trim();
        blocks.Trim();

        Assert.Equal(4, memory.Bytes.Length >> 20);
        Assert.Equal(2, Assert.Single(Stored()));
        Assert.DoesNotContain(last, Add(11_000, 3));
        blocks.Free(last);
        Assert.Equal(Enumerable.Repeat(3, 11_000), Stored());

        int[] Add(int count, byte content)
        {
            int[] slots = new int[count];
            for (int i = 0; i < count; i++)
            {
                Assert.True(blocks.TryReserve(1000, out slots[i], out Span<byte> body));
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
