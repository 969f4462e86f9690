using Cluster.Consensus;

namespace Cluster.Locks.Tests;

public sealed class NameIndexTests
{
    // The first two have equal hashes and long runs; the second's wrap around the end of a shard and of the numbers.
    [Theory]
    [InlineData(0u, 300u)]
    [InlineData(uint.MaxValue - 40, 41u)]
    [InlineData(0u, 1u << 28)]
    public void It_finds_exactly_the_places_of_a_hash_while_it_grows_and_shrinks(uint least, uint spread)
    {
        NameIndex index = new();
        SplitMix64 random = new(spread);
        List<uint> hashes = [];
        for (int step = 0; step < 6000; step++)
        {
            uint hash = least + (uint)random.Below(spread);
            if (hashes.Count == 0 || random.Chance(step / 1000 % 2 == 0 ? 0.8 : 0.2))
            {
                index.Add(hashes.Count, hash);
                hashes.Add(hash);
            }
            else
            {
                int place = (int)random.Below((ulong)hashes.Count);
                hash = hashes[place];
                index.Remove(place, hash);
                if (place != hashes.Count - 1)
                {
                    index.Move(hashes.Count - 1, place, hashes[place] = hashes[^1]);
                }

                hashes.RemoveAt(hashes.Count - 1);
            }

            Assert.Equal(Enumerable.Range(0, hashes.Count).Where(at => hashes[at] == hash), PlacesOf(index, hash).Order());
        }
    }

    private static IEnumerable<int> PlacesOf(NameIndex index, uint hash)
    {
        for (uint probes = 0; index.Next(hash, ref probes) is >= 0 and int place;)
        {
            yield return place;
        }
    }
}
