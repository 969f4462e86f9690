namespace Cluster.Packaging.Tests;

/// <summary>What self-fencing needs of a real systemd. A container has no watchdog, so the daemon is a mock.</summary>
[Tier(Tier.Full)]
public sealed class WatchdogUnitTests
{
    private const string Daemon = """
        #!/bin/sh
        case "$*" in *--check) exit 0 ;; *--after-exit) exec touch /run/after-exit ;; esac
        systemd-notify --ready
        exec sleep infinity
        """;

    private const string Timers = "systemctl show --property=RuntimeWatchdogUSec,RebootWatchdogUSec,KExecWatchdogUSec | sort";

    [Fact]
    public async Task A_reload_keeps_systemd_from_the_watchdog_and_a_killed_daemon_is_followed_by_the_reset()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can boot a container");
        await using Container machine = await Container.BootAsync(BuiltPackages.Source("."));
        await machine.WriteAsync("/usr/lib/clusterd/clusterd", Daemon, "755");
        await machine.RunAsync("""
            mkdir -p /etc/systemd/system/clusterd.service.d /usr/lib/systemd/system.conf.d
            cd /etc/systemd/system
            sed /^ExecStopPost=/d /mnt/packaging/systemd/clusterd.service >clusterd.service
            printf '[Service]\nNotifyAccess=all\nRestart=no\n' >clusterd.service.d/mock.conf
            echo cluster:x:900: >>/etc/group
            systemctl daemon-reload
            systemctl start clusterd
            """);
        Assert.Contains("RebootWatchdogUSec=10min", await machine.RunAsync(Timers), StringComparison.Ordinal);

        // As in an upgrade from 0.7.0, the daemon runs already.
        await machine.RunAsync("""
            cp /mnt/packaging/systemd/clusterd.service /etc/systemd/system/
            cp /mnt/packaging/systemd/clusterd.system.conf /usr/lib/systemd/system.conf.d/clusterd.conf
            systemctl daemon-reload
            """);

        Assert.Equal("KExecWatchdogUSec=0\nRebootWatchdogUSec=0\nRuntimeWatchdogUSec=0", await machine.RunAsync(Timers));
        string service = await machine.RunAsync("systemctl show --property=MainPID,ExecStopPost -- clusterd.service");
        Assert.Matches("(?m)^ExecStopPost=.* --after-exit ", service);
        await machine.RunAsync("test ! -e /run/after-exit && systemctl kill --signal=KILL clusterd");
        await machine.UntilAsync("test -e /run/after-exit");
    }
}
