namespace Cluster.Packaging.Tests;

/// <summary>What a real systemd does when the daemon waits beyond its start timeout. The programs are mocks.</summary>
[Tier(Tier.Full)]
public sealed class LateBootUnitTests
{
    private const string Daemon = """
        #!/bin/sh
        case "$*" in *--check | *--after-exit) exit 0 ;; esac
        trap 'exit 0' TERM
        if [ "${0##*/}" = clusterd ]; then
          until [ -e /run/disk ]; do sleep 0.1; done
          mount -t tmpfs none /srv/shared
          mkdir /srv/shared/lease
        fi
        sleep infinity &
        systemd-notify --ready
        wait
        """;

    [Fact]
    public async Task The_daemon_is_started_again_and_a_failed_mount_follows()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can boot a container");
        await using Container machine = await Container.BootAsync(BuiltPackages.Source("."));
        await machine.WriteAsync("/usr/lib/clusterd/clusterd", Daemon, "755");
        await machine.WriteAsync("/usr/lib/clusterd/cluster-dlmd", Daemon, "755");
        await machine.WriteAsync("/usr/bin/clusterctl", "#!/bin/sh\ntest -e /srv/shared/lease && echo '\"held\": true'", "755");
        await machine.WriteAsync("/usr/sbin/mount.late", "#!/bin/sh\nclusterctl && mount -t tmpfs none $2", "755");
        await machine.WriteAsync(
            @"'/etc/systemd/system/srv-a\x2db.mount'",
            "[Unit]\nAfter=cluster-dlmd.service\n[Mount]\nWhat=none\nWhere=/srv/a-b\nType=late\nOptions=_netdev,nofail");
        await machine.RunAsync("""
            cd /etc/systemd/system
            mkdir -p service.d clusterd.service.d /srv/shared
            cp /mnt/packaging/systemd/cluster*.service .
            cp /mnt/packaging/kernel/dlm-helper /mnt/packaging/systemd/restart-after-crash /usr/lib/clusterd/
            sed -i '/dlm-helper prepare/d; s/modprobe@dlm.service//' cluster-dlmd.service
            systemd-sysusers /mnt/packaging/systemd/clusterd.sysusers.conf
            printf '[Service]\nNotifyAccess=all\n' >service.d/mock.conf
            printf '[Service]\nTimeoutStartSec=5\n' >clusterd.service.d/short.conf
            systemctl daemon-reload
            systemctl --no-block start clusterd cluster-dlmd /srv/a-b
            """);
        await machine.UntilAsync("systemctl is-failed /srv/a-b; journalctl -u clusterd | grep 'restart counter is at 2'");

        await machine.RunAsync("touch /run/disk");

        await machine.UntilAsync("mountpoint /srv/a-b; systemctl is-active clusterd; systemctl is-active cluster-dlmd-release");
        await machine.RunAsync("touch /run/cluster/foreign; systemctl stop clusterd; systemctl start clusterd");
        Assert.Equal("root:root", await machine.RunAsync("stat -c %U:%G /run/cluster/foreign"));
    }
}
