using Cluster.Consensus;
using Cluster.Locks.Mastering.Tests.Simulation;

namespace Cluster.Locks.Mastering.Tests;

/// <summary>A busy node's load counts against its member, and no load makes a tree go back and forth.</summary>
[CpuBound]
public sealed class LoadTests
{
    private static readonly LoadOptions Usual = new();

    [Theory]
    [InlineData(4, 3, 0, 0, 1)] // by use alone
    [InlineData(4, 3, 100, 0, 2)] // a busy master gives it to a member that uses it less
    [InlineData(12, 3, 100, 0, 1)] // but not to one that uses it much less
    [InlineData(4, 3, 100, 100, 1)] // nor to a busy one
    [InlineData(3, 6, 0, 100, 1)] // a busy member does not get it for using it more
    [InlineData(0, 3, 0, 100, 2)] // unless it is the only user
    public void The_master_is_the_greatest_user_after_the_handicap(int use1, int use2, int load1, int load2, int master)
    {
        var space = new LoadedSpace(Usual);
        int Load(ulong member) => member == 1 ? load1 : load2;
        space.Run(10, [1, 0, 0], Load);
        space.Run(60, [use1, use2, 0], Load);
        Assert.Equal(((ulong)master, master - 1), (space.Master, space.Moves.Count));
    }

    [Fact]
    public void A_tree_returns_half_a_minute_after_the_load_has_ended()
    {
        var space = new LoadedSpace(Usual);
        space.Run(20, [4, 3, 0], member => member == 1 ? 100 : 0);
        space.Run(29, [4, 3, 0], _ => 0);
        Assert.Equal(2UL, space.Master);
        space.Run(10, [4, 3, 0], _ => 0);
        Assert.Equal(1UL, space.Master);
    }

    [Fact]
    public void Load_does_not_count_beside_a_member_that_would_send_the_tree_back()
    {
        var space = new LoadedSpace(Usual, ofThird: Abilities.None);
        space.Run(60, [4, 0, 3], member => member == 1 ? 100 : 0);
        Assert.Empty(space.Moves);
    }

    [Fact]
    public void Bursts_move_nothing()
    {
        var space = new LoadedSpace(Usual);
        for (int burst = 0; burst < 10; burst++)
        {
            space.Run(5, [4, 3, 0], member => member == 1 ? 100 : 0);
            space.Run(3, [4, 3, 0], _ => 0);
        }

        Assert.Empty(space.Moves);
    }

    [Fact]
    public void A_tree_comes_to_rest_even_if_mastering_it_is_the_load() => Assert.Null(FindFlapping(Usual, 1, 1));

    [Tier(Tier.Full)]
    [Fact]
    public void A_tree_comes_to_rest_on_further_seeds() => Assert.Null(FindFlapping(Usual, 101, 40));

    [Fact]
    public void A_gauge_that_does_not_back_off_is_caught() =>
        Assert.NotNull(FindFlapping(Usual with { MaxIdleAfter = Usual.IdleAfter }, 1, 20));

    // Uses are steady and loads are noisy; the master's is high. In the second quarter of an hour few moves are left.
    private static string? FindFlapping(LoadOptions options, int firstSeed, int seeds)
    {
        const int Seconds = 1800;
        const int MaxLateMoves = 6; // each member becomes idle and busy once more
        for (int seed = firstSeed; seed < firstSeed + seeds; seed++)
        {
            var random = new SplitMix64((ulong)seed);
            int[] uses = [2 + (int)random.Below(3), 2 + (int)random.Below(3), (int)random.Below(4)];
            int[] others = [(int)random.Below(40), (int)random.Below(40), (int)random.Below(90)];
            var space = new LoadedSpace(options);
            space.Run(Seconds, uses, member => (space.Master == member ? 85 : others[member - 1]) + (int)random.Below(21));
            Assert.NotEmpty(space.Moves);
            if (space.Moves.Count(second => second >= Seconds / 2) > MaxLateMoves)
            {
                return $"seed {seed}: moves in the seconds {string.Join(' ', space.Moves)}";
            }
        }

        return null;
    }
}
