using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Api.Server.Tests;

public sealed class FenceDriverTests
{
    [Fact]
    public async Task A_stored_device_that_is_refused_still_switches_on()
    {
        var stray = new Dictionary<string, IReadOnlyList<string>> { ["gone"] = ["3"] };
        var bench = new Support.FenceBench(new FenceDevice("san", "fake", ["n1"], new Dictionary<string, string> { ["address"] = "x" }) { Plugs = stray })
        {
            Act = _ => FenceResult.Done(PowerState.On, "on"),
        };

        foreach (FenceAction action in new[] { FenceAction.Off, FenceAction.On })
        {
            await bench.Engine.ExecuteAsync(new("n1", 1, action, TimeSpan.FromSeconds(20)), null, CancellationToken.None);
        }

        Assert.Equal([FenceAction.On], bench.Done);
    }

    [Fact]
    public async Task An_observed_stop_is_evidence_with_the_devices_names()
    {
        AttemptOutcome outcome = await RunAsync(AttemptAction.SwitchOff, FenceResult.ObservedOff("read back off"));
        Assert.True(outcome.Succeeded);
        Assert.Equal(Evidence.ObservedOff, outcome.Evidence);
        Assert.Equal("", outcome.Failure);
        Assert.Equal("bmc", outcome.Device);
        Assert.Contains("read back off", outcome.Detail, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(FenceFailure.Unreachable, "unreachable")]
    [InlineData(FenceFailure.Authentication, "authentication")]
    [InlineData(FenceFailure.Privilege, "privilege")]
    [InlineData(FenceFailure.StillOn, "still-on")]
    [InlineData(FenceFailure.TimedOut, "timed-out")]
    [InlineData(FenceFailure.Configuration, "configuration")]
    [InlineData(FenceFailure.Device, "device")]
    [InlineData(FenceFailure.WrongTarget, "wrong-target")]
    [InlineData(FenceFailure.PlugInFault, AttemptFailures.PlugInFault)]
    [InlineData(FenceFailure.NeedsHuman, "needs-human")]
    public async Task A_failure_has_its_stable_word_and_no_evidence(FenceFailure failure, string word)
    {
        AttemptOutcome outcome = await RunAsync(AttemptAction.SwitchOff, FenceResult.Failed(failure, "so it is"));
        Assert.False(outcome.Succeeded);
        Assert.Equal(Evidence.None, outcome.Evidence);
        Assert.Equal(word, outcome.Failure);
    }

    [Fact]
    public async Task Off_without_something_observed_is_no_success()
    {
        AttemptOutcome outcome = await RunAsync(AttemptAction.SwitchOff, FenceResult.Done(PowerState.Unknown, "order accepted"));
        Assert.False(outcome.Succeeded);
        Assert.Equal(Evidence.None, outcome.Evidence);
    }

    [Fact]
    public async Task Switching_on_asks_the_device_to_switch_on()
    {
        AttemptOutcome outcome = await RunAsync(AttemptAction.SwitchOn, FenceResult.Done(PowerState.On, "on again"));
        Assert.True(outcome.Succeeded);
        Assert.Equal(FenceAction.On, FakeAgent.LastAction);
    }

    [Fact]
    public async Task The_devices_that_the_order_names_are_used_and_not_those_of_the_file()
    {
        AttemptOutcome outcome = await RunAsync(AttemptAction.SwitchOff, FenceResult.ObservedOff("read back off"), "pdu");
        Assert.Equal((true, "pdu"), (outcome.Succeeded, outcome.Device));
        AttemptOutcome missing = await RunAsync(AttemptAction.SwitchOff, FenceResult.ObservedOff("read back off"), "pdu", "gone");
        Assert.Equal((false, "configuration"), (missing.Succeeded, missing.Failure));
        Assert.Contains("'gone'", missing.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_order_goes_by_what_the_cluster_knows_of_its_devices_now()
    {
        // The order follows at once on the change that made the device: nothing else has told the engine yet.
        var registry = new FenceAgentRegistry([new FakeFactory(FenceResult.ObservedOff("read back off"))]);
        await using var engine = new FenceEngine(registry, new SecretSource("/"), FenceDeviceSet.Create([], registry, new SecretSource("/")));
        using var meters = new FenceMeters(engine);
        var driver = new FenceDriver(engine, meters, NullLogger<FenceDriver>.Instance);
        var config = new FenceDeviceConfig { Name = "pdu", Agent = "fake" };
        config.Targets = new TargetSelector();
        config.Targets.Names.Add("n3");
        driver.Follow((_, _) => Task.FromResult(false), _ => Task.FromResult(new FencingView
        {
            Self = "n1",
            SelfId = 1,
            Incarnation = 1,
            Applied = 9,
            IsReplicated = true,
            Devices = [new KnownDevice(config, 1, "ann", 0)],
            Topology = new KnownTopology([], 0, "", 0),
            Targets = [],
            ProbeEvery = TimeSpan.FromMinutes(1),
            Tries = 1,
        }));
        AttemptOutcome outcome = await driver.ExecuteAsync(
            new FenceOrder(new OperationId(7), 1, "n3", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(20)) { Devices = ["pdu"] }, default);
        Assert.True(outcome.Succeeded, outcome.Detail);
    }

    [Fact]
    public void Fabric_cut_stays_fabric_cut() => Assert.Equal(Evidence.FabricCut, FenceDriver.Of(FenceEvidence.FabricCut));

    private static async Task<AttemptOutcome> RunAsync(AttemptAction action, FenceResult result, params string[] devices)
    {
        var registry = new FenceAgentRegistry([new FakeFactory(result)]);
        var secrets = new SecretSource("/");
        await using var engine = new FenceEngine(
            registry, secrets, FenceDeviceSet.Create([new FenceDevice("bmc", "fake", ["n3"], new Dictionary<string, string>())], registry, secrets));
        engine.ClusterDevices.Apply([new FenceDevice("pdu", "fake", ["n3"], new Dictionary<string, string>()) { Version = 1 }]);
        using var meters = new FenceMeters(engine);
        var driver = new FenceDriver(engine, meters, NullLogger<FenceDriver>.Instance);
        driver.Follow((_, _) => Task.FromResult(false));
        return await driver.ExecuteAsync(new FenceOrder(new OperationId(7), 1, "n3", 1, action, TimeSpan.FromSeconds(20)) { Devices = devices }, default);
    }

    private sealed class FakeFactory(FenceResult result) : IFenceAgentFactory
    {
        public string AgentType => "fake";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => new FakeAgent(result);
    }

    private sealed class FakeAgent(FenceResult result) : IFenceAgent
    {
        public static FenceAction LastAction { get; private set; }

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation)
        {
            LastAction = request.Action;
            return Task.FromResult(result);
        }

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }
}
