using Cluster.Client;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Server;
using Cluster.Membership.Protocol;
using Messages = Cluster.Locks.UserSpace.Protocol;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Lock spaces that are joined when a client asks for them, and left when none does.</summary>
public sealed class FirstUseTests : IAsyncDisposable
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(30);

    private readonly SeveralLockds _lockds = new();

    public ValueTask DisposeAsync() => _lockds.DisposeAsync();

    [Fact]
    public async Task Clients_on_two_nodes_meet_in_a_space_that_no_operator_has_named()
    {
        await _lockds.StartAsync();
        await _lockds.StartAsync();
        Assert.False(_lockds.Cluster.HasGroup("new"));
        LockdClient[] first = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => _lockds.ConnectAsync(0, "new")));
        Assert.Single(_lockds.Cluster.MembersOf("new"));
        HeldLock held = await Eventually.Ends(first[0].LockAsync("r", LockMode.EX).AsTask(), "the first lock");

        LockdClient second = await _lockds.ConnectAsync(1, "new");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => Eventually.Ends(second.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue).AsTask(), "the refusal"));
        await held.UnlockAsync();
        Assert.True((await Eventually.Ends(second.LockAsync("r", LockMode.EX).AsTask(), "the second lock")).Token > held.Token);
    }

    [Theory]
    [InlineData("", "a-z 0-9")]
    [InlineData("Jobs-1", "a-z 0-9")]
    [InlineData("jobs-/x", "a-z 0-9")]
    [InlineData("jobs", "--allow-space")]
    [InlineData("only2", "--allow-space")]
    public async Task A_name_that_is_invalid_or_not_allowed_is_refused_and_creates_nothing(string space, string hint)
    {
        await _lockds.StartAsync(settings => settings with { AllowedSpaces = ["jobs-*", "only"], Spaces = ["named"] });
        Assert.Contains(hint, await RefusalAsync(0, space), StringComparison.Ordinal);
        Assert.False(_lockds.Cluster.HasGroup(space));
        await Task.WhenAll(_lockds.ConnectAsync(0, "jobs-1"), _lockds.ConnectAsync(0, "only"), _lockds.ConnectAsync(0, "named"));
    }

    [Fact]
    public async Task A_user_has_a_share_of_the_spaces_in_use()
    {
        await _lockds.StartAsync(settings => settings with { MaxSpaces = 2, UserSharePercent = 50, Spaces = ["named"] });
        LockdClient first = await _lockds.ConnectAsync(0, "a");
        Assert.Contains("share of lockd's lock spaces, which is 1", await RefusalAsync(0, "b"), StringComparison.Ordinal);
        await _lockds.ConnectAsync(0, "named");
        await first.DisposeAsync();
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => _lockds.ConnectAsync(0, "b")) is null, "room for b");
        await _lockds.ConnectAsync(0, "b");
    }

    [Fact]
    public async Task A_restricted_space_is_not_joined_for_another_user()
    {
        uint own = ClientAccount.Of(new global::Cluster.Client.Processes.ProcessIdentity(Environment.ProcessId, 0)).User;
        await _lockds.StartAsync(settings => settings with
        {
            Overrides = [new("ours") { Access = new($"{own}") }, new("theirs") { Access = new($"{own + 1}") }],
        });
        await _lockds.ConnectAsync(0, "ours");
        Assert.Contains("may not use lock space 'theirs'", await RefusalAsync(0, "theirs"), StringComparison.Ordinal);
        Assert.Empty(_lockds.Cluster.MembersOf("theirs"));
    }

    [Fact]
    public async Task At_the_limit_a_new_space_takes_the_place_of_an_unused_one_only()
    {
        await _lockds.StartAsync(settings => settings with { MaxSpaces = 1, Spaces = ["named"] });
        LockdClient first = await _lockds.ConnectAsync(0, "a");
        Assert.Contains("--max-spaces", await RefusalAsync(0, "b"), StringComparison.Ordinal);
        await first.DisposeAsync();
        await Eventually.Holds(async () => await Record.ExceptionAsync(() => _lockds.ConnectAsync(0, "b")) is null, "room for b");
        await UntilLeftAsync("a");
        Assert.Single(_lockds.Cluster.MembersOf("named"));
    }

    [Fact]
    public async Task A_space_is_left_without_sessions_and_orphans_and_joined_again_with_greater_tokens()
    {
        Lockd lockd = await _lockds.StartAsync(settings => settings with { LeaveAfter = Soon, Spaces = ["named"] });
        await _lockds.ConnectAsync(0, "session");
        await TakeAndGoAsync(0, "orphan", new LockRequestOptions { Flags = LockFlags.Persistent });
        FencingToken before = await TakeAndGoAsync(0, "unused");
        await UntilLeftAsync("unused");
        Assert.All(["named", "session", "orphan"], space => Assert.Single(_lockds.Cluster.MembersOf(space)));
        Assert.True(await TakeAndGoAsync(0, "unused") > before);
        Assert.False(lockd.Ended.IsCompleted);
    }

    [Fact]
    public async Task No_file_stays_of_a_space_that_was_left_or_that_the_cluster_has_forgotten()
    {
        await _lockds.StartAsync(settings => settings with { Spaces = ["listed"] });
        string socket = _lockds.SocketOf(1);
        string[] kept = [$"{socket}.listed.joined", $"{socket}.other", $"{socket}.other.s.joined"];
        string[] gone = [$"{socket}.gone.joined", $"{socket}.gone.no-replay", $"{socket}.gone.testimony"];
        Array.ForEach([.. kept, .. gone], path => File.WriteAllText(path, ""));
        await _lockds.StartAsync(settings => settings with { LeaveAfter = Soon, AllowedSpaces = ["gone-too"] });

        await TakeAndGoAsync(1, "gone-too");

        await Eventually.Holds(() => Directory.GetFiles(Path.GetDirectoryName(socket)!, "*gone*") is [], "the files to go");
        Assert.All(kept, path => Assert.True(File.Exists(path)));
    }

    [Fact]
    public async Task A_space_is_not_left_while_it_masters_another_nodes_lock()
    {
        await _lockds.StartAsync(settings => settings with { LeaveAfter = Soon });
        await _lockds.StartAsync();
        LockdClient first = await _lockds.ConnectAsync(0, "s");
        await first.LockAsync("r", LockMode.NL);
        HeldLock held = await (await _lockds.ConnectAsync(1, "s")).LockAsync("r", LockMode.EX);
        await first.DisposeAsync();
        await TakeAndGoAsync(0, "later");
        await UntilLeftAsync("later");
        Assert.Equal(2, _lockds.Cluster.MembersOf("s").Count);
        await held.UnlockAsync();
        await Eventually.Holds(() => _lockds.Cluster.MembersOf("s").Count == 1, "the first lockd to leave");
    }

    [Fact]
    public async Task A_cordon_is_acted_on_without_waiting_for_the_periodic_sweep()
    {
        await _lockds.StartAsync();
        using CancellationTokenSource stop = new();
        Task sweeps = CordonSweeps.RunAsync(_lockds.Cluster.Connect(_lockds.Nodes[0]), stop.Cancel, stop.Token);
        Assert.False(stop.IsCancellationRequested);

        _lockds.Nodes[0].Cordon();

        await Eventually.Holds(() => sweeps.IsCanceled, "the first sweep");
    }

    [Fact]
    public async Task A_cordoned_node_leaves_a_space_where_it_only_masters_and_can_lock_there_again()
    {
        await _lockds.StartAsync();
        await _lockds.StartAsync();
        await _lockds.ConnectAsync(0, "session");
        await TakeAndGoAsync(0, "orphan", new LockRequestOptions { Flags = LockFlags.Persistent });
        LockdClient first = await _lockds.ConnectAsync(0, "s");
        await first.LockAsync("r", LockMode.NL);
        HeldLock held = await (await _lockds.ConnectAsync(1, "s")).LockAsync("r", LockMode.EX);
        await first.DisposeAsync();

        _lockds.Nodes[0].Cordon();

        await Eventually.Holds(() => _lockds.Cluster.MembersOf("s").Count == 1, "the first lockd to leave");
        LockdClient again = await _lockds.ConnectAsync(0, "s");
        await Assert.ThrowsAsync<LockNotAvailableException>(
            () => Eventually.Ends(again.LockAsync("r", LockMode.EX, LockRequestOptions.NoQueue).AsTask(), "the refusal"));
        await held.UnlockAsync();
        Assert.True((await Eventually.Ends(again.LockAsync("r", LockMode.EX).AsTask(), "the next lock")).Token > held.Token);
        Assert.All(["session", "orphan"], space => Assert.Single(_lockds.Cluster.MembersOf(space)));
    }

    [Fact]
    public async Task A_named_space_is_left_while_the_node_is_cordoned_and_holds_nothing_there()
    {
        await _lockds.StartAsync(settings => settings with { Spaces = ["idle", "held"] });
        await _lockds.StartAsync(settings => settings with { Spaces = ["idle"] });
        HeldLock held = await (await _lockds.ConnectAsync(0, "held")).LockAsync("r", LockMode.EX);

        _lockds.Nodes[0].Cordon();

        await Eventually.Holds(() => _lockds.Cluster.MembersOf("idle").Count == 1, "the first lockd to leave");
        Assert.Single(_lockds.Cluster.MembersOf("held"));
        await held.UnlockAsync();
        await TakeAndGoAsync(0, "idle");
        await Eventually.Holds(() => _lockds.Cluster.MembersOf("idle").Count == 1, "it to leave after its client");

        _lockds.Nodes[0].Cordon(isCordoned: false);

        await Eventually.Holds(() => _lockds.Cluster.MembersOf("idle").Count == 2, "it to join without a client");
    }

    [Fact]
    public async Task A_space_is_not_left_while_a_members_node_is_suspect()
    {
        await _lockds.StartAsync(settings => settings with { LeaveAfter = Soon });
        await _lockds.StartAsync(settings => settings with { Spaces = ["s"] });
        LockdClient first = await _lockds.ConnectAsync(0, "s");
        _lockds.Nodes[0].Suspect(_lockds.Nodes[1], isSuspect: true);
        await first.DisposeAsync();
        await TakeAndGoAsync(0, "later");
        await UntilLeftAsync("later");
        Assert.Equal(2, _lockds.Cluster.MembersOf("s").Count);
        _lockds.Nodes[0].Suspect(_lockds.Nodes[1], isSuspect: false);
        await Eventually.Holds(() => _lockds.Cluster.MembersOf("s").Count == 1, "the first lockd to leave");
    }

    [Fact]
    public async Task Settings_differ_by_space_and_a_mismatch_ends_only_that_space()
    {
        await _lockds.StartAsync(settings => settings with { Spaces = ["wide"], RequiredEvidence = Evidence.LeaseExpired });
        Evidence? ofWide = null;
        Lockd lockd = await _lockds.StartAsync(settings => settings with
        {
            Overrides = [new("w*") { ValueBlockSize = 64, RequiredEvidence = Evidence.LeaseExpired }],
            AdjustMember = options =>
            {
                ofWide = options.Name == "wide" ? options.RequiredEvidence : ofWide;
                return options;
            },
        });
        LockdClient other = await _lockds.ConnectAsync(1, "other");
        Assert.Equal((32, 64), (other.ValueBlockSize, (await _lockds.ConnectAsync(1, "wider")).ValueBlockSize));

        // Refused, or ended right after its welcome.
        Exception? failure = await Record.ExceptionAsync(
            () => Eventually.Ends(TakeAndGoAsync(1, "wide"), "the end of the session"));
        Assert.Contains("64 bytes", failure?.Message, StringComparison.Ordinal);
        Assert.Equal(Evidence.LeaseExpired, ofWide);
        await Eventually.Holds(() => _lockds.Cluster.IsReady("wide", 1), "the first lockd to go on alone");
        await Eventually.Ends(other.LockAsync("r", LockMode.EX).AsTask(), "a lock in another space");
        Assert.False(lockd.Ended.IsCompleted || lockd.IsMisconfigured);
    }

    [Fact]
    public async Task A_space_has_its_own_policy_for_holders_and_only_first_use_requires_the_kind()
    {
        Dictionary<string, (LateHolder, bool)> joins = [];
        await _lockds.StartAsync(settings => settings with
        {
            Spaces = ["named"],
            Overrides = [new("strict") { LateHolder = LateHolder.Kill, NoticeTimeout = TimeSpan.FromSeconds(7) }],
            AdjustMember = options =>
            {
                joins[options.Name] = (options.Holders!.Action, options.RequiresKind);
                return options;
            },
        });
        Assert.Equal(0u, (await GreetAsync(0, "named")).Welcome.NoticeTimeoutMs);
        Assert.Equal(7000u, (await GreetAsync(0, "strict")).Welcome.NoticeTimeoutMs);
        Assert.Equal(((LateHolder.Wait, false), (LateHolder.Kill, true)), (joins["named"], joins["strict"]));
    }

    [Theory]
    [InlineData("new")]
    [InlineData("elsewhere")]
    [InlineData("left")]
    public async Task A_made_up_resume_passes_no_limit(string space)
    {
        await _lockds.StartAsync(settings => settings with { MaxSpaces = 1, LeaveAfter = Soon });
        await _lockds.StartAsync(settings => settings with { Spaces = ["elsewhere"] });
        await TakeAndGoAsync(0, "left");
        await UntilLeftAsync("left");
        await _lockds.ConnectAsync(0, "in-use");

        Messages.ServerMessage answer = await GreetAsync(0, space, new Messages.Resume { Member = 99, Session = 1 });

        Assert.Contains("--max-spaces", answer.Refused.Reason, StringComparison.Ordinal);
        Assert.DoesNotContain(_lockds.Cluster.MembersOf(space), member => member.Node == _lockds.Nodes[0].Id);
    }

    [Fact]
    public async Task A_client_that_returns_to_a_space_of_the_former_lockd_has_it_joined_beyond_the_limit()
    {
        Lockd former = await _lockds.StartAsync();
        await TakeAndGoAsync(0, "before");
        await former.DisposeAsync();
        await _lockds.StartAsync(settings => settings with { MaxSpaces = 1, ClientSocket = _lockds.SocketOf(0) });
        await _lockds.ConnectAsync(0, "in-use");
        Assert.Contains("--max-spaces", await RefusalAsync(0, "before"), StringComparison.Ordinal);

        await GreetAsync(0, "before", new Messages.Resume { Member = 1, Session = 1 });

        Assert.Single(_lockds.Cluster.MembersOf("before"));
    }

    [Fact]
    public async Task The_end_of_the_incarnation_ends_lockd()
    {
        Lockd lockd = await _lockds.StartAsync();
        await _lockds.ConnectAsync(0, "s");
        _lockds.Cluster.EndIncarnation(_lockds.Nodes[0], "declared down");
        Assert.Contains("'s' has ended", await Eventually.Ends(lockd.Ended, "its end"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_drain_ends_a_lockd_without_spaces()
    {
        Lockd lockd = await _lockds.StartAsync();
        _lockds.Nodes[0].Drain(true);
        await Eventually.Ends(lockd.Drained, "lockd to be free to leave");
        Assert.Contains("being drained", await RefusalAsync(0, "s"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_drain_waits_for_a_lock_in_a_space_that_was_joined_on_first_use()
    {
        Lockd lockd = await _lockds.StartAsync();
        LockdClient client = await _lockds.ConnectAsync(0, "s");
        HeldLock held = await client.LockAsync("r", LockMode.EX);
        _lockds.Nodes[0].Drain(true);
        await Eventually.Holds(() => client.LeaveRequested.IsCancellationRequested, "the holder to be asked to leave");
        Assert.False(lockd.Drained.IsCompleted);
        await held.UnlockAsync();
        await Eventually.Ends(lockd.Drained, "lockd to be free to leave");
    }

    private async Task<string> RefusalAsync(int node, string space) =>
        (await Assert.ThrowsAsync<LockdConnectException>(() => _lockds.ConnectAsync(node, space))).Message;

    private async Task<Messages.ServerMessage> GreetAsync(int node, string space, Messages.Resume? resume = null)
    {
        await using RawClient client = new(_lockds.SocketOf(node));
        client.Send(new Messages.ClientMessage { Hello = new Messages.Hello { Version = 1, Space = space, Resume = resume } });
        return await client.ReceiveAsync();
    }

    private Task UntilLeftAsync(string space) =>
        Eventually.Holds(() => _lockds.Cluster.MembersOf(space).Count == 0, $"{space} to be left", _lockds.Cluster.Describe);

    private async Task<FencingToken> TakeAndGoAsync(int node, string space, LockRequestOptions? options = null)
    {
        await using LockdClient client = await _lockds.ConnectAsync(node, space);
        return (await client.LockAsync("r", LockMode.EX, options)).Token;
    }
}
