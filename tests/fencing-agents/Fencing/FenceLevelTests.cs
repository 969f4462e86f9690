namespace Cluster.Fencing.Tests;

/// <summary>Vetoes, the results of single devices and supplies, and refused devices, with any plug-in.</summary>
public sealed class FenceLevelTests
{
    private static readonly FenceResult s_agreed = FenceResult.Done(PowerState.Unknown, "agreed");

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_veto_runs_first_and_nothing_is_switched_if_it_fails(bool agrees)
    {
        var plugIn = new PlugIn((name, _) => name != "veto" ? FenceResult.ObservedOff("off")
            : agrees ? s_agreed : FenceResult.Failed(FenceFailure.Device, "no uplink"));
        var level = await RunAsync(plugIn, FenceAction.Off, Device("pdu"), Device("veto"));
        Assert.Equal(agrees ? ["veto", "pdu"] : ["veto"], plugIn.Calls);
        Assert.Equal(plugIn.Calls.Order(), level.ByDevice.Keys.Order());
        Assert.Equal(agrees ? FenceEvidence.ObservedOff : FenceEvidence.None, level.Result.Evidence);
    }

    [Fact]
    public async Task A_level_of_vetoes_gives_no_evidence_whatever_they_report()
    {
        var level = await RunAsync(new PlugIn((_, _) => FenceResult.ObservedOff("off")), FenceAction.Off, Device("veto"));
        Assert.Equal((FenceEvidence.None, FenceFailure.Configuration), (level.Result.Evidence, level.Result.Failure));
    }

    [Theory]
    [InlineData(PowerState.On, PowerState.On, PowerState.On, false)]
    [InlineData(PowerState.On, PowerState.Off, PowerState.On, true)]
    [InlineData(PowerState.Off, PowerState.Off, PowerState.Off, false)]
    [InlineData(PowerState.On, PowerState.Unknown, PowerState.Unknown, false)]
    public async Task Each_supply_is_read_by_itself(PowerState first, PowerState second, PowerState power, bool supplyOff)
    {
        var plugIn = new PlugIn((_, request) => FenceResult.Done(Assert.Single(request.Plugs) == "3" ? first : second, ""));
        var status = (await RunAsync(plugIn, FenceAction.Status, Device("pdu", ("n1", "3,4")))).Result;
        Assert.Equal((true, power, supplyOff), (status.Succeeded, status.Power, status.HasSupplyOff));
    }

    [Fact]
    public async Task An_unfinished_off_shows_in_the_level_when_another_failure_gives_the_reason()
    {
        var plugIn =
            new PlugIn((name, _) => FenceResult.Failed(FenceFailure.Device, name) with { IsOffUnfinished = name == "b" });
        var level = await RunAsync(plugIn, FenceAction.Off, Device("a"), Device("b"));
        Assert.Equal(
            (true, false, true),
            (level.Result.IsOffUnfinished, level.ByDevice["a"].IsOffUnfinished, level.ByDevice["b"].IsOffUnfinished));
    }

    [Theory]
    [InlineData("pdu", "n2", "3", "both n1 and n2")]
    [InlineData("pdu", "n22", "4", "'n22'")]
    [InlineData("refused", "n2", "4", "too old")]
    public async Task A_refused_device_loads_and_keeps_its_level_from_switching(
        string name, string target, string plug, string reason)
    {
        var plugIn = new PlugIn((_, _) => FenceResult.ObservedOff("off"));
        var device = Device(name, ("n1", "3"), (target, plug));
        var level = await RunAsync(plugIn, FenceAction.Off, Device("bmc"), device);
        Assert.Contains(reason, level.Result.Detail, StringComparison.Ordinal);
        Assert.Empty(plugIn.Calls);

        var (registry, secrets) = (new FenceAgentRegistry([plugIn]), new SecretSource("/"));
        Assert.Single((await registry.CheckAsync(device, secrets, TestContext.Current.CancellationToken)).Errors);
        var existing = await registry.CheckExistingAsync(device, secrets, TestContext.Current.CancellationToken);
        Assert.Equal((0, 1), (existing.Errors.Count, existing.Warnings.Count));
    }

    [Fact]
    public async Task A_description_is_kept_until_the_device_changes()
    {
        await using var set = FenceDeviceSet.Create([Device("pdu")], [new PlugIn((_, _) => s_agreed)], new SecretSource("/"));
        var first = await set.DescribeAsync("pdu", TestContext.Current.CancellationToken);
        Assert.Same(first, await set.DescribeAsync("pdu", TestContext.Current.CancellationToken));
        set.Apply([Device("pdu") with { Version = 2 }]);
        Assert.NotSame(first, await set.DescribeAsync("pdu", TestContext.Current.CancellationToken));
    }

    private static FenceDevice Device(string name, params (string Target, string Plugs)[] plugs) =>
        new(name, "test", ["n1", "n2"], new Dictionary<string, string>())
        {
            Plugs = plugs.ToDictionary(entry => entry.Target, IReadOnlyList<string> (entry) => entry.Plugs.Split(',')),
        };

    private static async Task<FenceLevelResult> RunAsync(PlugIn plugIn, FenceAction action, params FenceDevice[] devices)
    {
        await using var set = FenceDeviceSet.Create(devices, [plugIn], new SecretSource("/"));
        var attempt = new FenceAttempt("n1", 1, action, TimeSpan.FromSeconds(60));
        return await new FenceExecutor(set).ExecuteLevelAsync(attempt, TestContext.Current.CancellationToken);
    }

    /// <summary>Its device "veto" is one, and it refuses the device "refused".</summary>
    private sealed class PlugIn(Func<string, FenceRequest, FenceResult> act) : IFenceAgentFactory
    {
        public System.Collections.Concurrent.ConcurrentQueue<string> Calls { get; } = [];

        public string AgentType => "test";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
            device?.Name == "refused"
            ? throw new FenceConfigurationException("Its firmware is too old.")
            : Task.FromResult(new FenceAgentDescription(
                "test", "", device?.Name == "veto" ? FenceAgentKind.Veto : FenceAgentKind.Power, [], []));

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => new ScriptedAgent((request, _) =>
        {
            Calls.Enqueue(device.Name);
            return Task.FromResult(act(device.Name, request));
        });
    }
}
