using Cluster.Fencing.Exec.External;

namespace Cluster.Fencing.Exec.Tests.External;

/// <summary>The guards against switching another machine. A script of the plug-in's name stands in, and records orders.</summary>
public sealed class PluginGuardTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("vcenter", "hostlist=n1|HOSTLIST=n1=old;n1=web|vms=web poweredOn", "n1")]
    [InlineData("rackpdu", "hostlist=N1|outlet_config=none", "N1")]
    [InlineData("rackpdu", "hostlist=n1|outlets=n1.old=7\nn1=3", @"^\s\{0,\}n1\s\{0,\}=")]
    [InlineData("vmware", "host_map=a.1=/own.vmx;a-1=/other.vmx|hostMap=n1:a.1", "a.1")]
    public async Task The_order_names_only_the_target(string plugin, string parameters, string argument)
    {
        var off = await OffAsync(plugin, parameters);

        Assert.True(off.Failure == FenceFailure.NeedsHuman, off.Detail);
        Assert.Equal($"off {argument}\n", await File.ReadAllTextAsync(_folder["orders"]));
    }

    [Theory]
    [InlineData("vcenter", "hostlist=n1", "external/vcenter listvms")]
    [InlineData("vcenter", "hostlist=n1|HOSTLIST=n1=web|vms=web poweredOn\nweb2 poweredOff", "'web2' instead of 'web'")]
    [InlineData("rackpdu", "hostlist=n1|outlets=n1=1,2", "exactly one line 'n1=OUTLET'")]
    [InlineData("rackpdu", "hostlist=a b|hostMap=n1:a,b|outlets=a=1", "exactly one line 'b=OUTLET'")]
    [InlineData("rackpdu", "hostlist=-v|hostMap=n1:-v|outlets=-v=1", "reads '-v' as a pattern")]
    [InlineData("vmware", "host_map=n+=/own.vmx|hostMap=n1:n+", "reads 'n+' as a pattern")]
    [InlineData("riloe", "hostlist=n1|RI_HOST=n1,n10", "Name one host in 'RI_HOST'")]
    public async Task No_supply_is_switched_while_one_is_in_doubt(string plugin, string parameters, string reason)
    {
        var off = await OffAsync(plugin, parameters);

        Assert.Equal((false, FenceEvidence.None), (off.Succeeded, off.Evidence));
        Assert.Contains(reason, off.Detail, StringComparison.Ordinal);
        Assert.False(File.Exists(_folder["orders"]));
    }

    private async Task<FenceResult> OffAsync(string plugin, string parameters)
    {
        var all = parameters.Split('|').Select(pair => pair.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        all["plugin"] = _folder.Script(plugin, $"""
            #!/bin/sh
            case $1 in
            gethosts) printf '%s\n' "$hostlist" ;;
            listvms) [ -n "$vms" ] && printf '%s\n' "$vms" ;;
            *) printf '%s\n' "$*" >> {_folder["orders"]} ;;
            esac
            """);
        if (all.Remove("outlets", out var outlets))
        {
            all["outlet_config"] = _folder["outlets"];
            await File.WriteAllTextAsync(_folder["outlets"], outlets);
        }

        var device = new FenceDevice("dev1", "stonith", ["n1"], all);
        await using var agent = new StonithAgentFactory().Create(device, new SecretSource(_folder.Path));
        return await agent.ExecuteAsync(
            new FenceRequest("n1", FenceAction.Off, Eventually.Deadline), TestContext.Current.CancellationToken);
    }
}
