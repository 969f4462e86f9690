using Cluster.Locks.Hosting;
using Cluster.Transport;

namespace Cluster.Locks.InProcess.Tests;

public sealed class LinkReopeningTests
{
    [Fact]
    public async Task The_first_handshake_of_a_new_link_explains_its_silence_until_it_fails()
    {
        LinkReopening reopening = new();
        TaskCompletionSource<UpgradedStream> handshake = new();
        Assert.False(reopening.IsUnderWay);

        var upgrade = reopening.Watch(async (_, _, _) => await handshake.Task)(Stream.Null, default!, CancellationToken.None);
        Assert.True(reopening.IsUnderWay);

        handshake.SetException(new IOException("reset"));
        await Assert.ThrowsAsync<IOException>(async () => await upgrade);
        Assert.False(reopening.IsUnderWay);
    }
}
