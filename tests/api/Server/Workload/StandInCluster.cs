using System.Text.Json.Nodes;
using Cluster.Api.Server.Kubernetes;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Tests.KubernetesSimulator;
using Microsoft.Extensions.Time.Testing;

namespace Cluster.Api.Server.Tests.Workload;

/// <summary>A simulated API server with three Ready Nodes in the boot "old". n1 has a pod, and is proven stopped.</summary>
public abstract class StandInCluster : IAsyncLifetime
{
    protected const string Uuid = "6f1a2b3c-0d4e-4f5a-8b6c-7d8e9fa0b1c2";
    protected const string OtherUuid = "7a2b3c4d-1e5f-4a6b-9c7d-8e9fa0b1c2d3";

    private KubeConnection _connection = null!;

    protected StandInCluster() => Contact = new(Time);

    protected static OwedRelease Owed { get; } = new(new OperationId(7), "n1", "old", [Uuid], Evidence.ObservedOff, false, true);

    protected TemporaryFolder Folder { get; } = new();

    protected SimulatedApiServer Server { get; private set; } = null!;

    protected KubeApi Api => _connection.Begin(Eventually.Deadline, TestContext.Current.CancellationToken).WithLimitPerCall();

    /// <summary>What the last release ended with.</summary>
    protected string Detail { get; private set; } = "";

    private protected FakeTimeProvider Time { get; } = new();

    private protected ApiContact Contact { get; }

    public async ValueTask InitializeAsync()
    {
        Server = await SimulatedApiServer.StartAsync();
        _connection = new(new(Server.Address, Folder.Secret("ca", Server.AuthorityPem), Folder.Secret("token", Server.Token)));
        foreach (string name in (string[])["n1", "n2", "n3"])
        {
            Server.AddNode(name, Uuid, "example.com/gpu");
            Report(name, "old");
        }

        Server.AddPod("n1", "db-0", "StatefulSet");
    }

    public async ValueTask DisposeAsync()
    {
        _connection.Dispose();
        await Server.DisposeAsync();
        Folder.Dispose();
        GC.SuppressFinalize(this);
        Assert.Empty(Server.Complaints);
    }

    protected void Change(string node, string patch) => Server.Change(node, JsonNode.Parse(patch)!.AsObject());

    /// <summary>Acts as a Node's kubelet.</summary>
    protected void Report(string node, string boot, bool isReady = true) => Change(node, $$"""
        { "status": { "nodeInfo": { "bootID": "{{boot}}" }, "conditions": [{ "type": "Ready", "status": "{{isReady}}" }] } }
        """);

    /// <summary>Sets the condition Ready of n1.</summary>
    protected void SetReady(string status, string message) => Change("n1", $$"""
        { "status": { "conditions": [{ "type": "Ready", "status": "{{status}}", "message": "{{message}}" }] } }
        """);

    protected async Task<ReleaseStepKind[]> ReleaseAsync(OwedRelease owed, string? earlierBoot = null)
    {
        List<ReleaseStepKind> steps = [];
        ReleaseAttempt attempt = new(Api, () => Task.FromResult<OwedRelease?>(owed), Contact, (step, _) => steps.Add(step));
        var (last, detail) = await attempt.RunAsync(owed.NodeName, earlierBoot);
        Detail = detail;
        return [.. steps, last];
    }
}
