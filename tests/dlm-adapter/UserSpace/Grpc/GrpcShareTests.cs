using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;
using Cluster.Locks.UserSpace.Protocol;
using static Cluster.Locks.UserSpace.Tests.GrpcNode;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Whose share a lock space counts against. Each certificate is a user, with a share of one lock space.</summary>
[Tier(Tier.Full)]
public sealed class GrpcShareTests
{
    [Sample]
    [Fact]
    public async Task A_space_counts_against_the_user_that_stays_in_it()
    {
        await using GrpcNode node = await StartAsync(settings => settings with { MaxSpaces = 4, UserSharePercent = 25 });
        LockService.LockServiceClient leaves = node.Remote("leaves");
        LockService.LockServiceClient stays = node.Remote("stays");
        using var first = leaves.Lock(Request("x"));
        Welcome welcome = (await NextAsync(first.ResponseStream)).Welcome;
        using var kept = stays.Lock(Request("x"));
        await NextAsync(kept.ResponseStream);

        await leaves.UnlockAsync(new UnlockRequest { Welcome = welcome });

        using var next = leaves.Lock(Request("y"));
        Assert.NotNull((await NextAsync(next.ResponseStream)).Welcome);
        using var refused = stays.Lock(Request("z"));
        Assert.Contains("stays has reached", (await EndOfAsync(refused.ResponseStream)).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_space_with_another_users_orphans_does_not_count_against_a_past_visitor()
    {
        await using GrpcNode node = await StartAsync(settings => settings with { MaxSpaces = 4, UserSharePercent = 25 });
        await using (LockdClient leaks = await LockdClient.ConnectAsync(node.Node.Socket, "x"))
        {
            await leaks.LockAsync("left", LockMode.EX, new LockRequestOptions { Flags = LockFlags.Persistent });
        }

        await Eventually.Holds(() => node.Node.Logger.Count(4212) == 1, "the orphan");
        LockService.LockServiceClient visitor = node.Remote();
        using var visit = visitor.Lock(Request("x"));
        await visitor.UnlockAsync(new UnlockRequest { Welcome = (await NextAsync(visit.ResponseStream)).Welcome });

        using var next = visitor.Lock(Request("y"));
        Assert.NotNull((await NextAsync(next.ResponseStream)).Welcome);
    }

    private static LockRequest Request(string space) => new() { Space = space, Resource = "r", Mode = Mode.Pr };
}
