using System.Net;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Locks;
using Cluster.Api.Server.Tests.Operations.Fuzzing;
using Cluster.Api.Server.Tests.Support;
using Cluster.Locks.Inspection;

namespace Cluster.Api.Server.Tests;

/// <summary>What every node does again and again must not cost more in a larger cluster.</summary>
public sealed class PollingCostTests
{
    [Theory]
    [InlineData(32, true)]
    [InlineData(100, false)]
    public async Task A_member_of_a_large_cluster_learns_of_an_orphan_from_the_leader_alone(int size, bool asksManagers)
    {
        (FakeCluster leading, FakeCluster member) = (LargeClusters.Of(size), LargeClusters.Of(size));
        bool hasAsked = false;
        (leading.OnInspect, member.Self) = (Answer, "n9");
        member.OnInspect = (manager, question) =>
        {
            hasAsked = true;
            return Answer(manager, question);
        };
        var leader = new OrphanWatch(leading, (_, _) => throw new InvalidOperationException("the leader asks no daemon"));
        var watch = new OrphanWatch(member, (_, cancellation) => leader.AnswerAsync(cancellation));

        await Eventually.Holds(
            async () =>
            {
                await watch.RefreshAsync(CancellationToken.None);
                return watch.Found.Count > 0;
            },
            "the orphan to be reported");

        Assert.EndsWith("default --node n20 --process 4711", Assert.Single(watch.Found).Remedy, StringComparison.Ordinal);
        Assert.Equal(asksManagers, hasAsked);
    }

    [Fact]
    public async Task The_services_are_sent_again_only_after_a_commit()
    {
        await using LiveNode node = await LiveNode.StartAsync();
        await using ApiFixture api = await ApiFixture.ServeAsync(node.Cluster);
        using var client = new Cli.Http.ApiClient(Cli.Http.Endpoint.Parse(api.Address.ToString()), new(null, null, null));
        (ServiceList List, string Tag) first = await PollAsync(null);
        Assert.Same(first.List, (await PollAsync(first)).List);
        api.Client.DefaultRequestHeaders.IfNoneMatch.ParseAdd(first.Tag);
        using HttpResponseMessage same = await api.Client.GetAsync("/v1/services");
        Assert.Equal(HttpStatusCode.NotModified, same.StatusCode);

        await node.Cluster.SubmitAsync(
            new() { NodeConfigure = new() { Node = 2, Draining = true, Who = "ada" } }, CancellationToken.None);

        Assert.False((await PollAsync(first)).List.Hosts[1].TakesServices);

        Task<(ServiceList List, string Tag)> PollAsync((ServiceList, string)? known) =>
            client.PollAsync("/v1/services", ApiJson.Default.ServiceList, known, CancellationToken.None);
    }

    /// <summary>Member 20 keeps an orphan, for which one of its own clients waits.</summary>
    private static string Answer(ulong member, string question)
    {
        if (JsonSerializer.Deserialize(question, InspectionJson.Default.LockQuestion)!.Topic == LockTopic.Processes)
        {
            return """{"processes":{"a":{"id":4711,"gone":true}}}""";
        }

        return member != 20 ? """{"resources":[]}""" : """
            {"resources":[{"name":"job","locks":[
              {"id":"a","member":20,"state":"granted"}, {"id":"b","member":20,"state":"waiting","waitsFor":["a"]}]}]}
            """;
    }
}
