using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Cluster.Fencing.Exec.Tests;

/// <summary>Debian's fence_kdump and fence_heuristics_ping, on loopback.</summary>
[Tier(Tier.Full)]
public sealed class RealObserverTests
{
    private const string Sender = "/usr/libexec/fence-agents/fence_kdump_send";
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(60);

    [Sample]
    [Theory]
    [InlineData("127.0.0.1", "30", FenceEvidence.SelfFenced)]
    [InlineData("127.0.0.2", "2", FenceEvidence.None)]
    public async Task Only_a_message_from_the_targets_crash_kernel_is_evidence(
        string address, string timeout, FenceEvidence expected)
    {
        Assert.SkipUnless(Programs.Installed("fence_kdump") && File.Exists(Sender), Programs.Missing("fence_kdump"));
        var port = FreePort();
        var device = Device("dump", "fence_kdump", ("plug", address), ("ipport", port), ("timeout", timeout));
        using var agent = new StandIn("unused");
        Assert.Empty((await agent.CheckAsync(device)).Errors);
        await using var made = agent.Create(device);
        var probe = await made.ProbeAsync(new ProbeRequest("n1", Plenty), TestContext.Current.CancellationToken);
        Assert.Equal((true, PowerState.Unknown), (probe.IsSound, probe.Power));

        using var sender = Process.Start(Sender, ["-p", port, "-i", "1", "-c", "60", "127.0.0.1"]);
        try
        {
            var off = await agent.RunAsync(device, FenceAction.Off);
            Assert.Equal((expected, false), (off.Evidence, off.IsOffUnfinished));
        }
        finally
        {
            sender.Kill();
        }

        Assert.True((await agent.RunAsync(device, FenceAction.On)).Succeeded);
    }

    // Loopback answers the one ping, which is too few if two must be answered.
    [Theory]
    [InlineData("1", FenceEvidence.ObservedOff)]
    [InlineData("2", FenceEvidence.None)]
    public async Task The_ping_heuristic_decides_whether_its_level_switches(string goodCount, FenceEvidence expected)
    {
        Assert.SkipUnless(Programs.Installed("fence_heuristics_ping", "ping"), Programs.Missing("fence_heuristics_ping", "ping"));
        using var agent = new StandIn("fence_mine");
        var veto = Device(
            "uplink", "fence_heuristics_ping",
            ("ping_targets", "127.0.0.1"), ("ping_count", "1"), ("ping_good_count", goodCount));
        veto = veto with { Targets = ["n1", "n2"] };
        Assert.Empty((await agent.CheckAsync(veto)).Errors);
        await using var made = agent.Create(veto);
        var probe = await made.ProbeAsync(new ProbeRequest("n1", Plenty), TestContext.Current.CancellationToken);
        Assert.True(probe is { IsSound: true, Power: PowerState.Unknown }, probe.Detail);

        await using var set = FenceDeviceSet.Create([agent.Device("n1"), veto], agent.Registry, agent.Secrets);
        var off =
            await new FenceExecutor(set).ExecuteAsync("n1", 1, FenceAction.Off, Plenty, TestContext.Current.CancellationToken);
        Assert.Equal((expected, expected != FenceEvidence.None), (off.Evidence, agent.Input("off").Length > 0));
    }

    private static FenceDevice Device(string name, string agent, params (string Name, string Value)[] parameters) =>
        new(name, "exec", ["n1"], parameters.Append((Name: "agent", Value: agent)).ToDictionary(
            pair => pair.Name, pair => pair.Value));

    private static string FreePort()
    {
        using var socket = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        return $"{((IPEndPoint)socket.Client.LocalEndPoint!).Port}";
    }
}
