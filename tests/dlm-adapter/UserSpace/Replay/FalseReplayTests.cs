using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A faulty client replays what it does not hold, and harms only itself.</summary>
public sealed class FalseReplayTests
{
    [Fact]
    public async Task A_lock_that_was_never_granted_so_is_refused()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        HeldLock truly = await (await cluster[0].ConnectAsync()).LockAsync("r", LockMode.EX);
        await using ReplayingClient faulty = await ReplayingClient.OpenAsync(cluster[0].Socket);
        ReplayedLock own = await faulty.TakeAsync(1, "own");
        await cluster[0].RestartAsync(isKilled: true, losesGrants: true);

        Action<ReplayedLock>[] changes =
        [
            each => each.Take.Resource = "r",
            each => each.Take.Parent = 7,
            each => each.Held.Token++,
            each => each.Held.Mode = Mode.Pr,
            each => each.Held.Seal = 0,
        ];
        foreach (Action<ReplayedLock> change in changes)
        {
            ReplayedLock changed = own.Clone();
            change(changed);
            Assert.Contains("was not granted", (await FinalAsync(faulty, changed)).Reason, StringComparison.Ordinal);
        }

        Assert.Contains("TakeLock", (await FinalAsync(faulty, new ReplayedLock())).Reason, StringComparison.Ordinal);
        await cluster.UntilReadyAsync();
        Assert.Contains("has recovered", (await FinalAsync(faulty, own)).Reason, StringComparison.Ordinal);
        Assert.True(truly.IsValid);
    }

    [Fact]
    public async Task A_lock_that_was_released_is_refused_in_favour_of_its_holder()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await using ReplayingClient faulty = await ReplayingClient.OpenAsync(cluster[1].Socket);
        ReplayedLock[] locks = [await faulty.TakeAsync(1, "own"), await faulty.TakeAsync(2, "r")];
        faulty.Raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = 2 } });
        LockdClient other = await cluster[0].ConnectAsync();
        HeldLock truly = await cluster.EndsAsync(other.LockAsync("r", LockMode.PR), "the lock");
        await cluster[1].RestartAsync(isKilled: false, losesGrants: true);

        Assert.NotNull((await faulty.ResumeAsync(locks)).Replayed);
        Assert.NotNull((await faulty.Raw.ReceiveAsync()).Draining);
        await faulty.ReleaseFirstSessionAsync();

        Assert.Contains("'r' was given away", (await faulty.Raw.ReceiveAsync()).Ended.Reason, StringComparison.Ordinal);
        await Eventually.Ends(truly.ConvertAsync(LockMode.EX).AsTask(), "the true holder's conversion", cluster.Describe);
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => other.LockAsync("own", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
    }

    [Fact]
    public async Task A_client_that_can_lose_one_lock_keeps_the_others_and_is_told_again_after_a_break()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await using ReplayingClient faulty = await ReplayingClient.OpenAsync(cluster[1].Socket, takesLockEnded: true);
        ReplayedLock[] locks = [await faulty.TakeAsync(1, "own"), await faulty.TakeAsync(2, "r")];
        faulty.Raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = 2 } });
        LockdClient other = await cluster[0].ConnectAsync();
        HeldLock truly = await cluster.EndsAsync(other.LockAsync("r", LockMode.PR), "the lock");
        await cluster[1].RestartAsync(isKilled: false, losesGrants: true);

        Assert.NotNull((await faulty.ResumeAsync(locks)).Replayed);
        Assert.NotNull((await faulty.Raw.ReceiveAsync()).Draining);
        await faulty.ReleaseFirstSessionAsync();
        LockEnded ended = (await faulty.Raw.ReceiveAsync()).LockEnded;
        Assert.Equal(2ul, ended.Lock);
        Assert.Contains("'r' was given away", ended.Reason, StringComparison.Ordinal);

        Assert.NotNull((await faulty.ResumeAsync(locks)).Replayed);
        Assert.NotNull((await faulty.Raw.ReceiveAsync()).Draining);
        Assert.Equal(ended, (await faulty.Raw.ReceiveAsync()).LockEnded);

        await Eventually.Ends(truly.ConvertAsync(LockMode.EX).AsTask(), "the true holder's conversion", cluster.Describe);
        faulty.Raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = 2 } });
        await faulty.TakeAsync(3, "later");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => other.LockAsync("own", LockMode.EX, LockRequestOptions.NoQueue).AsTask());
    }

    [Fact]
    public async Task The_refused_locks_of_a_session_are_logged_once()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await using ReplayingClient faulty = await ReplayingClient.OpenAsync(cluster[1].Socket, takesLockEnded: true);
        ReplayedLock[] locks = [await faulty.TakeAsync(1, "own"), await faulty.TakeAsync(2, "r"), await faulty.TakeAsync(3, "s")];
        LockdClient other = await cluster[0].ConnectAsync();
        foreach (TakeLock released in locks[1..].Select(each => each.Take))
        {
            faulty.Raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = released.Lock } });
            await cluster.EndsAsync(other.LockAsync(released.Resource, LockMode.PR), "the lock");
        }

        await cluster[1].RestartAsync(isKilled: false, losesGrants: true);
        Assert.NotNull((await faulty.ResumeAsync(locks)).Replayed);
        Assert.NotNull((await faulty.Raw.ReceiveAsync()).Draining);
        await faulty.ReleaseFirstSessionAsync();

        Assert.NotNull((await faulty.Raw.ReceiveAsync()).LockEnded);
        Assert.NotNull((await faulty.Raw.ReceiveAsync()).LockEnded);
        Assert.Equal(1, cluster[1].Logger.Count(4315));
    }

    [Fact]
    public async Task A_lock_that_is_not_in_the_record_is_refused_though_it_is_free()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using ReplayingClient faulty = await ReplayingClient.OpenAsync(cluster[0].Socket);
        ReplayedLock released = await faulty.TakeAsync(1, "r");
        faulty.Raw.Send(new ClientMessage { ReleaseLock = new ReleaseLock { Lock = 1 } });
        await faulty.TakeAsync(2, "own");
        await cluster[0].RestartAsync(isKilled: false);

        Assert.Contains("holds no lock 1", (await FinalAsync(faulty, released)).Reason, StringComparison.Ordinal);
    }

    // From the reference implementation's vectors: the key is the bytes 0 to 15, and the message the first so many of them.
    [Theory]
    [InlineData(0, 0x726fdb47dd0e0e31)]
    [InlineData(1, 0x93f5f5799a932462)]
    [InlineData(2, 0x3f2acc7f57c29bdb)]
    public void Seals_are_SipHash(int words, ulong expected)
    {
        ulong[] bytes = [0x0706050403020100, 0x0f0e0d0c0b0a0908];
        SipHash hash = new(bytes[0], bytes[1]);
        foreach (ulong word in bytes[..words])
        {
            hash.Add(word);
        }

        Assert.Equal(expected, hash.Finish());
    }

    // The attempt before may not have been cleared away yet.
    private static Task<Refused> FinalAsync(ReplayingClient client, ReplayedLock replayed) => Eventually.Gives(
        async () => (await client.ResumeAsync(replayed)).Refused is { IsFinal: true } refusal ? refusal : null,
        "a final refusal");
}
