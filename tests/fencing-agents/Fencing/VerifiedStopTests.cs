using Microsoft.Extensions.Time.Testing;

namespace Cluster.Fencing.Tests;

/// <summary>Retries of a level in which a hypervisor stopped the machine and another device failed.</summary>
public sealed class VerifiedStopTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("", 7, 7, FenceFailure.None)]
    [InlineData("", 7, 8, FenceFailure.NeedsHuman)]
    [InlineData("", 0, 0, FenceFailure.NeedsHuman)]
    [InlineData("was suspended", 7, 7, FenceFailure.NeedsHuman)]
    [InlineData("changed", 7, 7, FenceFailure.NeedsHuman)]
    [InlineData("ordered on", 7, 7, FenceFailure.NeedsHuman)]
    [InlineData("read on", 7, 7, FenceFailure.NeedsHuman)]
    [InlineData("probed on", 7, 7, FenceFailure.NeedsHuman)]
    public async Task A_retry_accepts_only_its_own_undisturbed_stop(string mishap, int first, int second, FenceFailure expected)
    {
        var rack = new Rack { Power = mishap == "was suspended" ? PowerState.Off : PowerState.On };
        var vm = new FenceDevice("vm", "test", ["n1"], new Dictionary<string, string>());
        var pdu = vm with { Name = "pdu" };
        await using var set = FenceDeviceSet.Create([vm, pdu], [rack], new SecretSource("/"));
        Assert.False((await RunAsync(FenceAction.Off, first)).Succeeded);

        (rack.PduWorks, rack.Power) = (true, PowerState.On);
        set.Apply([mishap == "changed" ? vm with { Version = 2 } : vm, pdu]);
        await (mishap switch
        {
            "ordered on" => RunAsync(FenceAction.On, 0),
            "read on" => RunAsync(FenceAction.Status, 0),
            "probed on" => new PathProber(set, new ProberOptions(), TimeProvider.System).ProbeAsync("vm", "n1", Token),
            _ => Task.CompletedTask,
        });
        rack.Power = PowerState.Off;

        var retry = await RunAsync(FenceAction.Off, second);
        Assert.Equal((expected, expected == FenceFailure.None), (retry.Failure, retry.Evidence == FenceEvidence.ObservedOff));

        Task<FenceResult> RunAsync(FenceAction action, int operation) => new FenceExecutor(set).ExecuteAsync(
            new FenceAttempt("n1", 1, action, TimeSpan.FromSeconds(60)) { Operation = (ulong)operation }, Token);
    }

    [Fact]
    public void A_stop_covers_its_target_and_plugs_for_ten_minutes()
    {
        var clock = new FakeTimeProvider();
        var stops = new VerifiedStops(clock);
        var order = new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(1)) { Operation = 7, Plugs = ["a"] };
        stops.Remember(order);

        clock.Advance(TimeSpan.FromSeconds(599));
        Assert.True(stops.Covers(order));
        Assert.False(stops.Covers(order with { Plugs = ["b"] }));
        Assert.False(stops.Covers(order with { Target = "n2" }));
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.False(stops.Covers(order));
    }

    private sealed class Rack : IFenceAgentFactory
    {
        public PowerState Power { get; set; }

        public bool PduWorks { get; set; }

        public string AgentType => "test";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public Task<FenceAgentDescription> DescribeAsync(FenceDevice? device, CancellationToken cancellation) =>
            Task.FromResult(new FenceAgentDescription("test", "", FenceAgentKind.Power, [], [])
            {
                AlreadyOff = device?.Name == "vm" ? AlreadyOff.Confirm : AlreadyOff.Trust,
            });

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) =>
            new ScriptedAgent((request, _) => Task.FromResult(request.Action switch
            {
                FenceAction.Off when device.Name == "vm" || PduWorks => FenceResult.ObservedOff("Off."),
                FenceAction.Off or FenceAction.On => FenceResult.Failed(FenceFailure.Device, "Broken."),
                _ => FenceResult.Done(Power, "Read."),
            }));
    }
}
