using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Kubernetes;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Fencing.Kubernetes;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Cluster.Tests.KubernetesSimulator;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Workload;

/// <summary>The survey and the releaser on the real node n1, which votes alone. The test speaks for the worker n2.</summary>
public sealed class WorkloadLoopTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly Socket _workerPort = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private SimulatedApiServer _server = null!;
    private NodeRuntime _runtime = null!;
    private WorkloadContext _context = null!;
    private ulong _incarnation;

    public async ValueTask InitializeAsync()
    {
        _server = await SimulatedApiServer.StartAsync();
        _server.AddNode("n1");
        _server.AddNode("n2");
        _server.AddPod("n2", "db-0", "StatefulSet");
        Report("n1", "old", isReady: true);
        Report("n2", "old", isReady: false);
        NodeRuntimeOptions options = new()
        {
            ClusterId = "test",
            Self = new NodeId(1),
            Nodes = [new NodePeer(new NodeId(1), "n1", "127.0.0.1", FreePorts.Take())],
            BootId = "old",
            HasWorkload = true,
            DataDirectory = _folder["data"],
            MemberSocketPath = _folder["m.sock"],
            LogSegmentBytes = 1024 * 1024,
            FailFast = (what, reason) => Console.Error.WriteLine($"{what} failed: {reason}"),

            // n2 sends no heartbeats, so its lease must outlast the test.
            Timing = MembershipTiming.Lan with { Lease = TimeSpan.FromSeconds(100) },
            Quorum = new() { LastManStandingWindow = TimeSpan.FromSeconds(300) },
            Groups = new() { AckDeadline = TimeSpan.FromSeconds(300) },
        };
        _runtime = await NodeRuntime.StartAsync(options, new NoDevices(), NullLoggerFactory.Instance, CancellationToken.None);
        KubeAccess access =
            new(_server.Address, _folder.Secret("ca", _server.AuthorityPem), _folder.Secret("token", _server.Token));
        _context = new(new KubernetesConfiguration(access) { FenceNotReadyAfter = TimeSpan.Zero }, _runtime, NullLogger.Instance);
        await Eventually.Holds(
            () => ReadAsync(s => s.FeatureLevel == FeatureLevels.Understood && s.FindNode("n1") is { HasWorkload: true }),
            "n1 to declare its workload");
        _workerPort.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        NodeAdd add = new() { Node = 2, Name = "n2", Who = "ada", Addresses = { $"{_workerPort.LocalEndPoint}" } };
        await SubmitAsync(new() { NodeAdd = add });
        await JoinAsync("old");
    }

    public async ValueTask DisposeAsync()
    {
        await _runtime.DisposeAsync();
        _context.Dispose();
        await _server.DisposeAsync();
        _workerPort.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_release_outlasts_a_missing_right_and_its_taint_stays_until_the_kubelet_reports_the_new_boot()
    {
        await SubmitAsync(new() { NodeLeave = new() { Node = 2, Incarnation = _incarnation } });
        await SubmitAsync(new() { FenceConfirm = new() { Node = 2, Who = "ada" } });
        _server.Faults.Forbidden = ["patch nodes"];
        await ReleaseUntilAsync("cannot patch nodes");
        await SurveyUntilAsync("it may not patch nodes");
        Assert.Equal("db-0", Assert.Single(_server.PodsOf("n2")));

        _server.Faults.Forbidden = [];
        await ReleaseUntilAsync("deleted ");
        Assert.Empty(_server.PodsOf("n2"));
        _server.Faults.Forbidden = ["list pods"];
        await SurveyUntilAsync("the stopped Node n2 can't be kept out of service");

        _server.Faults.Forbidden = [];
        await JoinAsync("new");
        await SurveyUntilAsync("n2 is on another boot than its Node");
        Assert.True(_server.IsTainted("n2"));

        // This server takes no Events, which must not hold up the untainting.
        Report("n2", "new", isReady: true);
        await SurveyUntilAsync("refused to create api/v1/namespaces/default/events");
        Assert.False(_server.IsTainted("n2"));
        Assert.True(await ReadAsync(state => state.Operations.Single().Release!.Has(ReleaseStepKind.Untainted)));
    }

    [Fact]
    public async Task A_NotReady_worker_is_fenced_only_with_a_list_of_Nodes_and_a_ready_device()
    {
        Change("n2", """{ "metadata": { "annotations": { "fencing.cluster/ready-boot": "old" } } }""");
        _server.Faults.ListsAreBroken = true;
        await SurveyUntilAsync("is not that of an API server");
        _server.Faults.ListsAreBroken = false;
        await SurveyUntilAsync("no fence device is ready for it", Contract.AttentionCauses.FenceNotReady);
        Assert.False(await ReadAsync(state => state.Operations.Count > 0));

        await SurveyUntilAsync("its fencing was requested", Contract.AttentionCauses.FenceDegraded);

        Assert.Equal("n2", await ReadAsync(state => state.Operations.Single().NodeName));
        Assert.False(_server.IsTainted("n2"));
    }

    /// <summary>Each step gets a new loop, whose first round begins without a pause.</summary>
    private static async Task RunUntilAsync(Func<CancellationToken, Task> run, Func<Task<string>> read, string text)
    {
        using CancellationTokenSource stop = new();
        Task running = run(stop.Token);
        string seen = "";
        await Eventually.Holds(async () => (seen = await read()).Contains(text, StringComparison.Ordinal), text, () => seen);
        await stop.CancelAsync();
        await Eventually.Ends(running, "the loop to end");
    }

    private Task ReleaseUntilAsync(string detail) => RunUntilAsync(
        new WorkloadReleaser(_context).RunAsync,
        () => ReadAsync(state => state.Operations.Single().Release!.Steps[^1].Detail),
        detail);

    private async Task SurveyUntilAsync(string finding, string? readiness = null)
    {
        var status = await new FakeCluster().ReadAsync(CancellationToken.None);
        status = status with { Nodes = [FakeCluster.Node(2, "n2", Contract.NodeState.Up) with { ReadinessCause = readiness }] };
        string found = "";
        NodeSurvey survey = new(
            _context, new NodeId(1), _ => Task.FromResult(status), all => found += string.Join('\n', all.Select(x => x.Problem)));
        await RunUntilAsync(survey.RunAsync, () => Task.FromResult(found), finding);
    }

    private async Task JoinAsync(string boot)
    {
        NodeJoin join = new() { Node = 2, Name = "n2", Nonce = _incarnation + 1, BootId = boot };
        join.FeatureLevel = FeatureLevels.Understood;
        await SubmitAsync(new() { NodeJoin = join });
        _incarnation = await ReadAsync(state => state.FindNode("n2")!.Incarnation.Value);
        await SubmitAsync(new() { WorkloadDeclare = new() { Node = 2, Incarnation = _incarnation, HasWorkload = true } });
    }

    private async Task SubmitAsync(Command command)
    {
        CommandOutcome outcome = await Eventually.Ends(_runtime.SubmitAsync(command, CancellationToken.None), "a command");
        Assert.True(outcome.Accepted, outcome.Detail);
    }

    private Task<T> ReadAsync<T>(Func<ClusterState, T> read) =>
        _runtime.ReadAsync((node, _) => read(node.State), CancellationToken.None);

    private void Change(string node, string patch) => _server.Change(node, JsonNode.Parse(patch)!.AsObject());

    private void Report(string node, string boot, bool isReady) => Change(node, $$"""
        { "status": { "nodeInfo": { "bootID": "{{boot}}" }, "conditions": [{ "type": "Ready", "status": "{{isReady}}" }] } }
        """);

    private sealed class NoDevices : IFenceDriver
    {
        public Task<AttemptOutcome> ExecuteAsync(FenceOrder order, CancellationToken cancellation) =>
            Task.FromResult(new AttemptOutcome(false, Evidence.None, "unreachable", "there is no device", "", TimeSpan.Zero));
    }
}
