using System.Net;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Server.Tests;

public sealed class MaintenanceStartTests
{
    private const string Unprepared = "has not confirmed";

    private readonly FakeCluster _cluster = new() { FeatureLevel = FeatureLevels.Intent };

    private NodeDocument Target { get => _cluster.Nodes[1]; set => _cluster.Nodes[1] = value; }

    [Fact]
    public async Task A_node_that_answers_is_waited_for()
    {
        _cluster.ToleranceMs = 0;
        AfterFirstCommand(node => node with { MaintenancePending = true });
        Task<NodeDocument> answer = PostAsync();
        await Eventually.Holds(() => Target.MaintenancePending == true, "the maintenance to be pending");
        await Task.Delay(100);
        Assert.False(answer.IsCompleted);
        Target = Target with { MaintenancePending = null };
        Assert.Null(InEffect(await answer, true).Warning);
    }

    [Fact]
    public async Task A_suspect_node_is_spared_at_once()
    {
        Target = Suspect(Target);
        Assert.Contains(Unprepared, InEffect(await PostAsync(), false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_tolerance_a_node_that_does_not_answer_is_spared_at_once()
    {
        (_cluster.ToleranceMs, _cluster.PeersAnswer) = (0, false);
        Assert.Contains(Unprepared, InEffect(await PostAsync(), false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_is_down_goes_into_maintenance_at_once()
    {
        Target = Target with { State = NodeState.Down };
        Assert.Contains("already down", InEffect(await PostAsync(), false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_does_not_confirm_is_spared_after_the_wait()
    {
        AfterFirstCommand(node => node with { MaintenancePending = true });
        Assert.Contains(Unprepared, InEffect(await PostAsync(waitMs: 50), true, false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_falls_silent_ends_the_wait()
    {
        AfterFirstCommand(node => Suspect(node) with { MaintenancePending = true });
        Assert.Contains(Unprepared, InEffect(await PostAsync(), true, false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_goes_down_meanwhile_is_in_maintenance_afterwards()
    {
        AfterFirstCommand(node => node with { State = NodeState.Down, Maintenance = false });
        Assert.Contains("already down", InEffect(await PostAsync(), true, false).Warning, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_maintenance_that_another_request_has_ended_stays_ended()
    {
        AfterFirstCommand(node => node with { Maintenance = false });
        Assert.False((await PostAsync()).Maintenance);
        Assert.Single(_cluster.Commands);
    }

    private static NodeDocument Suspect(NodeDocument node) => node with { Suspect = new(DateTime.UtcNow, "tolerance") };

    private void AfterFirstCommand(Func<NodeDocument, NodeDocument> change) => _cluster.OnSubmit = (command, _) =>
    {
        _cluster.OnSubmit = null;
        var outcome = Task.FromResult(_cluster.Apply(command));
        Target = change(Target);
        return outcome;
    };

    private NodeDocument InEffect(NodeDocument answer, params bool[] commandsAwaitNode)
    {
        Assert.True(answer.Maintenance);
        Assert.Null(answer.MaintenancePending);
        Assert.Equal(commandsAwaitNode, _cluster.Commands.Select(each => each.NodeConfigure.AwaitsNode));
        return answer;
    }

    private async Task<NodeDocument> PostAsync(int waitMs = 3_600_000)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(
            _cluster, ApiFixture.ShortLimits with { PrepareWait = TimeSpan.FromMilliseconds(waitMs) });
        using HttpResponseMessage response = await api.PostAsync("/v1/nodes/n2/maintenance", """{"who":"Ada"}""");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        return (await ApiFixture.JsonAsync(response)).Deserialize(ApiJson.Default.NodeDocument)!;
    }
}
