using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Tests.BmcSimulator;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>S9 over time: what probes and attempts of real nodes make of a device.</summary>
public sealed class EarnedEvidenceTests : IAsyncLifetime
{
    private readonly Rack _rack = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_device_that_begins_to_report_a_running_node_as_off_loses_what_it_had_earned()
    {
        var outlet = new MemoryPowerSwitch(on: true);
        await _rack.StartAsync();
        await _rack.AddAsync(await RackDevices.WebhookAsync(_rack, _ => outlet));
        await _rack.UntilAsync(Readiness.Ready);

        outlet.Set(false);
        await _rack.UntilAsync(Readiness.NotReady);
        _rack.Target.Hang();

        await AssertRefusedAsync(AttemptFailures.OffWhileRunning);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_node_that_loses_its_power_is_proven_off_by_a_device_that_had_seen_it_on()
    {
        await _rack.StartAsync();
        await _rack.AddAsync(RackDevices.Ipmi(_rack, _rack.Target, _rack.Target.Uuid));
        await _rack.UntilAsync(Readiness.Ready);

        _rack.Target.Set(false);
        await _rack.Observer.Engine.ClusterPaths.ProbeAsync("device", "n3", TestContext.Current.CancellationToken);

        Assert.Equal(Evidence.ObservedOff, (await _rack.AttemptsAsync()).Evidence);
    }

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_device_that_is_added_after_the_failure_must_still_see_the_node_on(bool isOn)
    {
        await _rack.StartAsync();
        _rack.Target.Set(isOn);
        _rack.Target.Hang();
        await _rack.UntilAsync(state => state.FindNode("n3")!.State == NodeLifeState.Down, "n3 to be down");

        await _rack.AddAsync(RackDevices.Ipmi(_rack, _rack.Target, _rack.Target.Uuid));

        (Membership.FenceAttempt last, Evidence evidence) = await _rack.AttemptsAsync();
        Assert.Equal(isOn ? (Evidence.ObservedOff, "") : (Evidence.None, AttemptFailures.Unproven), (evidence, last.Failure));
        Assert.Equal(!isOn, last.Detail.Contains("clusterctl confirm n3", StringComparison.Ordinal));
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task What_an_attempt_has_seen_is_committed_before_it_switches()
    {
        await _rack.StartAsync();
        _rack.Target.Hang();
        await _rack.UntilAsync(state => state.FindNode("n3")!.State == NodeLifeState.Down, "n3 to be down");
        var outlet = new WatchedSwitch(() => Task.WhenAll(new[] { _rack.Observer, _rack.Neighbour }.Select(machine =>
            machine.Runtime.ReadAsync((node, _) => node.State.FindNode("n3")!.DeviceTrust.Count > 0, CancellationToken.None))));

        await _rack.AddAsync(RackDevices.Ipmi(_rack, outlet, _rack.Target.Uuid));

        Assert.Equal(Evidence.ObservedOff, (await _rack.AttemptsAsync()).Evidence);
        Assert.Contains(true, await outlet.AtOff!);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task One_unused_outlet_among_two_supplies_is_enough_to_give_no_evidence()
    {
        var unused = new MemoryPowerSwitch(on: false);
        var used = new MemoryPowerSwitch(on: true);
        await _rack.StartAsync();
        FenceDeviceConfig pdu = await RackDevices.WebhookAsync(_rack, plug => plug == "7" ? used : unused);
        pdu.Plugs.Add(new PlugMap { Target = "n3", Plugs = { "7", "8" } });
        await _rack.AddAsync(pdu);
        await _rack.UntilAsync(Readiness.NotReady);

        _rack.Target.Hang();

        await AssertRefusedAsync(AttemptFailures.OffWhileRunning);
        Assert.True(used.IsOn());
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_device_of_the_daemons_own_files_is_held_to_the_same_rule()
    {
        var unused = new MemoryPowerSwitch(on: false);
        FenceDeviceConfig config = await RackDevices.WebhookAsync(_rack, _ => unused);
        await _rack.StartAsync(
            new FenceDevice("pdu", config.Agent, ["n3"], config.Parameters.ToDictionary(p => p.Name, p => p.Value)));
        await Eventually.Holds(
            () => FileReadiness.Of(_rack.Observer.Engine, "n3", "n1") == new TargetReadiness(
                Readiness.NotReady, "pdu from n1: off-while-running"),
            "n3 to be not ready");

        _rack.Target.Hang();

        await AssertRefusedAsync(AttemptFailures.OffWhileRunning);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_device_that_was_copied_in_a_file_with_its_address_switches_nothing()
    {
        var other = new MemoryPowerSwitch(on: true);
        FenceDeviceConfig config = RackDevices.Ipmi(_rack, other, Guid.Empty);
        var original = new FenceDevice("bmc-n2", config.Agent, ["n2"], config.Parameters.ToDictionary(p => p.Name, p => p.Value));
        await _rack.StartAsync(original, original with { Name = "bmc-n3", Targets = ["n3"] });

        _rack.Target.Hang();

        await AssertRefusedAsync("configuration");
        Assert.True(other.IsOn());
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task An_off_that_failed_its_verification_is_not_overruled_by_a_later_attempt()
    {
        await _rack.StartAsync();
        await _rack.AddAsync(await RackDevices.ExecAsync(_rack, new MemoryPowerSwitch(on: true), afterOff: "exit 1"));
        await _rack.UntilAsync(Readiness.Ready);

        _rack.Target.Hang();

        await AssertRefusedAsync(AttemptFailures.Unproven, attempts: 2);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task An_off_that_reached_only_one_supply_is_given_again()
    {
        await _rack.StartAsync();
        File.WriteAllText(_rack.Folder["fails-once"], "");
        string program = _rack.Folder.Script("fence_apc", $$"""
            #!/bin/bash
            cd {{_rack.Folder.Path}}
            while IFS='=' read -r name value; do declare "$name=$value"; done
            case $action in
            metadata) echo '<resource-agent name="fence_apc"><parameters><parameter name="plug"/></parameters><actions>
                <action name="on"/><action name="off"/><action name="reboot"/><action name="status"/>
                </actions></resource-agent>' ;;
            off) [ $plug = 4 ] && rm fails-once 2> /dev/null && exit 1; touch off-$plug ;;
            status) [ ! -f off-$plug ] || exit 2 ;;
            esac
            """);
        await _rack.AddAsync(RackDevices.Config("exec", ("agent", program), ("hostMap", "n3:3,4")));
        await _rack.UntilAsync(Readiness.Ready);

        _rack.Target.Hang();

        await _rack.AttemptsAsync(2);
        Assert.True(File.Exists(_rack.Folder["off-4"]), "the second supply was never switched off");
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_failed_order_does_not_spare_an_unseen_device_from_showing_every_supply_on()
    {
        _rack.Observer.PlugIn = _rack.Neighbour.PlugIn = new HalfSeenDevice();
        await _rack.StartAsync();
        _rack.Target.Hang();
        await _rack.UntilAsync(state => state.FindNode("n3")!.State == NodeLifeState.Down, "n3 to be down");

        await _rack.AddAsync(RackDevices.Config("half-seen"));

        await AssertRefusedAsync(AttemptFailures.Unproven, attempts: 2);
    }

    private async Task AssertRefusedAsync(string failure, int attempts = 1)
    {
        (Membership.FenceAttempt last, Evidence evidence) = await _rack.AttemptsAsync(attempts);
        Assert.Equal((Evidence.None, failure), (evidence, last.Failure));
    }

    /// <summary>Can't tell the power until its first order, which fails; from then on it has one supply off.</summary>
    private sealed class HalfSeenDevice : IFenceAgentFactory, IFenceAgent
    {
        private int _orders;

        public string AgentType => "half-seen";

        public IReadOnlyList<FenceParameter> Parameters => [];

        public IFenceAgent Create(FenceDevice device, ISecretSource secrets) => this;

        public Task<FenceResult> ExecuteAsync(FenceRequest request, CancellationToken cancellation) =>
            Task.FromResult(request.Action switch
            {
                FenceAction.Off when Interlocked.Increment(ref _orders) > 1 => FenceResult.ObservedOff("Off."),
                FenceAction.Off => FenceResult.Failed(FenceFailure.Device, "Killed.") with { IsOffUnfinished = true },
                _ when Volatile.Read(ref _orders) == 0 => FenceResult.Done(PowerState.Unknown, "Unknown."),
                _ => FenceResult.Done(PowerState.On, "Partly on.") with { HasSupplyOff = true },
            });

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;
    }

    private sealed class WatchedSwitch(Func<Task<bool[]>> look) : IPowerSwitch
    {
        /// <summary>What was seen when the first order came.</summary>
        public Task<bool[]>? AtOff { get; private set; }

        public bool IsOn() => AtOff is null;

        public void Set(bool on) => AtOff ??= look();
    }
}
