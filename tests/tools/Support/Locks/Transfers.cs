using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>
/// Users that move money from one account to another and lock both in whatever order they come: they run into deadlocks, and who is
/// refused begins again.
/// </summary>
public sealed class Transfers(int accounts)
{
    private readonly long[] _balances = new long[accounts];
    private int _refused;

    /// <summary>What all accounts have together: 0, if nobody got in between.</summary>
    public long Total => _balances.Sum();

    /// <summary>How often a user had to begin again.</summary>
    public int Refused => _refused;

    /// <summary>Makes <paramref name="count"/> transfers, on a thread of the pool.</summary>
    public Task RunAsync(ILockSpace space, string user, int count, int seed) => Task.Run(async () =>
    {
        Random random = new(seed);
        for (int i = 0; i < count;)
        {
            int from = random.Next(accounts);
            int to = (from + 1 + random.Next(accounts - 1)) % accounts;
            LockRequestOptions options = new() { Owner = $"{user}.{i}", DeadlockInterval = TimeSpan.FromMilliseconds(30) };
            try
            {
                await using HeldLock source = await space.LockAsync($"account {from}", LockMode.EX, options);
                await using HeldLock target = await space.LockAsync($"account {to}", LockMode.EX, options);
                long taken = _balances[from];
                long given = _balances[to];
                await Task.Yield();
                _balances[from] = taken - 1;
                _balances[to] = given + 1;
                i++;
            }
            catch (LockDeadlockException)
            {
                Interlocked.Increment(ref _refused);
            }
        }
    });
}
