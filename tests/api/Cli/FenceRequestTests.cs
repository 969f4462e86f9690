using System.Net;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>A fence that can't work, one that is cancelled, and one whose goal is reached.</summary>
public sealed class FenceRequestTests
{
    private static readonly string[] s_fence = ["fence", "n2", "--reason", "a test", "--yes"];

    [Fact]
    public async Task A_running_node_without_a_device_is_taken_out_only_by_force()
    {
        await using ApiFixture api = await WithoutDeviceAsync();
        Terminal terminal = New(api);

        Assert.Equal(1, await terminal.RunAsync(s_fence));
        Assert.Contains("--force", terminal.Error, StringComparison.Ordinal);
        Assert.Empty(api.Cluster.Operations);

        Assert.Equal(0, await New(api).RunAsync([.. s_fence, "--force"]));
        Assert.Single(api.Cluster.Operations);
    }

    [Theory]
    [InlineData(null, "", HttpStatusCode.Accepted)]
    [InlineData("clusterctl/0.8.0", "", HttpStatusCode.Accepted)]
    [InlineData("clusterctl/0.9.0", "", HttpStatusCode.Accepted)]
    [InlineData("curl/8.0", "", HttpStatusCode.Accepted)]
    [InlineData("curl/8.0", ",\"force\":false", HttpStatusCode.Conflict)]
    public async Task A_program_that_does_not_know_force_is_not_refused(string? caller, string force, HttpStatusCode status)
    {
        await using ApiFixture api = await WithoutDeviceAsync();
        api.Client.DefaultRequestHeaders.UserAgent.Clear();
        api.Client.DefaultRequestHeaders.UserAgent.TryParseAdd(caller);

        using HttpResponseMessage response = await api.PostAsync("/v1/nodes/n2/fence", $$"""{"reason":"a test"{{force}}}""");

        Assert.Equal(status, response.StatusCode);
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public async Task A_cancellation_waits_and_fails_if_an_order_takes_effect(bool isInTime, int code)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        ulong id = api.Cluster.AddOperation("n3", FenceOperationPhase.SeekingEvidence).Id;

        Task<int> cancel = New(api).RunAsync("fence", "cancel", $"{id}", "--who", "ann", "--reason", "wrong node");
        await Eventually.Holds(() => api.Cluster.Operations[0].CancelledBy == "ann", "the cancellation to be recorded");
        api.Cluster.Replace(isInTime
            ? api.Cluster.Operations[0] with { Phase = FenceOperationPhase.Closed, Result = "cancelled" }
            : api.Cluster.Operations[0] with { Phase = FenceOperationPhase.SwitchingOn, CancelledBy = null });

        Assert.Equal(code, await cancel);
        Terminal history = New(api);
        await history.RunAsync("fence", "history");
        Assert.Equal(isInTime, history.Out.Contains("cancelled by ann: wrong node", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_wait_succeeds_for_a_node_that_stays_off_or_has_rebooted_by_itself(bool hasRebooted)
    {
        await using ApiFixture api = await ApiFixture.StartAsync();

        Task<int> fence = New(api).RunAsync([.. s_fence, "--wait", "--timeout", hasRebooted ? "60" : "5"]);
        await Eventually.Holds(() => api.Cluster.Operations.Count == 1, "the operation to open");
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { Incarnation = hasRebooted ? 99U : 12U };
        api.Cluster.Replace(hasRebooted
            ? api.Cluster.Operations[0] with { Phase = FenceOperationPhase.Closed, Result = "superseded" }
            : api.Cluster.Operations[0] with { Phase = FenceOperationPhase.SwitchingOn, Evidence = Evidence.ObservedOff });

        Assert.Equal(0, await fence);
    }

    [Fact]
    public async Task A_fenced_node_needs_neither_a_fence_nor_a_confirmation()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[1] = api.Cluster.Nodes[1] with { State = NodeState.Fenced, Evidence = Evidence.ObservedOff };
        (Terminal fence, Terminal confirm) = (New(api), New(api));

        Assert.Equal(0, await fence.RunAsync([.. s_fence, "--wait"]));
        Assert.Equal(0, await confirm.RunAsync("confirm", "n2", "--who", "ann", "--yes"));

        Assert.Contains("n2: fenced (evidence: observed-off)", fence.Out, StringComparison.Ordinal);
        Assert.Contains("n2 is already fenced", confirm.Out, StringComparison.Ordinal);
    }

    private static Terminal New(ApiFixture api) => new(api.Address.ToString());

    private static async Task<ApiFixture> WithoutDeviceAsync()
    {
        ApiFixture api = await ApiFixture.StartAsync();
        api.Cluster.Nodes[1] = FakeCluster.Node(2, "n2", NodeState.Up);
        return api;
    }
}
