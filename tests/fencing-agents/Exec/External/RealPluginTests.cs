using Cluster.Fencing.Exec.External;

namespace Cluster.Fencing.Exec.Tests.External;

/// <summary>Against the external plug-ins of Debian's package cluster-glue.</summary>
[Tier(Tier.Default)]
public sealed class RealPluginTests : IDisposable
{
    private const string Folder = "/usr/lib/stonith/plugins/external";
    private const int IpmiPort = 623;
    private static readonly TimeSpan Plenty = TimeSpan.FromSeconds(60);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    public static TheoryData<string> Installed()
    {
        string[] names = Directory.Exists(Folder)
            ? [.. Directory.EnumerateFiles(Folder).Select(path => Path.GetFileName(path)).Order(StringComparer.Ordinal)]
            : ["none"];
        return new TheoryData<string>(names);
    }

    [Theory]
    [MemberData(nameof(Installed))]
    public async Task Its_description_is_understood(string name)
    {
        Assert.SkipUnless(name != "none", "not installed: cluster-glue");
        var device = new FenceDevice("dev1", "stonith", [], new Dictionary<string, string> { ["plugin"] = $"external/{name}" });
        var described = await new StonithAgentFactory().DescribeAsync(device, TestContext.Current.CancellationToken);
        Assert.Equal($"stonith:external/{name}", described.Agent);
        Assert.Contains(described.Parameters, parameter => parameter.Name.StartsWith("host", StringComparison.OrdinalIgnoreCase)
            && parameter.Name != "hostMap" || parameter.Name is "nodename" or "device_host");
        Assert.All(
            described.Parameters.Where(parameter => parameter.Name is "passwd" or "password" or "community" or "ilo_password"),
            parameter => Assert.True(parameter.Secret));
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task External_ipmi_fences_through_ipmi_sim_and_fence_ipmilan_observes_it()
    {
        await using var bmc = await StartAsync();
        await using var agent = Create(bmc.Address, "s3cret", verified: true);
        var probe = await agent.ProbeAsync(new ProbeRequest("n1", Plenty), TestContext.Current.CancellationToken);
        Assert.True(probe is { IsSound: true, Power: PowerState.On }, probe.Detail);
        var off = await RunAsync(agent, FenceAction.Off);
        Assert.True(off is { Succeeded: true, Evidence: FenceEvidence.ObservedOff }, off.Detail);
        Assert.False(bmc.Process.PowerIsOn);
        var on = await RunAsync(agent, FenceAction.On);
        Assert.True(on is { Succeeded: true, Power: PowerState.On }, on.Detail);
        Assert.True(bmc.Process.PowerIsOn);
    }

    [Fact]
    public async Task External_ipmi_alone_switches_off_and_asks_a_person_to_look()
    {
        await using var bmc = await StartAsync();
        await using var agent = Create(bmc.Address, "s3cret", verified: false);
        var off = await RunAsync(agent, FenceAction.Off);
        Assert.Equal((false, FenceEvidence.None, FenceFailure.NeedsHuman), (off.Succeeded, off.Evidence, off.Failure));

        // Left to itself the plug-in puts the password into ipmitool's arguments.
        var arguments = await File.ReadAllTextAsync(_folder["arguments"], TestContext.Current.CancellationToken);
        Assert.Contains("power off", arguments, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", arguments, StringComparison.Ordinal);
        await Eventually.Holds(() => !bmc.Process.PowerIsOn, "the power to go off");
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task External_ipmi_with_a_wrong_password_fails_and_does_not_show_it()
    {
        await using var bmc = await StartAsync();
        await using var agent = Create(bmc.Address, "not-this-one", verified: false);
        var off = await RunAsync(agent, FenceAction.Off);
        TestContext.Current.TestOutputHelper!.WriteLine(off.ToString());
        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.NotEqual(FenceFailure.NeedsHuman, off.Failure);
        Assert.DoesNotContain("not-this-one", off.ToString(), StringComparison.Ordinal);
        Assert.True(bmc.Process.PowerIsOn);
    }

    // The plug-in knows no other port than the official one, so the BMC gets a loopback address of its own.
    private static async Task<Bmc> StartAsync()
    {
        Assert.SkipUnless(Programs.Installed("ipmi_sim", "ipmitool", "fence_ipmilan"), Programs.Missing("ipmi_sim", "ipmitool", "fence_ipmilan"));
        Assert.SkipUnless(File.Exists($"{Folder}/ipmi"), "not installed: cluster-glue");
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "the port of IPMI is for root only");
        var address = $"127.{Random.Shared.Next(10, 250)}.{Random.Shared.Next(1, 250)}.{Random.Shared.Next(1, 250)}";
        return new Bmc(address, await IpmiSimProcess.StartAsync(new IpmiSimOptions { Address = address, Port = IpmiPort }));
    }

    private IFenceAgent Create(string address, string password, bool verified)
    {
        _folder.Secret("password", password);
        var parameters = new Dictionary<string, string>
        {
            ["plugin"] = "external/ipmi",
            ["hostname"] = "n1",
            ["ipaddr"] = address,
            ["userid"] = "admin",
            ["passwd"] = "file:password",
            ["interface"] = "lanplus",
            ["ipmitool"] = _folder.Script("ipmitool", $"#!/bin/sh\necho \"$*\" >> {_folder["arguments"]}\nexec ipmitool \"$@\"\n"),
        };
        if (verified)
        {
            parameters["verify.agent"] = "fence_ipmilan";
            parameters["verify.ip"] = address;
            parameters["verify.username"] = "admin";
            parameters["verify.password"] = "file:password";
            parameters["verify.lanplus"] = "1";
            parameters["verify.cipher"] = "3";
        }

        return new StonithAgentFactory().Create(new FenceDevice("dev1", "stonith", ["n1"], parameters), new SecretSource(_folder.Path));
    }

    private static Task<FenceResult> RunAsync(IFenceAgent agent, FenceAction action) =>
        agent.ExecuteAsync(new FenceRequest("n1", action, Plenty), TestContext.Current.CancellationToken);

    private sealed record Bmc(string Address, IpmiSimProcess Process) : IAsyncDisposable
    {
        public ValueTask DisposeAsync() => Process.DisposeAsync();
    }
}
