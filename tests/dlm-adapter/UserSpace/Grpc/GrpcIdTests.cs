using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Protocol;
using Grpc.Core;
using static Cluster.Locks.UserSpace.Tests.GrpcNode;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>A caller can release what it asked for by the id that it chose, whatever became of the call.</summary>
[Tier(Tier.Full)]
public sealed class GrpcIdTests
{
    [Sample]
    [Fact]
    public async Task A_cancelled_call_keeps_its_lock_until_its_own_id_is_unlocked()
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = node.Local();
        var (call, _) = await HoldAsync(client, "mine");
        call.Dispose();
        await node.Node.UntilCallsAsync("add evict");

        await UnlockAsync(client, "another");
        await UnlockAsync(node.Remote(), "mine");
        await Assert.ThrowsAsync<LockNotAvailableException>(() => node.RivalAsync(LockFlags.NoQueue));

        await UnlockAsync(client, "mine");
        await UnlockAsync(client, "mine");
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unlock_withdraws_a_request_that_waits_or_has_not_arrived(bool isRemote)
    {
        await using GrpcNode node = await StartAsync();
        LockService.LockServiceClient client = isRemote ? node.Remote() : node.Local();
        using var holder = (await HoldAsync(client, "holder")).Call;
        using var waiter = client.Lock(Request("waiter"));
        Assert.NotNull((await NextAsync(holder.ResponseStream)).Blocking);

        await UnlockAsync(client, "waiter");
        await UnlockAsync(client, "overtaken");

        Assert.Equal(StatusCode.OK, (await EndOfAsync(waiter.ResponseStream)).StatusCode);
        Assert.Equal(StatusCode.AlreadyExists, await CodeOfAsync(client, Request("overtaken")));
        Assert.Equal(StatusCode.AlreadyExists, await CodeOfAsync(client, Request("holder")));
        Assert.Equal(StatusCode.InvalidArgument, await CodeOfAsync(client, new(Request("p")) { Flags = { Flag.Persistent } }));
        await Assert.ThrowsAsync<LockNotAvailableException>(() => node.RivalAsync(LockFlags.NoQueue));
        await UnlockAsync(client, "holder");
        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task Unlock_works_when_cancelled_calls_have_used_up_the_connections()
    {
        await using GrpcNode node =
            await StartAsync(settings => settings with { MaxMemoryBytes = 4 * Server.ClientLimits.ConnectionBytes });
        LockService.LockServiceClient client = node.Local();
        var (call, _) = await HoldAsync(client, "only");
        call.Dispose();
        await node.Node.UntilCallsAsync("add evict");
        Assert.Equal(StatusCode.FailedPrecondition, await CodeOfAsync(client, Request("one too many")));

        await UnlockAsync(client, "only");

        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task A_connection_beyond_the_users_share_is_told_so_and_the_first_works_on()
    {
        await using GrpcNode node = await StartAsync(
            settings => settings with { MaxMemoryBytes = 16 * Server.ClientLimits.ConnectionBytes, UserSharePercent = 25 });
        LockService.LockServiceClient client = node.Local();
        var (call, _) = await HoldAsync(client, "only");

        Assert.Equal(StatusCode.ResourceExhausted, await CodeOfAsync(node.Local(), Request("one too many")));

        await UnlockAsync(client, "only");
        call.Dispose();
    }

    [Fact]
    public async Task A_connection_beyond_the_users_share_can_unlock()
    {
        await using GrpcNode node = await StartAsync(
            settings => settings with { MaxMemoryBytes = 16 * Server.ClientLimits.ConnectionBytes, UserSharePercent = 25 });
        using var call = (await HoldAsync(node.Local(), "only")).Call;

        await UnlockAsync(node.Local(), "only");

        await Eventually.Ends(node.RivalAsync(), "the rival's grant");
    }

    [Fact]
    public async Task A_connection_beyond_the_users_share_can_ask_to_resume()
    {
        await using GrpcNode node = await StartAsync(
            settings => settings with { MaxMemoryBytes = 16 * Server.ClientLimits.ConnectionBytes, UserSharePercent = 25 });
        var (call, welcome) = await HoldAsync(node.Local(), "only");
        Resume unknown = new() { Member = welcome.Member, Session = welcome.Session + 1 };
        Hello hello = new() { Version = 1, Space = "s", Resume = unknown };

        using var session = node.Local().Session();
        await session.RequestStream.WriteAsync(new ClientMessage { Hello = hello });

        Assert.Contains("no such session", (await NextAsync(session.ResponseStream)).Refused.Reason, StringComparison.Ordinal);
        call.Dispose();
    }

    // The start of the SHA-256 of "abc". A lockd of another release finds this key in its predecessor's record.
    [Sample]
    [Fact]
    public void The_key_of_an_id_never_changes() => Assert.Equal(0xeacf018fbf1678baUL | 1, Server.NamedCalls.KeyOf("abc"));

    private static LockRequest Request(string id) => new() { Id = id, Space = "s", Resource = "r" };

    private static async Task<StatusCode> CodeOfAsync(LockService.LockServiceClient client, LockRequest request) =>
        (await EndOfAsync(client.Lock(request).ResponseStream)).StatusCode;

    private static async Task UnlockAsync(LockService.LockServiceClient client, string id) =>
        Assert.True((await client.UnlockAsync(new UnlockRequest { Id = id })).IsDone);
}
