using System.Text.Json.Nodes;
using Cluster.Fencing.Kubernetes;
using Cluster.Fencing.Webhook;
using Cluster.Fencing.Webhook.Tests;
using Cluster.Tests.KubernetesSimulator;

namespace Cluster.Fencing.Http.Tests;

/// <summary>A stored device that gives no evidence still unfences, but never what is another node's.</summary>
public sealed class UnfencingTests : IDisposable
{
    private static readonly Dictionary<string, IReadOnlyList<string>> s_stray = new() { ["n22"] = ["worker"] };

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Kubernetes_with_a_stray_plug_unfences_a_target_without_one()
    {
        await using var server = await SimulatedApiServer.StartAsync();
        var device = Kubernetes(server, "n1") with { Plugs = s_stray };
        Assert.Equal(FenceFailure.Configuration, (await RunAsync(device, FenceAction.Off)).Failure);
        Assert.True((await RunAsync(device, FenceAction.On)).Succeeded);
        Assert.Empty(Taints(server, "n1"));
    }

    [Fact]
    public async Task Kubernetes_leaves_the_taint_of_another_targets_node()
    {
        await using var server = await SimulatedApiServer.StartAsync();
        var device = Kubernetes(server, "worker") with { Targets = ["n2"] };
        device = device with { Parameters = new Dictionary<string, string>(device.Parameters) { ["node"] = "worker" } };
        Assert.Equal(FenceFailure.Configuration, (await RunAsync(device, FenceAction.On)).Failure);
        Assert.Single(Taints(server, "worker"));
    }

    [Theory]
    [InlineData("fabric", true)]
    [InlineData("power", false)]
    public async Task A_webhook_with_a_stray_plug_switches_on_only_to_unfence(string effect, bool succeeds)
    {
        await using var hook = await HookService.StartAsync();
        _folder.Secret("secret", HookService.Secret);
        Dictionary<string, string> parameters =
            new() { ["url"] = $"{hook.Address}fence", ["secret"] = "file:secret", ["effect"] = effect };
        var on = await RunAsync(new FenceDevice("dev", "webhook", ["n1"], parameters) { Plugs = s_stray }, FenceAction.On);
        Assert.Equal((succeeds, succeeds), (on.Succeeded, hook.Actions.Contains("on")));
    }

    private static JsonArray Taints(SimulatedApiServer server, string node) => server.Node(node)["spec"]!["taints"]!.AsArray();

    private FenceDevice Kubernetes(SimulatedApiServer server, string taintedNode)
    {
        server.AddNode(taintedNode, taints: "node.kubernetes.io/out-of-service");
        _folder.Secret("token", server.Token);
        return new FenceDevice("dev", "kubernetes", ["n1"], new Dictionary<string, string>
        {
            ["server"] = server.Address.ToString(),
            ["fingerprint"] = server.Fingerprint,
            ["token"] = "file:token",
            ["cuttingDrivers"] = "csi.example",
            ["evidence"] = "volumes-detached",
        });
    }

    private async Task<FenceResult> RunAsync(FenceDevice device, FenceAction action)
    {
        await using var set = FenceDeviceSet.Create(
            [device], [new KubernetesAgentFactory(), new WebhookAgentFactory()], new SecretSource(_folder.Path));
        var attempt = new FenceAttempt("n1", 1, action, TimeSpan.FromSeconds(60)) { Devices = [device.Name] };
        return await new FenceExecutor(set).ExecuteAsync(attempt, TestContext.Current.CancellationToken);
    }
}
