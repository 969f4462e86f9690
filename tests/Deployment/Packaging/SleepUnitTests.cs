namespace Cluster.Packaging.Tests;

/// <summary>
/// Whether a real systemd gets past <c>sleep.target</c>. A mock that only creates a file takes the place of the units that sleep.
/// </summary>
[Tier(Tier.Full)]
public sealed class SleepUnitTests
{
    [Fact]
    public async Task A_machine_sleeps_only_after_its_daemon_has_stopped_in_order()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can boot a container");
        await using Container machine = await Container.BootAsync(BuiltPackages.Source("."));
        await machine.RunAsync("""
            mkdir -p /etc/systemd/system/sleep.target.d /etc/cluster
            touch /etc/cluster/clusterd.yaml
            cd /etc/systemd/system
            cp /mnt/packaging/systemd/clusterd-stay-awake.service .
            cp /mnt/packaging/systemd/clusterd.sleep.conf sleep.target.d/
            printf '[Service]\nExecStart=tail -f /dev/null\n' >clusterd.service
            printf '[Unit]\nRequires=sleep.target\nAfter=sleep.target\n' >mock.service
            printf '[Service]\nType=oneshot\nExecStart=touch /run/reached\n' >>mock.service
            systemctl daemon-reload
            systemctl start clusterd
            """);
        const string Try = "systemctl start mock 2>/dev/null || true; if [ -e /run/reached ]; then echo reached; fi";

        Assert.Equal("", await machine.RunAsync(Try));
        await machine.UntilAsync("journalctl -u clusterd-stay-awake | grep 'must not sleep'");

        await machine.RunAsync("systemctl kill --signal=KILL clusterd");
        await machine.UntilAsync("systemctl is-failed clusterd");
        Assert.Equal("", await machine.RunAsync(Try));

        await machine.RunAsync("systemctl start clusterd; systemctl stop clusterd");
        Assert.Equal("reached", await machine.RunAsync(Try));
    }
}
