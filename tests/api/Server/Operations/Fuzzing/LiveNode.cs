using System.Net;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Tests.Support;
using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Runtime;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests.Operations.Fuzzing;

/// <summary>
/// A real node in this process, alone in its cluster, with the state machine, the log and the duties of production. It knows others that never run: n2 is listed, n3 came and went
/// silent, and there is nothing that could fence it.
/// </summary>
internal sealed class LiveNode : IFenceDriver, IAsyncDisposable
{
    private static readonly TimeSpan s_calm = TimeSpan.FromMilliseconds(60);

    private readonly string _folder = Directory.CreateTempSubdirectory("live-").FullName;
    private NodeRuntime? _runtime;

    private LiveNode()
    {
    }

    public ICluster Cluster { get; private set; } = null!;

    public FenceBench Bench { get; } = new("ipmi");

    private NodeRuntime Runtime => _runtime!;

    public static async Task<LiveNode> StartAsync()
    {
        var live = new LiveNode();
        var self = new NodeId(1);
        var policy = new FencePolicy { Levels = new Dictionary<NodeId, IReadOnlyList<int>>() };
        live._runtime = await NodeRuntime.StartAsync(
            new NodeRuntimeOptions
            {
                ClusterId = "test",
                Self = self,
                Nodes = [new NodePeer(self, "n1", IPAddress.Loopback.ToString(), FreePorts.Take())],
                DataDirectory = Path.Combine(live._folder, "data"),
                MemberSocketPath = Path.Combine(live._folder, "m.sock"),
                LogSegmentBytes = 1024 * 1024,
                Fencing = policy,

                // A stall begins the wait for n3's lease again, and a busy machine has many short ones.
                Timing = MembershipTiming.Lan with
                {
                    Lease = TimeSpan.FromSeconds(3),
                    StartupGrace = TimeSpan.FromSeconds(3),
                    StallThreshold = TimeSpan.FromMilliseconds(900),
                    ElectionTimeoutMin = TimeSpan.FromMilliseconds(1000),
                    ElectionTimeoutMax = TimeSpan.FromMilliseconds(1200),
                },
                FailFast = (what, reason) => Console.Error.WriteLine($"{what} failed: {reason}"),
            },
            live,
            NullLoggerFactory.Instance,
            CancellationToken.None);
        live.Cluster = new RuntimeCluster(live._runtime, "test", self, new ClusterProjection("test", self, policy), live.Bench.Engine, policy);
        await Eventually.Holds(() => live._runtime.Status.Incarnation != Incarnation.None && live._runtime.IsQuorate, "the node to be a member with a lease");
        await Eventually.Holds(async () => (await live.Cluster.ReadAsync(CancellationToken.None)).FeatureLevel == FeatureLevels.Understood, "the newest feature level");
        await live.FillAsync();
        return live;
    }

    /// <summary>The whole replicated state, but for how far the log was applied and which answers were given: a refusal stands in the log as well.</summary>
    /// <returns>It, and how many entries of the log are applied to it.</returns>
    public async Task<(string State, ulong Applied)> StateAsync()
    {
        byte[] bytes = await Runtime.ReadAsync((node, _) => node.State.Save(), CancellationToken.None);
        SavedState state = SavedState.Parser.ParseFrom(bytes);
        ulong applied = state.AppliedIndex;
        state.AppliedIndex = 0;
        state.Proposers.Clear();
        return (state.ToString(), applied);
    }

    /// <summary>The same once nothing follows any more from what was done last.</summary>
    public async Task<(string State, ulong Applied)> SettledAsync()
    {
        (string State, ulong Applied) state = await StateAsync();
        await Eventually.Holds(
            async () =>
            {
                await Task.Delay(s_calm);
                (string State, ulong Applied) before = state;
                return before == (state = await StateAsync());
            },
            "the state to settle");
        return state;
    }

    /// <inheritdoc/>
    public Task<AttemptOutcome> ExecuteAsync(FenceOrder order, CancellationToken cancellation) =>
        Task.FromResult(new AttemptOutcome(false, Evidence.None, "unreachable", "there is no device", "", TimeSpan.FromMilliseconds(1)));

    public async ValueTask DisposeAsync()
    {
        await Runtime.DisposeAsync();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task FillAsync()
    {
        ulong self = Runtime.Status.Incarnation.Value;
        await DoAsync(new Command { NodeAdd = Add("n2") });
        CommandOutcome third = await DoAsync(new Command { NodeAdd = Add("n3") });

        // Else the cluster would try for ever to switch it off, and the state would never settle.
        await DoAsync(new Command { NodeConfigure = new NodeConfigure { Node = (uint)third.Id, Maintenance = true, Who = "ada" } });
        await DoAsync(new Command
        {
            NodeJoin = new NodeJoin { Node = (uint)third.Id, Name = "n3", Nonce = 7, BootId = "b", FeatureLevel = FeatureLevels.Understood },
        });
        await Eventually.Holds(
            async () => (await Cluster.ReadAsync(CancellationToken.None)).Nodes.Any(node => node is { Name: "n3", State: Contract.NodeState.Down }), "n3 to be declared down");
        var device = new FenceDeviceConfig { Name = "bmc-n2", Agent = "ipmi", Level = 1, Targets = new TargetSelector() };
        device.Targets.Names.Add("n2");
        device.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.0.1.2" });
        await DoAsync(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ada" } });
        FenceDeviceConfig spare = device.Clone();
        spare.Name = "spare";
        spare.Targets.Names[0] = "n9";
        await DoAsync(new Command { DeviceConfigure = new DeviceConfigure { Device = spare, Who = "ada" } });
        CommandOutcome member = await DoAsync(new Command
        {
            GroupJoin = new GroupJoin { Group = "disks", Node = 1, Incarnation = self, Nonce = 9, Endpoint = "127.0.0.1:1", ProcessId = Environment.ProcessId, RequiredEvidence = Evidence.ConfirmedByHuman },
        });
        await DoAsync(new Command { GroupAck = new GroupAck { Group = "disks", Generation = 1, Member = member.Id } });
        Contract.SecretToken token = Contract.SecretToken.TryParse(ExampleCluster.JoinToken)!;
        await DoAsync(new Command
        {
            TokenIssue = new TokenIssue
            {
                Id = token.Id,
                SecretSha256 = Google.Protobuf.ByteString.CopyFrom(token.SecretHash()),
                ExpiresAtUnixMs = DateTimeOffset.UtcNow.AddHours(1).ToUnixTimeMilliseconds(),
                Uses = 5,
                Who = "ada",
            },
        });
        await SettledAsync();
    }

    private static NodeAdd Add(string name)
    {
        var add = new NodeAdd { Name = name, Votes = 1, Who = "ada" };
        add.Addresses.Add("127.0.0.1:9");
        return add;
    }

    private async Task<CommandOutcome> DoAsync(Command command)
    {
        CommandOutcome outcome = await Eventually.Ends(Runtime.SubmitAsync(command, CancellationToken.None), command.KindCase.ToString());
        Assert.True(outcome.Accepted, $"{command.KindCase}: {outcome.Detail}");
        return outcome;
    }
}
