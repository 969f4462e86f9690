namespace Cluster.Locks.Ranges.Tests;

public sealed class IntervalTreeTests
{
    private static readonly RangeIndex Index = new(RangeMutations.None);

    [Theory]
    [InlineData(1, 20, 3)]
    [InlineData(2, 5000, 10)]
    [InlineData(3, 5000, 2000)]
    public void It_answers_as_a_list_does_while_it_grows_and_shrinks(int seed, int positions, int maxLength)
    {
        const int Steps = 3000;
        Random random = new(seed);
        IntervalTree tree = new();
        List<RangeEntry> list = [];
        int maxDepth = 0;
        for (int step = 1; step <= Steps || list.Count > 0; step++)
        {
            if (list.Count == 0 || (step <= Steps && random.Next(10) < (step < Steps / 2 ? 8 : 4)))
            {
                list.Add(Entry(RandomRange(), step));
                tree.Add(list[^1]);
            }
            else
            {
                int at = random.Next(list.Count);
                tree.Remove(list[at]);
                list.RemoveAt(at);
            }

            maxDepth = Math.Max(maxDepth, DepthOf(tree.Root));
            LockRange asked = RandomRange();
            Assert.Equal(LastBefore(list, asked.First), tree.LastBefore(asked.First));
            Assert.Equal(FirstAfter(list, asked.Last), tree.FirstAfter(asked.Last));
            if (step % 4 == 0)
            {
                Assert.True(Overlapping(list, asked).SequenceEqual(Overlapping(tree, asked)), $"step {step}: {asked}");
            }
        }

        Assert.Equal((true, 1), (tree.IsEmpty, DepthOf(tree.Root)));
        Assert.InRange(maxDepth, 3, 4);

        LockRange RandomRange()
        {
            ulong first = (ulong)random.Next(positions);
            return new LockRange(first, random.Next(200) == 0 ? ulong.MaxValue : first + (ulong)random.Next(maxLength));
        }
    }

    [Fact]
    public void A_window_that_slides_over_a_file_keeps_the_tree_shallow()
    {
        IntervalTree tree = new();
        Queue<RangeEntry> window = [];
        for (int block = 1; block <= 100_000; block++)
        {
            RangeEntry added = Entry(new LockRange((ulong)block, (ulong)block), block);
            window.Enqueue(added);
            tree.Add(added);
            if (window.Count > 1000)
            {
                tree.Remove(window.Dequeue());
            }
        }

        Assert.InRange(DepthOf(tree.Root), 3, 4);
        Assert.True(window.SequenceEqual(Overlapping(tree, LockRange.Whole)));
    }

    private static RangeEntry Entry(LockRange range, long key) => new(Index, new TableLock(), new RangeTerms(range), key);

    private static ulong? LastBefore(List<RangeEntry> list, ulong position) =>
        list.Where(each => each.Range.Last < position).Max(each => (ulong?)each.Range.Last);

    private static ulong? FirstAfter(List<RangeEntry> list, ulong position) =>
        list.Where(each => each.Range.First > position).Min(each => (ulong?)each.Range.First);

    private static IEnumerable<RangeEntry> Overlapping(List<RangeEntry> list, LockRange range) => list
        .Where(each => Math.Max(each.Range.First, range.First) <= Math.Min(each.Range.Last, range.Last))
        .OrderBy(each => (each.Range.First, each.Key));

    private static IEnumerable<RangeEntry> Overlapping(IntervalTree tree, LockRange range)
    {
        for (RangeEntry? found = null; (found = tree.Next(range, found)) is not null;)
        {
            yield return found;
        }
    }

    private static int DepthOf(IntervalNode node) => node.IsLeaf ? 1 : 1 + DepthOf(node.Slots[0].Child);
}
