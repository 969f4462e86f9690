using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Tests.GrpcNode;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>gRPC on the Unix socket, where the holder is the process.</summary>
[Tier(Tier.Full)]
public sealed class GrpcLocalTests
{
    private static readonly ClientMessage s_hello = new() { Hello = new Hello { Version = 1, Space = "s" } };

    [Sample]
    [Fact]
    public async Task A_lock_excludes_others_until_it_is_unlocked()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Local();
        var (call, welcome) = await HoldAsync(client);
        Task<HeldLock> rival = node.RivalAsync();
        Assert.Equal(Mode.Ex, (await NextAsync(call.ResponseStream)).Blocking.Mode);
        Assert.False(rival.IsCompleted);

        Assert.True((await client.UnlockAsync(new UnlockRequest { Welcome = welcome })).IsDone);

        Assert.Equal(StatusCode.OK, (await EndOfAsync(call.ResponseStream)).StatusCode);
        await Eventually.Ends(rival, "the rival's grant");
        Assert.Equal("add release", node.Node.Daemon.Calls);
    }

    [Fact]
    public async Task A_cancelled_call_releases_nothing_and_unlock_still_works()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Local();
        var (call, welcome) = await HoldAsync(client);

        call.Dispose();

        await node.Node.UntilCallsAsync("add evict");
        await Assert.ThrowsAsync<LockNotAvailableException>(() => node.RivalAsync(LockFlags.NoQueue));
        Assert.True((await client.UnlockAsync(new UnlockRequest { Welcome = welcome })).IsDone);
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task A_restarted_lockd_keeps_the_lock_until_one_unlock()
    {
        await using GrpcNode node = await StartAsync();
        var (call, welcome) = await HoldAsync(node.Local());

        await node.Node.Lockd.DisposeAsync();
        Assert.Equal(StatusCode.Unavailable, (await EndOfAsync(call.ResponseStream)).StatusCode);
        await node.Node.StartLockdAsync();

        Assert.NotEqual(0, node.Node.Daemon.Holders);
        Assert.True((await node.Local().UnlockAsync(new UnlockRequest { Welcome = welcome })).IsDone);
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task A_request_that_fails_has_a_status_and_leaves_nothing_behind()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Local();
        HeldLock rival = await node.RivalAsync();
        (LockRequest Request, StatusCode Code)[] cases =
        [
            (new() { Space = "s", Resource = "r", Flags = { Flag.NoQueue } }, StatusCode.Aborted),
            (new() { Space = "s", Resource = "r", TimeoutMs = 50 }, StatusCode.DeadlineExceeded),
            (new() { Space = "s", Resource = "q", Flags = { Flag.Orphan } }, StatusCode.NotFound),
            (new() { Space = "s" }, StatusCode.InvalidArgument),
            (new() { Space = "s", Resource = "r", Mode = (Mode)9 }, StatusCode.InvalidArgument),
            (new() { Space = "s", Resource = "r", Flags = { (Flag)(1 << 20) } }, StatusCode.InvalidArgument),
            (new() { Space = "s", Resource = "r", Flags = { Flag.QueCvt } }, StatusCode.InvalidArgument),
            (new() { Space = new string('ä', 9000), Resource = "r" }, StatusCode.FailedPrecondition),
            (new() { Space = new string('s', 70_000), Resource = "r" }, StatusCode.ResourceExhausted),
        ];

        foreach ((int index, (LockRequest request, StatusCode code)) in cases.Index())
        {
            Assert.Equal((index, code), (index, (await EndOfAsync(client.Lock(request).ResponseStream)).StatusCode));
        }

        await rival.UnlockAsync();
        await Eventually.Holds(() => node.Node.Daemon.Holders == 0, "the process to be released");
        await Eventually.Ends(node.RivalAsync(), "the lock to be free");
        RpcException unnamed = await Assert.ThrowsAsync<RpcException>(async () => await client.UnlockAsync(new UnlockRequest()));
        RpcException local = await Assert.ThrowsAsync<RpcException>(async () => await client.RenewAsync(new RenewRequest()));
        Assert.Equal((StatusCode.InvalidArgument, StatusCode.FailedPrecondition), (unnamed.StatusCode, local.StatusCode));
    }

    [Fact]
    public async Task A_session_converts_and_is_held_to_the_limits_of_its_process()
    {
        await using GrpcNode node = await StartAsync(settings => settings with { MaxLocksPerProcess = 1 });
        using var call = node.Local().Session();
        async Task<ServerMessage> AskAsync(ClientMessage message)
        {
            await call.RequestStream.WriteAsync(message);
            return await NextAsync(call.ResponseStream);
        }

        Assert.NotNull((await AskAsync(new() { Hello = new Hello(s_hello.Hello) { ConfirmGoodbye = true } })).Welcome);
        Assert.NotNull((await AskAsync(new() { TakeLock = new TakeLock { Lock = 1, Resource = "r", Mode = Mode.Pr } })).Granted);
        ServerMessage converted = await AskAsync(new() { ConvertLock = new ConvertLock { Lock = 1, Mode = Mode.Ex } });
        ServerMessage second = await AskAsync(new() { TakeLock = new TakeLock { Lock = 2, Resource = "q", Mode = Mode.Pr } });

        Assert.Equal(Mode.Ex, converted.Granted.Held.Mode);
        Assert.Contains("--max-locks-per-process", second.Failed.Text, StringComparison.Ordinal);
        Assert.True((await AskAsync(new() { Goodbye = new Goodbye() })).HolderReleased.IsDone);
        Assert.Equal(StatusCode.OK, (await EndOfAsync(call.ResponseStream)).StatusCode);
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Theory]
    [InlineData(1, "not expected here")]
    [InlineData(70_000, "maximum")]
    public async Task A_protocol_error_ends_the_session_with_its_reason(int bytes, string reason)
    {
        await using GrpcNode node = await StartAsync();
        using var call = node.Local().Session();
        await call.RequestStream.WriteAsync(s_hello);
        await NextAsync(call.ResponseStream);

        Task write = call.RequestStream.WriteAsync(new ClientMessage { Hello = new Hello { Space = new string('s', bytes) } });

        Assert.Contains(reason, (await NextAsync(call.ResponseStream)).Ended.Reason, StringComparison.Ordinal);

        // The server may end the call before a long message is all sent.
        await Task.WhenAny(write);
    }

    [Fact]
    public async Task What_waits_for_a_client_that_does_not_read_is_bounded_and_given_back()
    {
        QueueBudget budget = new(maxBytesEach: 1 << 20, maxBytesTogether: 1 << 17);
        await using Server.CallLink link = new(budget);
        ServerMessage notice = new() { Blocking = new Blocking { Lock = 1, Mode = Mode.Ex } };

        int queued = Enumerable.Range(0, 10_000).TakeWhile(_ => link.TrySend(notice)).Count();

        Assert.InRange(queued, 100, 1000);
        Assert.Contains("does not read", await link.ReadAllAsync(_ => new(true)), StringComparison.Ordinal);
        Assert.False(budget.Allows(100_000));
        link.Finish();
        Assert.True(budget.Allows(100_000));
    }
}
