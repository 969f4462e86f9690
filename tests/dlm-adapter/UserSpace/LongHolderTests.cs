using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Locks.UserSpace.Tests;

/// <summary>Holders that others are meant to wait for, under <c>--notice-timeout</c>.</summary>
[Tier(Tier.Full)]
public sealed class LongHolderTests
{
    [Fact]
    public async Task They_outlast_the_eviction_of_a_holder_that_was_notified_later()
    {
        await using GrpcNode grpc =
            await GrpcNode.StartAsync(settings => settings with { NoticeTimeout = TimeSpan.FromMilliseconds(500) });
        LockdClient holder = await grpc.Node.ConnectAsync();
        LockdClient plain = await grpc.Node.ConnectAsync();
        LockdClient rival = await grpc.Node.Others[0].ConnectAsync();
        var (call, _) = await GrpcNode.HoldAsync(grpc.Local());
        await Task.WhenAll(AskAll(holder));
        await plain.LockAsync("plain", LockMode.EX);

        Task waits = Task.WhenAny(AskAll(rival));
        Task next = grpc.RivalAsync();
        Assert.NotNull((await GrpcNode.NextAsync(call.ResponseStream)).Blocking);
        await Task.Delay(300);
        _ = rival.LockAsync("plain", LockMode.EX).AsTask();
        await Eventually.Holds(() => plain.LostReason is not null && grpc.Node.Logger.Count(4330) > 0, "the eviction");

        Assert.Equal((null, 1), (holder.LostReason, grpc.Node.Logger.Count(4330)));
        Assert.False(waits.IsCompleted || next.IsCompleted);
    }

    private static Task[] AskAll(LockdClient client) =>
    [
        new Election(client, "office").CampaignAsync("me").AsTask(),
        new CountingSemaphore(client, "permits", 1).AcquireAsync().AsTask(),
        client.LockAsync("own", LockMode.EX, new LockRequestOptions { NoNoticeTimeout = true }).AsTask(),
    ];
}
