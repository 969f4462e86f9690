using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Orphans outlive their lockd, unless it stops for good.</summary>
public sealed class OrphanRestartTests
{
    [Theory]
    [InlineData("s")]
    [InlineData("on-first-use")]
    public async Task An_orphan_excludes_others_through_two_restarts_and_can_be_adopted(string space)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        FencingToken token = await cluster[0].LeaveOrphanAsync("r", space);
        LockdClient other = await cluster[1].ConnectAsync(space: space);
        Task<HeldLock> waiter = other.LockAsync("r", LockMode.EX).AsTask();

        await cluster[0].RestartAsync(isKilled: false);
        await cluster[0].RestartAsync(isKilled: false);
        await Eventually.Holds(() => cluster.Cluster.IsReady(space, 2) && cluster[0].Daemon.Waiting is [], "the recovery");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => cluster.EndsAsync(other.LockAsync("r", LockMode.CR, LockRequestOptions.NoQueue), "the denial"));

        LockdClient heir = await cluster[0].ConnectAsync(space: space);
        Assert.Equal(new OrphanedLock("r", LockMode.EX, Environment.ProcessId), Assert.Single(await heir.GetOrphansAsync()));
        HeldLock adopted = await cluster.EndsAsync(heir.LockAsync("r", LockMode.EX, new() { Flags = LockFlags.Orphan }), "it");
        Assert.Equal((true, false), (adopted.Token > token, waiter.IsCompleted));
        await adopted.UnlockAsync();
        await Eventually.Ends(waiter, "the waiter", cluster.Describe);
        await heir.DisposeAsync();
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 0, "lockd to be no holder", cluster.Describe);
    }

    [Theory]
    [InlineData("s")]
    [InlineData("on-first-use")]
    public async Task A_lockd_that_ends_by_itself_leaves_its_orphans_to_the_next(string space)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await cluster[0].LeaveOrphanAsync("r", space);
        await UntilGuardedAsync(cluster, space);
        LockdClient other = await cluster[1].ConnectAsync(space: space);
        await cluster.EndsAsync(other.LockAsync("r", LockMode.NL), "the other member");

        cluster[0].Lockd.Hosts.First(host => host.Name == "s").End("expelled");
        await Eventually.Ends(cluster[0].Lockd.Ended, "lockd's end");
        await cluster[0].Lockd.DisposeAsync();

        Assert.Equal((1, 1), (cluster[0].Daemon.Holders, cluster[0].Logger.Count(4306)));
        await cluster[0].StartAsync();
        await Eventually.Holds(() => cluster.Cluster.IsReady(space, 2) && cluster[0].Daemon.Waiting is [], "the recovery");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => cluster.EndsAsync(other.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue), "the denial"));
        Assert.Single(await (await cluster[0].ConnectAsync(space: space)).GetOrphansAsync());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_folder_without_room_for_a_new_file_gives_no_orphan_away(bool keepsRecord)
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        string record = $"{cluster[0].Socket}.s.member";
        await Eventually.Holds(() => File.Exists(record), "the record");
        Directory.CreateDirectory($"{record}.new");
        if (!keepsRecord)
        {
            File.Delete(record);
        }

        await cluster[0].LeaveOrphanAsync("r");
        await cluster[0].StopAsync(isKilled: false);

        Assert.Equal(1, cluster[0].Daemon.Holders);
        MemberRecord? left = new ReplayFiles(cluster[0].Socket, cluster[0].Logger).LoadRecords().GetValueOrDefault("s");
        Assert.Equal(keepsRecord ? 1 : null, left?.Orphans.Length);
    }

    [Fact]
    public async Task An_orphan_that_is_not_recorded_yet_survives_the_end_of_its_member()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await cluster[0].LeaveOrphanAsync("r");
        await UntilGuardedAsync(cluster, "s");
        LockSpaceHost host = cluster[0].Lockd.Hosts.Single();
        host.Users.Orphans.Changed = () => host.End("expelled");

        await cluster[0].LeaveOrphanAsync("late");
        await Eventually.Ends(cluster[0].Lockd.Ended, "lockd's end");
        await cluster[0].Lockd.DisposeAsync();

        MemberRecord left = new ReplayFiles(cluster[0].Socket, cluster[0].Logger).LoadRecords()["s"];
        Assert.Equal(2, left.Orphans.Length);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Tier(Tier.Full)]
    public async Task A_lock_space_that_rejects_its_member_is_joined_again_for_the_orphans(bool isDraining)
    {
        int size = 32;
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2, given => given with
        {
            AdjustMember = options => options.Name == "s" ? options : options with { ValueBlockSize = size },
        });
        LockdClient other = await cluster[1].ConnectAsync(space: "t");
        await cluster[0].LeaveOrphanAsync("r", "t");
        await cluster[0].StopAsync(isKilled: false);
        size = 64;
        await cluster[0].StartAsync();
        await Eventually.Holds(() => cluster[0].Logger.Count(4306) == 2, "the rejection", cluster.Describe);

        size = 32;
        cluster[0].Machine.Drain(isDraining);

        await Eventually.Holds(() => cluster[0].Logger.Count(4307) == 2, "the second join", cluster.Describe);
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => cluster.EndsAsync(other.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue), "the denial"));
    }

    [Fact]
    public async Task An_adoption_that_names_a_process_takes_no_orphan_of_another()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await using (LockdClient leaves = await cluster[0].ConnectAsync())
        {
            await leaves.LockAsync("r", LockMode.PR, new() { Flags = LockFlags.Persistent });
            await leaves.LockAsync("r", LockMode.PR, new() { Flags = LockFlags.Persistent });
        }

        await cluster[0].StopAsync(isKilled: false);
        ReplayFiles files = new(cluster[0].Socket, cluster[0].Logger);
        MemberRecord left = files.LoadRecords()["s"];
        files.TrySave(left with { Orphans = [.. left.Orphans.Select((each, i) => each with { FormerProcess = i + 1 })] });
        await cluster[0].StartAsync();
        LockdClient heir = await cluster[0].ConnectAsync();
        LockRequestOptions second = new() { Flags = LockFlags.Orphan, FormerProcess = 2 };

        await cluster.EndsAsync(heir.LockAsync("r", LockMode.PR, second), "the adoption");

        Assert.Equal(new OrphanedLock("r", LockMode.PR, 1), Assert.Single(await heir.GetOrphansAsync()));
        await Assert.ThrowsAsync<OrphanNotFoundException>(() => heir.LockAsync("r", LockMode.PR, second).AsTask());
    }

    [Fact]
    public async Task A_stop_for_good_ends_the_orphans_and_leaves_nothing_to_wait_for()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        await cluster[0].LeaveOrphanAsync("r");
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 1, "the guard", cluster.Describe);

        await cluster[0].Lockd.DisposeAsync();

        Assert.Equal((0, false), (cluster[0].Daemon.Holders, File.Exists($"{cluster[0].Socket}.s.member")));
        await cluster.EndsAsync((await cluster[1].ConnectAsync()).LockAsync("r", LockMode.EX), "the lock");
    }

    [Fact]
    public async Task A_stop_for_good_repeats_the_release_of_the_guard()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);
        await cluster[0].LeaveOrphanAsync("r");
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 1, "the guard", cluster.Describe);
        cluster[0].Daemon.ReleasesToFail = 2;

        await cluster[0].Lockd.DisposeAsync();

        Assert.Equal((0, false), (cluster[0].Daemon.Holders, File.Exists($"{cluster[0].Socket}.s.member")));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task A_start_that_is_given_up_releases_the_former_guards_only_if_that_is_for_good(bool isForGood, int left)
    {
        LockdSettings? settings = null;
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1, given => settings = given);
        await cluster[0].LeaveOrphanAsync("r");
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 1, "the guard", cluster.Describe);
        await cluster[0].StopAsync(isKilled: false);
        cluster[0].Daemon.Joining = new TaskCompletionSource().Task;

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => Lockd.StartAsync(cluster[0].Daemon, settings!, cluster[0].Logger, () => isForGood, new(canceled: true)));

        Assert.Equal((left, !isForGood), (cluster[0].Daemon.Holders, File.Exists($"{cluster[0].Socket}.s.member")));
    }

    [Fact]
    public async Task An_heir_is_answered_only_while_a_lockd_runs()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(1);

        Assert.True(await LockdClient.TryReleaseAsHeirAsync(cluster[0].Socket));
        await cluster[0].StopAsync(isKilled: false);
        Assert.False(await LockdClient.TryReleaseAsHeirAsync(cluster[0].Socket));
        Assert.Equal("release", cluster[0].Daemon.Calls);
    }

    [Theory]
    [InlineData("s", false)]
    [InlineData("on-first-use", false)]
    [InlineData("on-first-use", true)]
    [Tier(Tier.Full)]
    public async Task During_a_drain_lockd_stays_beyond_the_window_for_a_holder_that_clusterd_waits_for(string space, bool twice)
    {
        await using RestartingCluster cluster =
            await RestartingCluster.StartAsync(2, given => given with { ReplayWindow = TimeSpan.FromMilliseconds(300) });
        LockdClient client = await cluster[0].ConnectAsync(TimeSpan.Zero, space);
        await client.LockAsync("r", LockMode.EX);
        await Eventually.Holds(() => File.Exists($"{cluster[0].Socket}.{space}.member"), "the record");
        if (twice)
        {
            await cluster[0].RestartAsync(isKilled: false, losesGrants: true);
            await Eventually.Holds(() => !File.Exists($"{cluster[0].Socket}.{space}.member"), "the window to pass");
        }

        cluster[0].Machine.Drain(true);

        await cluster[0].RestartAsync(isKilled: false);

        await Eventually.Holds(() => cluster[0].Lockd.GetStatus(space) is not null, "the join", cluster.Describe);
        await Task.Delay(500);
        Assert.False(cluster[0].Lockd.Drained.IsCompleted);
        await client.DisposeAsync();
        await Eventually.Ends(cluster[0].Lockd.Drained, "lockd to be free to leave", cluster.Describe);
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 0, "the release", cluster.Describe);
    }

    [Fact]
    public async Task A_record_that_is_out_of_date_takes_no_lock_from_a_later_holder()
    {
        await using RestartingCluster cluster = await RestartingCluster.StartAsync(2);
        string path = $"{cluster[0].Socket}.s.member";
        await cluster[0].LeaveOrphanAsync("r");
        await Eventually.Holds(() => cluster[0].Daemon.Holders == 1, "the guard", cluster.Describe);
        byte[] outdated = await File.ReadAllBytesAsync(path);
        LockdClient heir = await cluster[0].ConnectAsync();
        await heir.LockAsync("keeps the member", LockMode.EX);
        await (await heir.LockAsync("r", LockMode.EX, new() { Flags = LockFlags.Orphan })).UnlockAsync();
        HeldLock later = await (await cluster[1].ConnectAsync()).LockAsync("r", LockMode.EX);

        await cluster[0].StopAsync(isKilled: false);
        await File.WriteAllBytesAsync(path, outdated);
        await cluster[0].StartAsync();

        await Eventually.Holds(async () => (await heir.GetOrphansAsync()).Count == 0, "the orphan to go", cluster.Describe);
        Assert.Equal((1, true), (cluster[0].Logger.Count(4307), later.IsValid));
        await later.UnlockAsync();
        await cluster.EndsAsync(heir.LockAsync("r", LockMode.EX), "the lock");
    }

    [Fact]
    public void A_record_that_is_cut_short_is_refused()
    {
        using MemoryStream whole = new();
        new MemberRecord("s", 7, [new(7, 1, 2)], [new(ResourceName.Create("r"), LockMode.EX, new(9), 3)]).Write(whole);
        byte[] bytes = whole.ToArray();

        Assert.Equal(9ul, Assert.Single(MemberRecordCodec.Read(new MemoryStream(bytes)).Orphans).Token.Value);
        Assert.All(
            Enumerable.Range(0, bytes.Length),
            length => Assert.ThrowsAny<IOException>(() => MemberRecordCodec.Read(new MemoryStream(bytes, 0, length))));
    }

    // The client's own registration counts as a holder too, as it has the same process id.
    private static Task UntilGuardedAsync(RestartingCluster cluster, string space) => Eventually.Holds(
        () => new ReplayFiles(cluster[0].Socket, cluster[0].Logger).LoadRecords().GetValueOrDefault(space) is { Guards.Length: 1 }
            && cluster[0].Daemon.Holders == 1,
        "the guard",
        cluster.Describe);
}
