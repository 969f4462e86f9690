using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Benchmarks.Locks.Servers;

/// <summary>
/// A new name for each lock. lockd forgets a name ten seconds after its use, so short turns would leave that work to the turns of
/// Redis. So it is measured once it forgets names as fast as it gets them, and Redis before and after, while lockd is idle.
/// </summary>
internal static class NewNameRounds
{
    public static async Task<List<ServerRow>> RunAsync(
        LocksOptions options, ClientProcesses clients, int[] counts, IReadOnlyList<ClientTarget> targets)
    {
        IEnumerable<ClientTarget> As(ClientKind repeated, ClientKind kind) => targets
            .Where(each => each.Kind == repeated)
            .Select(each => each with { Name = $"{each.Name}, new names", Kind = kind });
        ClientTarget lockd = As(ClientKind.Lockd, ClientKind.LockdNewNames).First();
        ClientTarget[] rivals =
        [
            .. As(ClientKind.Redis, ClientKind.RedisNewNames),
            .. As(ClientKind.RedisUnawaited, ClientKind.RedisUnawaitedNewNames),
        ];
        TimeSpan kept = options.Quick ? options.Each : new LockSpaceOptions { Self = MemberId.None }.IdleResource * 1.05;
        List<ServerRow> rounds = [];
        foreach (ClientTarget rival in rivals)
        {
            await clients.WarmUpAsync(rival, options.Each / 4, options.Quick ? 1 : 20);
        }

        await MeasureRivalsAsync();
        foreach (int count in counts)
        {
            rounds.Add(await clients.MeasureAsync(lockd, count, kept, 2 * options.Each));
        }

        await Task.Delay(kept);
        await MeasureRivalsAsync();
        return [.. rounds.OrderBy(row => row.Kind)];

        async Task MeasureRivalsAsync()
        {
            for (int round = 0; round < (options.Quick ? 1 : 2); round++)
            {
                foreach ((int count, ClientTarget rival) in counts.SelectMany(count => rivals.Select(rival => (count, rival))))
                {
                    rounds.Add(await clients.MeasureAsync(rival, count, options.Each / 14, options.Each / 4));
                }
            }
        }
    }
}
