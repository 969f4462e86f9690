using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Histories of real runs through caches, checked against the same specification as those without.</summary>
public sealed class CacheHistoryTests
{
    private static readonly LockMode[] Modes = [LockMode.CR, LockMode.CW, LockMode.PR, LockMode.PW, LockMode.EX, LockMode.EX];

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Users_of_caches_on_two_nodes_act_as_if_in_one_order(bool lockd)
    {
        await using TwoSpaces spaces = await TwoSpaces.StartAsync(lockd);
        LockCacheOptions options = new() { MaxIdle = TimeSpan.FromHours(1) };
        await using LockCache own = new(spaces.Own, options);
        await using LockCache other = new(spaces.Other, options);
        LockHistory history = new();
        LockCache[] caches = [own, other, own, other];
        Task[] users = [.. caches.Select((cache, seed) => Task.Run(() => WorkAsync(history.AddUser(cache), seed)))];
        await Eventually.Ends(Task.WhenAll(users), "the users to finish", () => $"{history.Count} operations were recorded");
        Assert.True(Math.Min(own.Hits, other.Hits) >= 10, $"too tame: {own.Hits} and {other.Hits} hits");
        CheckResult<GuardedCall> result = history.Check();
        Assert.True(result.Verdict == Verdict.Linearizable, result.ToString());
    }

    // Mostly on resources that its node prefers, and mostly in ways that let the cache keep the lock.
    private static async Task WorkAsync(LockUser user, int seed)
    {
        Random random = new(seed);
        for (int use = 0; use < 500; use++)
        {
            string resource = $"r{(random.Next(8) == 0 ? random.Next(2) : seed % 2)}.{random.Next(3)}";
            LockFlags flags = random.Next(6) == 0 ? LockFlags.ValBlk : LockFlags.None;
            RecordedLock held = await user.LockAsync(resource, Modes[random.Next(Modes.Length)], flags);
            await Task.Yield();
            if (random.Next(10) == 0)
            {
                await held.ConvertAsync(Modes[random.Next(Modes.Length)], flags);
            }

            held.Read();
            if (LockCompatibility.IsExclusive(held.Mode))
            {
                held.Write();
                if (held.UsesValue && random.Next(2) == 0)
                {
                    held.SetValue();
                }
            }

            await held.UnlockAsync();
        }
    }
}
