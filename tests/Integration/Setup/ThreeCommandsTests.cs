namespace Cluster.Integration.Tests.Setup;

[Tier(Tier.Shipped)]
public sealed class ThreeCommandsTests(DebianPackage package)
{
    [Fact]
    public async Task The_commands_of_the_installation_guide_make_a_cluster_that_fences_and_grants()
    {
        await using BareMachines machines = await BareMachines.StartAsync(package);
        machines.Write("password", BareMachines.BmcPassword + "\n");

        string output = await machines.RunAsync(ManualPage.Commands("docs/operating/install.md")[0]
            .Replace("=10.0.0.", "=10.80.0.", StringComparison.Ordinal)
            .Replace("=10.0.1.", "=10.80.9.10", StringComparison.Ordinal)
            .Replace("--ipmi-user", $"{Failover.Timing} --ipmi-password-file password --ipmi-user", StringComparison.Ordinal));

        Assert.Contains("Every running node with a device can be fenced", output, StringComparison.Ordinal);
        Assert.Equal(
            "The cluster already matches the file.\n",
            await machines.RunAsync("ssh root@n2 clusterctl device apply -f /etc/cluster/fencing.yaml"));
        await Failover.CheckAsync(machines, "bmc-n3");
    }
}
