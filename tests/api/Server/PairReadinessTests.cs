using Cluster.Api.Server.Tests.FenceNames;
using Cluster.Api.Server.Tests.Support;
using Cluster.Membership;

namespace Cluster.Api.Server.Tests;

/// <summary>Two daemons whose fence device works, and of which neither would take over from the other.</summary>
[Tier(Tier.Default)]
public sealed class PairReadinessTests : IDisposable
{
    private const string TwoNode = $"{ProcessNodes.WanWithoutTolerance}\nquorum: {{ twoNode: true }}";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData(TwoNode, "off on status", "poison pills")]
    [InlineData(ProcessNodes.WanWithoutTolerance, "off on reboot status", "quorum.twoNode")]
    public async Task Readiness_status_and_plan_name_what_works_instead(string settings, string actions, string remedy)
    {
        string agent = new FileAgent(_folder, actions).Path;
        await using var nodes = new ProcessNodes(2) { Hosted = [0, 1], Extra = settings };
        await StartAsync(nodes);

        string body = $$"""
            { "who": "ann",
              "device": { "agent": "exec", "targets": { "names": ["n2"] }, "parameters": { "agent": "{{agent}}" } } }
            """;
        using HttpResponseMessage response = await nodes.PutAsync(0, "/v1/fencing/devices/d", body);
        response.EnsureSuccessStatusCode();

        await ShowsAsync(nodes, "/v1/fencing/readiness", remedy);
        await ShowsAsync(nodes, "/v1/nodes/n2", "\"not-ready\"");
        await ShowsAsync(nodes, "/v1/nodes/n2/fence-plan", "n2 would not fail over");
        await ShowsAsync(nodes, "/v1/nodes/n2/fence-plan", "not-ready");
    }

    [Fact]
    public async Task A_fabric_device_in_a_file_is_not_ready_and_cuts_nothing()
    {
        var agent = new FileAgent(_folder, "off on status");
        string device = $"{{ name: d, agent: exec, targets: [n2], parameters: {{ agent: {agent.Path} }} }}";
        await using var nodes = new ProcessNodes(2) { Hosted = [0], Extra = $"{TwoNode}\nfencing: {{ devices: [{device}] }}" };
        await StartAsync(nodes);
        await ShowsAsync(nodes, "/v1/fencing/readiness", "poison pills");

        nodes[1].Crash();

        await ShowsAsync(nodes, "/v1/cluster", "Nothing was cut off");
        Assert.Empty(agent.Orders);
    }

    [Fact]
    public async Task A_device_that_does_not_answer_in_time_gets_no_order_and_is_named()
    {
        var agent = new FileAgent(_folder, "off on reboot status");
        string device = $"{{ name: bmc, agent: exec, targets: [n2], parameters: {{ agent: {agent.Path} }} }}";
        string settings = $"{TwoNode}\nfencing: {{ attemptDeadline: 4s, devices: [{device}] }}";
        await using var nodes = new ProcessNodes(2) { Hosted = [0], Extra = settings };
        await StartAsync(nodes);
        await ShowsAsync(nodes, "/v1/cluster", $"\"featureLevel\":{FeatureLevels.Understood}");
        await ShowsAsync(nodes, "/v1/nodes/n2", "\"ready\"");

        agent.FallSilent();
        nodes[1].Crash();

        await ShowsAsync(nodes, "/v1/fencing/operations", "It got no order to switch off.");
        await ShowsAsync(nodes, "/v1/cluster", "with bmc failed");
        Assert.Empty(agent.Orders);
    }

    private static async Task StartAsync(ProcessNodes nodes)
    {
        await nodes.StartAsync(0, 1);
        await nodes.AllUpAsync(0);
        await nodes.UntilAsync(0, "a lease", cluster => cluster.GetProperty("featureLevel").GetInt32() >= FeatureLevels.Tolerance
            && cluster.GetProperty("quorum").GetProperty("lease").GetProperty("remainingMs").GetInt64() > 0);
    }

    private static Task ShowsAsync(ProcessNodes nodes, string path, string text) => Eventually.Holds(
        async () => (await nodes.GetAsync(0, path)).Contains(text, StringComparison.Ordinal), $"{path} to show {text}");
}
