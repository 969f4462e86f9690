namespace Cluster.Packaging.Tests;

/// <summary><c>clusterctl install</c> on a machine that systemd runs.</summary>
[Tier(Tier.Full)]
public sealed class InstallCommandTests(BuiltPackages packages)
{
    [Fact]
    public async Task It_enables_and_starts_the_units_and_a_second_run_restarts_nothing()
    {
        string package = (await packages.GetAsync()).Programs;
        await using Container machine = await Container.BootAsync(Path.GetDirectoryName(package)!);
        await machine.RunAsync($"dpkg --force-depends --install /mnt/{Path.GetFileName(package)}");

        // The container has no address but loopback.
        await machine.RunAsync("cd /root; clusterctl init far n1=10.80.0.1; clusterctl init near n1=127.0.0.1");
        string refusal = (await machine.TryAsync("clusterctl install /root/far/n1.share")).Error;
        Assert.Contains("does not have that address", refusal, StringComparison.Ordinal);

        await machine.RunAsync("clusterctl install /root/near/n1.share");

        Assert.Equal("enabled\nenabled", await machine.RunAsync("systemctl is-enabled clusterd lockd"));
        Assert.Equal("root:root 600", await machine.RunAsync("stat -c '%U:%G %a' /etc/cluster/pki/n1.key"));
        await machine.UntilAsync("clusterctl locks default --json | grep '\"report\"'");
        string daemon = await machine.ShowAsync("clusterd", "MainPID");
        Assert.Contains(
            "already installed", await machine.RunAsync("clusterctl install /root/near/n1.share"), StringComparison.Ordinal);
        Assert.Equal(daemon, await machine.ShowAsync("clusterd", "MainPID"));
    }
}
