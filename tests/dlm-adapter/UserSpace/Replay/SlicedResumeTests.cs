using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A session with more locks than one slice handles comes back after a break.</summary>
public sealed class SlicedResumeTests
{
    private const int Slice = LockSpaceHost.SliceSize;

    [Fact]
    public async Task Lost_releases_go_in_slices_and_a_notice_in_between_does_not_overtake_a_lost_grant()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using ReplayingClient client = await ReplayingClient.OpenAsync(cluster[0].Socket);
        List<ReplayedLock> taken = [];
        for (ulong number = 1; number <= 4 * Slice; number++)
        {
            taken.Add(await client.TakeAsync(number, $"r{number}"));
        }

        // The slice with the last releases attaches the link, and does not reach the last of these.
        ReplayedLock[] account = [.. taken.Take(Slice + 10)];
        Array.ForEach(account, each => each.Held = null);
        LockSpaceHost host = cluster[0].Lockd.Hosts.Single();
        List<int> counts = [taken.Count];
        SessionLock last;
        lock (host.Gate)
        {
            host.RecordGrants();
            last = Assert.IsType<SessionLock>(host.Users.Find(new LockId(host.Id, (ulong)account.Length)));
        }

        host.GateQueue.Post(LookBetweenSlices);
        Assert.NotNull((await client.ResumeAsync(account)).Replayed);

        Assert.NotNull((await client.Raw.ReceiveAsync()).Draining);
        foreach (ReplayedLock replayed in account)
        {
            Assert.Equal(replayed.Take.Lock, (await client.Raw.ReceiveAsync()).Granted?.Lock);
        }

        Assert.Equal(last.Number, (await client.Raw.ReceiveAsync()).Blocking?.Lock);
        await client.TakeAsync(5 * Slice, "nothing came twice");
        Assert.Equal(Slice, counts.Zip(counts.Skip(1), (before, after) => before - after).Max());

        void LookBetweenSlices()
        {
            if (host.LockCount != counts[^1])
            {
                counts.Add(host.LockCount);
            }

            if (host.LockCount == account.Length)
            {
                last.OnBlocking(LockMode.EX);
            }
            else if (!host.IsEnded)
            {
                host.GateQueue.Post(LookBetweenSlices);
            }
        }
    }
}
