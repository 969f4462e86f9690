using System.Net;
using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Runtime.Fencing;
using Cluster.Runtime.Tests.Support;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Runtime.Tests;

/// <summary>Daemons and a stand-in kubelet on loopback.</summary>
public sealed class KubeletProbeTests
{
    [Theory]
    [InlineData(false, 30, true)]
    [InlineData(true, 0.1, null)]
    public async Task A_closed_port_is_a_refusal_and_an_accepted_connection_is_nothing(bool listens, double wait, bool? expected)
    {
        using Socket port = Bound();
        if (listens)
        {
            port.Listen();
        }

        bool? reported = null;
        await using KubeletProber prober = new((_, isRefusal) => reported = isRefusal, NullLogger.Instance);
        await prober.AskAsync(new KubeletProbe(new NodeId(2), $"{port.LocalEndPoint}", default, TimeSpan.FromSeconds(wait)));

        Assert.Equal(expected, reported);
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(ConsensusEngine.BuiltIn)]
    [InlineData(ConsensusEngine.DotNext)]
    public async Task A_killed_daemon_resumes_while_its_kubelet_answers_and_is_fenced_when_that_hangs(ConsensusEngine engine)
    {
        using Socket kubelet = Bound();
        kubelet.Listen();
        await using TestCluster cluster = new(engine: engine);
        foreach (TestNode each in cluster.Nodes)
        {
            each.Options = each.Options with { Timing = TestCluster.Timing with { Tolerance = TimeSpan.Zero } };
        }

        (TestNode node, TestNode witness) = (cluster[3], cluster[1]);
        node.Options = node.Options with { Kubelet = $"{kubelet.LocalEndPoint}" };
        await Task.WhenAll(cluster.Nodes.Select(each => each.StartAsync()));
        await cluster.WaitUntilUpAsync();
        Member member = await Member.JoinAsync(cluster, node, "g");
        await member.ReadyWithAsync(1);
        await Eventually.Holds(
            () => witness.Runtime.ReadAsync((core, _) => core.State.FindNode(node.Id)!.Kubelet.Length > 0, default),
            "the kubelet to be published");
        Incarnation incarnation = node.Runtime.Status.Incarnation;
        using CancellationTokenSource hang = new();
        int answers = 0;
        Task serving = ServeAsync(kubelet, () => Interlocked.Increment(ref answers), hang.Token);

        await node.KillAsync();
        await Eventually.Holds(() => Volatile.Read(ref answers) > 20, "probes for more than two leases");
        await node.StartDaemonAsync();
        await witness.WaitForEventAsync(each => each.NodeReturned?.Incarnation == incarnation.Value, "the return");
        await Eventually.Holds(() => member.Client.Lease.IsHeld, "the lease to come back");
        Assert.DoesNotContain(witness.Seen(), each => each.NodeDown is not null || each.GroupStop is not null);

        await hang.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => serving);
        await node.KillAsync();
        await witness.WaitForEventAsync(each => each.NodeFenced?.Incarnation == incarnation.Value, "the fence");
    }

    private static async Task ServeAsync(Socket kubelet, Action answered, CancellationToken hang)
    {
        while (true)
        {
            using Socket connection = await kubelet.AcceptAsync(hang);
            await connection.ReceiveAsync(new byte[64], hang);
            await connection.SendAsync("HTTP/1.0 400 Bad Request\r\n\r\n"u8.ToArray(), hang);
            answered();
        }
    }

    private static Socket Bound()
    {
        Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }
}
