using System.Net.Sockets;
using Cluster.Consensus;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Transport;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Locks.InProcess.Tests;

/// <summary>What processes that have proven nothing can cost a member.</summary>
public sealed class StrangerLimitTests
{
    [Fact]
    public async Task Silent_connections_are_limited_and_shut_out_no_joiner()
    {
        const int Excess = 40;
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        List<Socket> silent = [];
        try
        {
            for (int i = 0; i < MemberNetwork.MaxPendingHellos + Excess; i++)
            {
                silent.Add(new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp));
                await silent[^1].ConnectAsync(cluster[0].EndPoint);
            }

            await Eventually.Holds(() => silent.Take(Excess).All(IsClosed), "the oldest to be closed");
            Assert.Equal(LogBudget.MaxLines, cluster[0].Logger.Count(4102));
            Assert.Contains("were waiting for admission", cluster[0].Logger.ToString(), StringComparison.Ordinal);
            await cluster.AddAsync();
            await cluster.UntilReadyAsync();
            Assert.DoesNotContain("waiting for their handshake", cluster[0].Logger.ToString(), StringComparison.Ordinal);
            Assert.True(IsClosed(silent[Excess]), "the joiner's connection takes the place of the oldest");
        }
        finally
        {
            silent.ForEach(socket => socket.Dispose());
        }

        static bool IsClosed(Socket socket) => socket.Poll(0, SelectMode.SelectRead);
    }

    [Fact]
    public void A_node_with_a_plain_member_has_only_a_few_connections()
    {
        PeerAdmission admission = new();
        admission.Expect(new MemberId(1), [new LinkAddress(new NodeId(2), "n2:1")]);
        LinkPeer[] peers =
            [.. Enumerable.Range(0, PeerAdmission.SpareConnections + 2).Select(i => new LinkPeer(2, (ulong)i, default))];
        Assert.All(peers, peer => Assert.Null(admission.RefusalOf(peer)));
        Array.ForEach(peers[..^1], admission.Connected);
        Assert.Contains("5 such connections for 1", admission.RefusalOf(peers[^1]), StringComparison.Ordinal);
        Assert.Throws<IOException>(() => admission.Connected(peers[^1]));
        admission.Disconnected(peers[^1]);
        Assert.Null(admission.RefusalOf(peers[0]));
        admission.Disconnected(peers[0]);
        Assert.Null(admission.RefusalOf(peers[^1]));
    }

    [Fact]
    public async Task A_plain_connection_ends_with_the_last_plain_member_of_its_node()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(1);
        TestMember plain = await cluster.AddAsync(sendsKey: false);
        await cluster.UntilReadyAsync();
        await using Stranger stranger = new(cluster[0], plain.Node.Id.Value);
        stranger.SendUnlocksAs(cluster[0]);
        await Eventually.Holds(() => stranger.Status.IsConnected, "the stranger to be admitted");
        cluster.Members.Remove(plain);
        await plain.DisposeAsync();
        await Eventually.Holds(() => cluster[0].Network.Peers.Count == 0 && !stranger.Status.IsConnected, "its end");
    }

    [Theory]
    [InlineData(1, 4096)]
    [InlineData(1024 * 1024, 4)]
    public void Only_the_newest_early_messages_are_kept(int bytes, int kept)
    {
        EarlyMessages early = new();
        ArrivedMessage[] all =
            [.. Enumerable.Range(0, 5000).Select(i => new ArrivedMessage(new(new MemberId((ulong)i), 2, null), default, bytes))];
        Assert.Equal(all.Length - kept, all.Sum(message => early.Keep(message)));
        Assert.Equal(all[^kept..], early.TakeAll());
        Assert.Equal(0, early.Keep(all[0]));
    }

    [Fact]
    public void The_next_line_that_is_logged_counts_the_skipped_ones()
    {
        FakeTimeProvider time = new();
        LogBudget budget = new(time);
        Assert.Equal(LogBudget.MaxLines, Enumerable.Range(0, 100).Count(i => budget.TryTake(out _)));
        time.Advance(LogBudget.Window);
        Assert.True(budget.TryTake(out string skipped));
        Assert.Equal(" (95 more before this one were not logged)", skipped);
        Assert.True(budget.TryTake(out skipped));
        Assert.Empty(skipped);
    }
}
