using System.Net;
using System.Net.Sockets;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.Tests.Support;

namespace Cluster.Locks.InProcess.Tests;

public sealed class JoinProbeTests
{
    [Theory]
    [InlineData("closed", "Connection refused")]
    [InlineData("silent", "no answer within 2 s")]
    [InlineData("member", "this is node 1, not 3")]
    [InlineData("neighbor", "another lock manager answers there")]
    [InlineData("nonsense", "is not an endpoint")]
    public async Task A_joiner_that_cannot_be_reached_is_refused_while_grants_go_on(string listener, string reason)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        cluster.Cluster.AsksAdmission = true;
        await Eventually.Ends(cluster[0].Lock("r", LockMode.NL), "the master's lock");
        ulong generation = cluster[0].Space.Status.Generation;
        ScriptedNode node = cluster.Cluster.AddNode("n3");
        await using TestMember neighbor = await TestMember.JoinAsync(cluster.Cluster, node, "another-space");
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (listener == "silent")
        {
            socket.Listen();
        }

        string advertised = listener switch
        {
            "member" => cluster[0].EndPoint.ToString(),
            "neighbor" => neighbor.EndPoint.ToString(),
            "nonsense" => "no port",
            _ => socket.LocalEndPoint!.ToString()!,
        };
        LockSpaceSettings settings = new() { Name = "s", Advertise = advertised };
        Task<LockSpace> join = LockManager.JoinAsync(cluster.Cluster.Connect(node), settings);
        await Eventually.Holds(
            async () =>
            {
                await using HeldLock held = await cluster[1].Lock("r", LockMode.EX);
                Assert.All(cluster.Members, m => Assert.Equal(LockSpaceState.Granting, m.Space.Status.State));
                return join.IsCompleted;
            },
            "the refusal");

        string refusal = (await Assert.ThrowsAsync<MembershipException>(() => join)).Message;
        Assert.Contains($"can't reach the joining lock manager at {advertised}", refusal, StringComparison.Ordinal);
        Assert.Contains(reason, refusal, StringComparison.Ordinal);
        Assert.Contains("--advertise", refusal, StringComparison.Ordinal);
        Assert.All(cluster.Members, m => Assert.Equal(generation, m.Space.Status.Generation));
    }

    [Fact]
    public async Task A_joiner_that_answers_is_admitted_and_logs_no_refusal()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        cluster.Cluster.AsksAdmission = true;
        TestMember joiner = await cluster.AddAsync();
        await cluster.UntilReadyAsync();
        Assert.Equal(0, joiner.Logger.Count(4102));
    }

    [Fact]
    public async Task A_question_without_a_session_accepts_any_lock_manager_of_that_node()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(2);

        Assert.Empty(cluster.Cluster.Inspect(cluster.Cluster.Joined[1], $"reach 1 0 {cluster[0].EndPoint}"));
        Assert.NotEmpty(cluster.Cluster.Inspect(cluster.Cluster.Joined[1], $"reach 3 0 {cluster[0].EndPoint}"));
    }

    // Release 0.6.0 passes every question to this parser, and any answer to this one would refuse the joiner.
    [Fact]
    public void The_question_is_none_that_an_operator_could_ask()
    {
        JoinProbe probe = new(new LinkAddress(new NodeId(3), "[::1]:7300"), ulong.MaxValue);
        Assert.Equal(probe, JoinProbe.TryParse(probe.ToText()));
        Assert.Throws<FormatException>(() => LockQuestion.Parse(probe.ToText()));
        Assert.Null(JoinProbe.TryParse(new LockQuestion { Topic = LockTopic.Resources, Name = "reach 1 2 3" }.ToText()));
    }
}
