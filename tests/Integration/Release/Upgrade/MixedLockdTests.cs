using System.Net;
using System.Text.Json;
using Cluster.Client;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.InProcess;
using Cluster.Locks.UserSpace.Client;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Release;

/// <summary>A lockd of this checkout beside a released one, the other manager, and applications.</summary>
/// <remarks>The refusals and the mastering by slot are those of 0.6.0; later releases have all features.</remarks>
[Tier(Tier.Full)]
public sealed class MixedLockdTests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly List<Node> _nodes = [];
    private readonly List<LockdClient> _clients = [];

    public static TheoryData<string> Releases => [.. ReleaseHistory.All];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        foreach (IAsyncDisposable each in _clients.Concat<IAsyncDisposable>(_nodes))
        {
            await each.DisposeAsync();
        }

        _folder.Dispose();
    }

    [Fact]
    public async Task The_lowest_slot_masters_while_a_released_lockd_is_a_member_and_the_first_user_after_its_upgrade()
    {
        await StartDaemonsAsync(ProgramSet.Current, ProgramSet.Current, await WithReleasedLockdAsync());
        await _nodes[0].LaunchLockd("s").ReadyAsync();
        await _nodes[1].LaunchLockd("s").ReadyAsync();
        LockdClient current = await ConnectAsync(1, "s");
        HeldLock before = await LockAsync(current, "before");
        Assert.Equal(["n2"], await MastersAsync());

        await _nodes[2].LaunchLockd("s").ReadyAsync();
        LockdClient released = await ConnectAsync(2, "s");
        await AssertTakenAsync(released, "before");
        HeldLock during = await LockAsync(current, "during");
        Assert.Equal(["n1", "n1"], await MastersAsync());
        await AssertUnsupportedAsync(() => LockAsync(current, "file", new() { Range = new LockRange(0, 9) }));
        await before.UnlockAsync();
        HeldLock passed = await LockAsync(released, "before");
        Assert.True(passed.Token > before.Token);
        await passed.UnlockAsync();

        await released.DisposeAsync();
        await _nodes[2].Lockd!.StopAsync();
        _nodes[2].Programs = ProgramSet.Current;
        await _nodes[2].LaunchLockd("s").ReadyAsync();
        LockdClient upgraded = await ConnectAsync(2, "s");
        await AssertTakenAsync(upgraded, "during");
        await LockAsync(upgraded, "file", new() { Range = new LockRange(0, 9) });
        Assert.Contains("n3", await MastersAsync());
        Assert.False(during.Lost.IsCancellationRequested);
    }

    [Fact]
    public async Task A_released_lockd_refuses_what_is_new_and_shares_no_space_with_first_use()
    {
        await StartDaemonsAsync(ProgramSet.Current, await WithReleasedLockdAsync());
        await _nodes[0].LaunchLockd("s").ReadyAsync();
        HeldLock first = await LockAsync(await ConnectAsync(0, "fresh"), "r");
        Assert.NotEqual(0, await _nodes[1].LaunchLockd("fresh").ExitCodeAsync());
        Assert.Contains("only members of kind 'lockd'", _nodes[1].Lockd!.Tail, StringComparison.Ordinal);

        await _nodes[1].LaunchLockd("theirs").ReadyAsync();
        LockdClient client = await ConnectAsync(1, "theirs");
        await AssertUnsupportedAsync(() => LockAsync(client, "file", new() { Range = new LockRange(0, 9) }));
        await AssertUnsupportedAsync(() => client.GlimpseAsync("r").AsTask());
        await AssertUnsupportedAsync(() => Task.FromResult(new LockCache(client)));
        Assert.Contains("names none", await RefusalAsync("theirs"), StringComparison.Ordinal);
        await LockAsync(client, "r");
        Assert.Equal(("1", "1"), (await GenerationAsync("fresh"), await GenerationAsync("theirs")));
        Assert.False(first.Lost.IsCancellationRequested);
    }

    [Theory]
    [MemberData(nameof(Releases))]
    public async Task Released_clients_count_exactly_through_a_current_and_a_released_lockd(string commit)
    {
        ProgramSet released = (await ReleasedBuild.GetAsync(commit)).Programs;
        await using WorkingCluster cluster = new(2, ProgramSet.Current with { Workload = released.Workload });
        cluster.Nodes[1].Programs = cluster.Nodes[1].Programs with { Lockd = released.Lockd };
        await cluster.StartAsync();
        await cluster.StopAndAuditAsync();
    }

    [Fact]
    public async Task First_use_is_refused_by_a_released_daemon_and_below_the_feature_level()
    {
        ProgramSet released = (await ReleasedBuild.GetAsync(ReleaseHistory.V060)).Programs;
        await StartDaemonsAsync(ProgramSet.Current, ProgramSet.Current with { Clusterd = released.Clusterd });
        await Task.WhenAll(_nodes.Select(node => node.LaunchLockd("s").ReadyAsync()));
        Assert.Contains("needs feature level 11", await RefusalAsync("fresh"), StringComparison.Ordinal);
        Assert.Contains("upgrade clusterd", await RefusalAsync("fresh", node: 1), StringComparison.Ordinal);
        await LockAsync(await ConnectAsync(0, "s"), "r");
        await AssertTakenAsync(await ConnectAsync(1, "s"), "r");
    }

    [Fact]
    public async Task First_use_shares_no_group_with_an_application_or_the_other_manager()
    {
        await StartDaemonsAsync(ProgramSet.Current);
        await _nodes[0].LaunchLockd("s").ReadyAsync();
        await using MembershipClient daemon = await MembershipClient.ConnectAsync(_nodes[0].MembersSocket, Stop);
        await (await daemon.JoinGroupAsync(new GroupJoinOptions("app", "none"), Stop)).DisposeAsync();
        await using LockSpace inProcess = await LockManager.JoinAsync(daemon, Loopback("theirs"), Stop);
        Assert.Contains("names none", await RefusalAsync("app"), StringComparison.Ordinal);
        Assert.Contains("is of kind 'in-process'", await RefusalAsync("theirs"), StringComparison.Ordinal);

        await ConnectAsync(0, "ours");
        await Assert.ThrowsAsync<MembershipException>(() => daemon.JoinGroupAsync(new GroupJoinOptions("ours", "none"), Stop));
        await Assert.ThrowsAsync<MembershipException>(() => LockManager.JoinAsync(daemon, Loopback("ours"), Stop));
        Assert.Equal(("1", "1"), (await GenerationAsync("ours"), await GenerationAsync("theirs")));
        Assert.Contains("kind: lockd", await _nodes[0].CtlAsync("groups", "ours"), StringComparison.Ordinal);

        static LockSpaceSettings Loopback(string name) => new() { Name = name, ListenAddress = new(IPAddress.Loopback, 0) };
    }

    private static async Task<ProgramSet> WithReleasedLockdAsync() =>
        ProgramSet.Current with { Lockd = (await ReleasedBuild.GetAsync(ReleaseHistory.V060)).Programs.Lockd };

    private static Task<HeldLock> LockAsync(LockdClient client, string resource, LockRequestOptions? options = null) =>
        Eventually.Ends(client.LockAsync(resource, LockMode.EX, options, Stop).AsTask(), $"an answer for {resource}");

    private static Task<LockNotAvailableException> AssertTakenAsync(LockdClient client, string resource) =>
        Assert.ThrowsAsync<LockNotAvailableException>(() => LockAsync(client, resource, LockRequestOptions.NoQueue));

    private static async Task AssertUnsupportedAsync(Func<Task> use)
    {
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(use);
        Assert.True(refusal is NotSupportedException or LockRefusedException, refusal.ToString());
        Assert.Contains("upgrade", refusal.Message, StringComparison.Ordinal);
    }

    private async Task StartDaemonsAsync(params ProgramSet[] programs)
    {
        _nodes.AddRange(programs.Select((each, index) => new Node(index + 1, _folder.Path, each)));
        _nodes.ForEach(node => node.Configure(_nodes));
        await Task.WhenAll(_nodes.Select(node => node.StartDaemonAsync()));
    }

    private async Task<LockdClient> ConnectAsync(int node, string space)
    {
        _clients.Add(await LockdClient.ConnectAsync(_nodes[node].LockdSocket, space, Stop));
        return _clients[^1];
    }

    private async Task<string> RefusalAsync(string space, int node = 0) =>
        (await Assert.ThrowsAsync<LockdConnectException>(() => ConnectAsync(node, space))).Message;

    private async Task<string> GenerationAsync(string group) =>
        (await _nodes[0].GetAsync($"/v1/groups/{group}")).Text("generation");

    private async Task<string[]> MastersAsync()
    {
        JsonElement list = await _nodes[0].GetAsync("/v1/locks/s/resources");
        return [.. list.Items("resources").Select(each => each.Text("master"))];
    }
}
