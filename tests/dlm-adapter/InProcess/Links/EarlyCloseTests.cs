using System.Net.Sockets;
using Cluster.Locks.Hosting;
using Cluster.Locks.Tests.Support;
using Cluster.Transport;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>What a member logs about a connection that ends before its hello.</summary>
public sealed class EarlyCloseTests
{
    private const int Refusal = 4102;
    private const int PortCheck = 4106;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Port_checks_cause_no_warning_and_crowd_out_none(bool resets)
    {
        const int Checks = LogBudget.MaxLines + 1;
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        CapturingLogger log = cluster[0].Logger;
        for (int i = 0; i < Checks; i++)
        {
            using Socket check = await ConnectAsync(cluster[0]);
            check.LingerState = new LingerOption(resets, 0);
        }

        await Eventually.Holds(() => log.Count(PortCheck) + log.Count(Refusal) >= LogBudget.MaxLines, "lines", log.ToString);
        Assert.Equal(0, log.Count(Refusal));
        await Eventually.Holds(() => log.Count(PortCheck) == Checks, "a debug line for each", log.ToString);
        using (Socket stranger = await ConnectAsync(cluster[0]))
        {
            await stranger.SendAsync(new byte[1]);
        }

        await Eventually.Holds(() => log.Count(Refusal) == 1, "the warning", log.ToString);
        Assert.Contains("ended within the head of a frame", log.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_close_after_the_handshake_is_logged_as_that()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        TestMember member = cluster[0];
        StreamUpgrade tls = new Transport.Security.LinkKey().PinnedTo(
            member.Network.Identity with { Node = 9, Session = 9 }, member.Network.KeyFingerprint);
        using Socket socket = await ConnectAsync(member);
        using CancellationTokenSource deadline = new(Eventually.Deadline);
        UpgradedStream upgraded = await tls(
            new NetworkStream(socket), new LinkUpgradeContext(IsDialer: true, null, member.Node.Id.Value), deadline.Token);
        await using Stream stream = upgraded.Stream;

        socket.Shutdown(SocketShutdown.Send);

        await Eventually.Holds(() => member.Logger.Count(Refusal) == 1, "the warning", member.Logger.ToString);
        Assert.Contains("closed the connection after the TLS handshake", member.Logger.ToString(), StringComparison.Ordinal);
    }

    private static async Task<Socket> ConnectAsync(TestMember member)
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(member.EndPoint);
        return socket;
    }
}
