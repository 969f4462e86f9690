using System.Diagnostics;
using Cluster.Fencing;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>Real nodes ask the devices of a suspect node. The tolerance is longer than any of these tests waits.</summary>
public sealed class SuspectNodeTests : IAsyncLifetime
{
    private const string Sender = "/usr/libexec/fence-agents/fence_kdump_send";

    private readonly Rack _rack = new() { Tolerance = TimeSpan.FromMinutes(5) };

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_node_that_loses_its_power_costs_neither_the_tolerance_nor_the_delay()
    {
        await _rack.StartAsync();
        FenceDeviceConfig bmc = RackDevices.Ipmi(_rack, _rack.Target, _rack.Target.Uuid);
        bmc.DelayBaseMs = 60_000;
        await _rack.AddAsync(bmc);
        await _rack.UntilAsync(Readiness.Ready);

        _rack.Target.Set(false);

        (Membership.FenceAttempt last, Evidence evidence) = await _rack.AttemptsAsync();
        Assert.Equal((Evidence.ObservedOff, 0U), (evidence, last.DelayMs));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_device_of_a_file_is_asked_until_the_hung_node_is_off()
    {
        FenceDeviceConfig bmc = await RackDevices.RedfishAsync(_rack, _rack.Target, _rack.Target.Uuid);
        await _rack.StartAsync(
            new FenceDevice("bmc", bmc.Agent, ["n3"], bmc.Parameters.ToDictionary(each => each.Name, each => each.Value)));
        await _rack.UntilAsync(state => state.FindNode("n3")!.DeviceTrust.Count > 0, "n3 to be seen on");
        _rack.Target.Hang();
        await _rack.UntilAsync(state => state.FindNode("n3")!.IsSuspect, "n3 to be suspect");
        await Task.Delay(TimeSpan.FromSeconds(1.5), TestContext.Current.CancellationToken);
        Assert.True(_rack.Target.IsOn() && await _rack.ReadAsync(state => state.FindNode("n3")!.IsSuspect));

        _rack.Target.Set(false);

        Assert.Equal(Evidence.ObservedOff, (await _rack.AttemptsAsync()).Evidence);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task The_notice_of_a_crash_kernel_ends_the_wait_and_is_not_awaited_again()
    {
        Assert.SkipUnless(Programs.Installed("fence_kdump") && File.Exists(Sender), Programs.Missing("fence_kdump"));
        int port = FreePorts.Take();
        await _rack.StartAsync();
        await _rack.AddAsync(RackDevices.Config("exec", ("agent", "fence_kdump"), ("plug", "127.0.0.1"), ("ipport", port)));
        await _rack.UntilAsync(Readiness.NotReady);
        _rack.Target.Hang();

        using Process sender = Process.Start(Sender, ["-p", $"{port}", "-i", "1", "-c", "60", "127.0.0.1"]);
        try
        {
            (Membership.FenceAttempt last, Evidence evidence) = await _rack.AttemptsAsync();
            Assert.Equal(Evidence.SelfFenced, evidence);
            Assert.Contains("while the node was suspect", last.Detail, StringComparison.Ordinal);
        }
        finally
        {
            sender.Kill();
        }
    }
}
