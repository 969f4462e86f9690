using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.DistributedLock;
using Cluster.Locks.UserSpace.Client;
using Medallion.Threading;

namespace Cluster.Locks.Clients.Tests;

/// <summary>What only the .NET clients have, in the situations of <see cref="SituationTests"/>.</summary>
public sealed class DotNetClientTests
{
    private static readonly TimeSpan s_brief = TimeSpan.FromMilliseconds(20);

    public static TheoryData<string> OfLockd => [Situation.Plain, Situation.Provider];

    [Fact]
    public async Task The_provider_also_takes_the_resource_that_its_earlier_releases_take()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Provider);
        string released = ResourceNames.For("a#b");
        await using (await situation.TakeAsync("a#b"))
        {
            Assert.True(await situation.IsBusyAsync(released));
        }

        await situation.RivalTakesAsync("a#b");
        Assert.Null(await situation.TryAsync("a#b", TimeSpan.Zero));
        Assert.False(await situation.IsBusyAsync(released));
    }

    [Theory]
    [MemberData(nameof(OfLockd))]
    public async Task A_drain_takes_no_lock_away_and_admits_new_ones_only_while_it_waits_for_an_earlier_one(string client)
    {
        await using Situation situation = await Situation.StartAsync(client);
        Situation.Handle held = await situation.TakeAsync("a");
        await situation.DrainAsync();

        Situation.Handle nested = await situation.TakeAsync("b");
        Assert.False(held.Lost.IsCancellationRequested);
        await held.DisposeAsync();

        await Assert.ThrowsAsync<LockdConnectException>(() => situation.TryAsync("c", TimeSpan.Zero));
        Assert.False(nested.Lost.IsCancellationRequested || situation.Server.Lockd.Drained.IsCompleted);
        await nested.DisposeAsync();
        await Eventually.Ends(situation.Server.Lockd.Drained, "the drain");
    }

    [Fact]
    public async Task A_drain_lets_a_call_that_has_its_first_lock_take_the_others()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Provider);
        Situation.Handle earlier = await situation.TakeAsync("earlier");
        HeldLock hash = await situation.RivalTakesAsync(ResourceNames.For("a#b"));
        HeldLock office = await situation.RivalTakesAsync(ResourceNames.For("e", "leader"));
        await situation.DrainAsync();
        Situation.Handle later = await situation.TakeAsync("later"); // It keeps the session, and admits nothing.
        Task<Situation.Handle> both = situation.TakeAsync("a#b");
        Task<Leadership> campaign = new Election(situation.Space, "e").CampaignAsync("me").AsTask();
        await earlier.DisposeAsync();

        await hash.UnlockAsync();
        await office.UnlockAsync();

        await (await both).DisposeAsync();
        await (await campaign).DisposeAsync();
        await later.DisposeAsync();
        await Eventually.Ends(situation.Server.Lockd.Drained, "the drain");
    }

    [Fact]
    public async Task A_semaphore_waits_for_a_lockd_that_is_away_unless_it_only_tries()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        CountingSemaphore semaphore = new(situation.Space, "s", 2);
        await situation.Server.StopAsync(isKilled: true);
        Task<HeldLock> permit = semaphore.AcquireAsync().AsTask();
        await Assert.ThrowsAsync<LockdConnectException>(() => semaphore.TryAcquireAsync(TimeSpan.Zero).AsTask());

        await situation.Server.StartAsync();

        await using HeldLock held = await Eventually.Ends(permit, "the permit");
        Assert.True(held.IsValid);
    }

    [Fact]
    public async Task A_reader_of_a_name_with_two_resources_does_not_queue_behind_a_writer_of_one()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        await using ClusterSynchronizationProvider provider = new(situation.Space);
        IDistributedUpgradeableReaderWriterLock both = provider.CreateUpgradeableReaderWriterLock("a#b");
        IDistributedLockUpgradeableHandle upgrader = await both.AcquireUpgradeableReadLockAsync();
        Task<HeldLock> writer = situation.RivalTakesAsync("a#b");
        await Eventually.Holds(IsQueuedAsync, "the writer to queue");

        IDistributedSynchronizationHandle? reader = await both.TryAcquireReadLockAsync();

        Assert.NotNull(reader);
        await reader.DisposeAsync();
        await upgrader.UpgradeToWriteLockAsync(Eventually.Deadline);
        await upgrader.DisposeAsync();
        await writer;

        async Task<bool> IsQueuedAsync()
        {
            await using HeldLock? probe = await situation.Space.TryLockAsync("a#b", LockMode.CR, TimeSpan.Zero);
            return probe is null;
        }
    }

    [Fact]
    public void The_environment_does_not_replace_a_socket_that_the_provider_was_given()
    {
        string? before = Environment.GetEnvironmentVariable(LockdAddress.SocketVariable);
        Environment.SetEnvironmentVariable(LockdAddress.SocketVariable, "other.sock");
        try
        {
            using ClusterSynchronizationProvider given = new("s", LockdAddress.DefaultSocket); // Neither connects.
            using ClusterSynchronizationProvider found = new("s");

            Assert.Equal(LockdAddress.DefaultSocket, ((ClusterLocks)given.Space).SocketPath);
            Assert.Equal(Directory.Exists("/run/lockd"), ((ClusterLocks)found.Space).SocketPath != "other.sock");
        }
        finally
        {
            Environment.SetEnvironmentVariable(LockdAddress.SocketVariable, before);
        }
    }

    [Fact]
    public async Task Each_lock_of_a_session_that_was_lost_with_its_connection_passes_on_with_its_own_release()
    {
        await using Situation situation = await Situation.StartAsync(Situation.Plain);
        LockdClient session = await situation.Server.ConnectAsync(window: s_brief);
        HeldLock kept = await session.LockAsync("kept", LockMode.EX);
        HeldLock released = await session.LockAsync("released", LockMode.EX);
        await situation.Server.StopAsync(isKilled: true);
        await Eventually.Holds(() => released.Lost.IsCancellationRequested, "the loss");

        await released.DisposeAsync();
        await situation.Server.StartAsync();

        await situation.RivalTakesAsync("released");
        Assert.True(await situation.IsBusyAsync("kept"));
        await kept.DisposeAsync();
        await situation.RivalTakesAsync("kept");
    }

    [Theory]
    [InlineData(null, null, null, "default")]
    [InlineData(null, "s", null, "s")]
    [InlineData(null, "s", "default s", null)]
    [InlineData(null, "t", "default s", "t")]
    [InlineData("s", "s", "default s", "s")]
    public void A_default_lock_space_that_a_wrapper_has_changed_is_refused(
        string? named, string? inherited, string? change, string? chosen)
    {
        Dictionary<string, string?> variables = new()
        {
            ["CLUSTER_LOCK_SPACE"] = inherited,
            ["CLUSTER_LOCK_SPACE_CHANGE"] = change,
        };
        string? space = null;

        Exception? refusal =
            Record.Exception(() => space = LockdAddress.Of(new() { Space = named }, variables.GetValueOrDefault).Space);

        Assert.Equal((chosen, chosen is null), (space, refusal is ArgumentException));
    }
}
