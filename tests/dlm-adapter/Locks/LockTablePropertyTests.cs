using Cluster.Locks.Tests.Reference;

namespace Cluster.Locks.Tests;

[CpuBound]
public sealed class LockTablePropertyTests
{
    private const int Steps = 400;

    // CLUSTER_LOCK_SEEDS runs more of them.
    private static readonly ulong Seeds =
        ulong.TryParse(Environment.GetEnvironmentVariable("CLUSTER_LOCK_SEEDS"), out ulong seeds) ? seeds : 500;

    [Fact]
    public void The_table_does_what_the_plain_rules_say()
    {
        var met = new Dictionary<string, int>();
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            var walk = new RandomWalk(seed, LockTableMutations.None);
            try
            {
                walk.Run(Steps);
            }
            catch (Exception broken) when (broken is Difference or InvalidOperationException)
            {
                Assert.Fail($"seed {seed}: {broken.Message}\n{string.Join('\n', walk.Trace.TakeLast(40))}\n{broken.StackTrace}");
            }

            foreach ((string what, int times) in walk.Met)
            {
                met[what] = met.GetValueOrDefault(what) + times;
            }
        }

        // The walks must have met what they are there to meet.
        string[] wanted =
        [
            .. Enum.GetNames<LockCallResult>().Except([nameof(LockCallResult.OutOfResources)]),
            .. Enum.GetNames<LockStatus>().Except([nameof(LockStatus.Lost), nameof(LockStatus.Unsupported)]),
            "Demoted", "AltMode", "NotValid",
        ];
        int enough = (int)(Seeds / 10);
        Assert.All(wanted, what => Assert.True(met.GetValueOrDefault(what) >= enough, $"{what}: {met.GetValueOrDefault(what)}"));
    }

    public static TheoryData<LockTableMutations> Mutations() =>
        [.. Enum.GetValues<LockTableMutations>().Except([LockTableMutations.None])];

    [Tier(Tier.Shipped)]
    [Theory]
    [MemberData(nameof(Mutations))]
    public void A_deliberate_mistake_is_caught(LockTableMutations mutation) => SeedHunt.AssertCaught(mutation, seeds: 500, seed =>
    {
        try
        {
            new RandomWalk((ulong)seed, mutation).Run(Steps);
            return false;
        }
        catch (Exception caught) when (caught is Difference or InvalidOperationException)
        {
            return true;
        }
    });
}
