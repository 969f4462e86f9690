using System.Net;
using System.Net.Sockets;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests.Racks;

/// <summary>Without a tolerance no device is asked about a suspect node, so only the attempt can find it off.</summary>
[Tier(Tier.Full)]
public sealed class CordonedWorkerTests
{
    [Theory]
    [InlineData(false, "fenced")]
    [InlineData(true, "powered-on")]
    public async Task One_that_was_shut_down_stays_off_and_one_that_hangs_is_rebooted(bool hasPower, string result)
    {
        using TcpListener silentKubelet = new(IPAddress.Loopback, 0);
        silentKubelet.Start();
        await using Rack rack = new() { OnDown = FenceKind.Reboot, Kubelet = $"{silentKubelet.LocalEndpoint}" };
        await rack.StartAsync();
        await rack.AddAsync(RackDevices.Ipmi(rack, rack.Target, rack.Target.Uuid));
        await rack.UntilAsync(Readiness.Ready);
        NodeConfigure cordon = new() { Node = 3, Who = "ann", SetLabels = true };
        cordon.Labels.Add(new Label { Key = NodeLabels.Cordoned, Value = "true" });
        await rack.SubmitAsync(new Command { NodeConfigure = cordon });
        await rack.UntilAsync(state => state.FindNode("n3")!.IsRetiring, "the cordon");

        rack.Target.Hang();
        rack.Target.Set(hasPower);

        await rack.UntilAsync(state => state.Operations.Any(each => each.NodeName == "n3" && each.Result == result), result);
        Assert.Equal(hasPower, rack.Target.IsOn());
    }
}
