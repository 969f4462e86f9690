using System.Net;

namespace Cluster.Locks.LinuxKernel.Tests;

public sealed class LateAddressTests
{
    [Fact]
    public async Task The_kernel_gets_no_address_until_the_nodes_name_resolves()
    {
        IPAddress own = IPAddress.Parse("192.0.2.1");
        Queue<IPAddress[]> answers = new([[], [own]]);

        IPAddress[] found = await LateAddresses.OfNodeAsync(1, () => Task.FromResult(answers.Dequeue()), CancellationToken.None);

        Assert.Equal(own, Assert.Single(found));
    }

    [Fact]
    public async Task A_given_address_is_awaited_until_the_daemon_stops()
    {
        CancellationToken stopped = new(canceled: true);

        Assert.Single(await LateAddresses.AllAsync([IPAddress.Loopback], stopped));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => LateAddresses.AllAsync([IPAddress.Loopback, IPAddress.Parse("192.0.2.1")], stopped));
    }
}
