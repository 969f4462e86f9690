using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The units under a real systemd. A container has no kernel of its own, so programs and storage are mocks.</summary>
[Tier(Tier.Full)]
public sealed class ShutdownOrderTests
{
    private const string Release = "umount /srv/ext4\numount /srv/ocfs2\numount /srv/a b\nvgchange --activate n vg\n"
        + "lvmlockctl --stop-lockspaces\nmdadm --stop /dev/md0\n";

    private const string Daemon = """
        #!/bin/sh
        case "$*" in *--check | *--after-exit) exit 0 ;; esac
        trap 'echo "stop ${0##*/}" >>/run/mock/log; exit 0' TERM
        /usr/bin/sleep infinity &
        systemd-notify --ready
        wait
        """;

    [Theory]
    [InlineData("systemctl stop cluster-dlmd", Release + "stop cluster-dlmd")]
    [InlineData("systemctl stop clusterd", Release + "stop clusterd")]
    [InlineData("systemctl restart clusterd", Release + "stop clusterd")]
    [InlineData("systemctl start end.target", Release + "stop lvmlocks\nstop cluster-dlmd\nstop clusterd")]
    [InlineData("systemctl restart cluster-dlmd", "stop cluster-dlmd")]
    [InlineData("systemctl try-restart --job-mode=ignore-dependencies cluster-dlmd", "stop cluster-dlmd")]
    public async Task Storage_is_released_before_a_stop_and_stays_through_an_upgrade(string commands, string expected)
    {
        await using Container machine = await BootAsync();

        await machine.RunAsync(commands);

        Assert.Equal(expected, await machine.RunAsync("cat /run/mock/log"));
    }

    [Theory]
    [InlineData("clusterd")]
    [InlineData("cluster-dlmd")]
    public async Task A_crash_releases_nothing_and_the_next_stop_does(string unit)
    {
        await using Container machine = await BootAsync();
        string crashed = await machine.ShowAsync(unit, "InvocationID");

        await machine.RunAsync($"systemctl kill --signal=KILL {unit}");
        await machine.UntilAsync($"systemctl show --property=InvocationID {unit} | grep -v {crashed}; "
            + $"systemctl is-active {unit}; test -z \"$(systemctl list-jobs --no-legend)\"");

        Assert.Equal("", await machine.RunAsync("cat /run/mock/log"));
        Assert.Equal(Release + "stop clusterd", await machine.RunAsync("systemctl stop clusterd; cat /run/mock/log"));
    }

    [Fact]
    public async Task A_service_that_requires_a_mount_is_stopped_first()
    {
        await using Container machine = await BootAsync();
        await machine.WriteAsync("/usr/lib/clusterd/app", Daemon, "755");
        await machine.WriteAsync(
            "/etc/systemd/system/app.service",
            "[Unit]\nRequires=srv-ocfs2.mount\nAfter=srv-ocfs2.mount\n[Service]\nType=notify\nExecStart=/usr/lib/clusterd/app");
        await machine.RunAsync("mkdir -p /run/mock/run/systemd/system /srv/ocfs2; mount -t tmpfs none /srv/ocfs2");
        await machine.UntilAsync("systemctl start app");

        await machine.RunAsync("systemctl stop clusterd");

        Assert.Equal($"stop app\n{Release}stop clusterd", await machine.RunAsync("cat /run/mock/log"));
    }

    [Fact]
    public async Task Lock_spaces_of_another_controller_are_left_alone()
    {
        await using Container machine = await BootAsync();
        await machine.WriteAsync("/usr/lib/clusterd/cluster-dlmd", "#!/bin/sh\nexit 2", "755");
        Assert.NotEqual(0, (await machine.TryAsync("systemctl restart cluster-dlmd")).ExitCode);

        await machine.RunAsync("systemctl start cluster-dlmd-release; systemctl stop clusterd");

        Assert.Equal("stop cluster-dlmd\nstop clusterd", await machine.RunAsync("cat /run/mock/log"));
    }

    [Fact]
    public async Task The_package_is_not_removed_while_the_kernel_has_lock_spaces()
    {
        await using Container machine = await BootAsync();

        ProcessResult result = await machine.TryAsync(
            "sed 's|/sys/kernel/dlm|/run/mock&|' /mnt/packaging/scripts/prerm >/run/prerm; sh /run/prerm remove");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(" lvm_vg", result.Error, StringComparison.Ordinal);
        Assert.Equal("", await machine.RunAsync("cat /run/mock/log"));
    }

    private static async Task<Container> BootAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can boot a container");
        Container machine = await Container.BootAsync(BuiltPackages.Source("."));
        try
        {
            foreach (string program in (string[])["clusterd", "cluster-dlmd", "lvmlocks"])
            {
                await machine.WriteAsync($"/usr/lib/clusterd/{program}", Daemon, "755");
            }

            await machine.RunAsync("""
                mkdir -p /etc/systemd/system/service.d /run/mock
                cd /etc/systemd/system
                cp /mnt/packaging/systemd/cluster*.service .
                cp /mnt/packaging/kernel/dlm-helper /mnt/packaging/systemd/restart-after-crash /usr/lib/clusterd/
                echo cluster:x:900: >>/etc/group
                /mnt/tests/Deployment/Kernel/machine.sh /run/mock
                printf '[Service]\nNotifyAccess=all\nEnvironment=CLUSTER_ROOT=/run/mock PATH=/run/mock/bin:/usr/bin\n' \
                  >service.d/mock.conf
                printf '[Service]\nType=notify\nExecStart=/usr/lib/clusterd/lvmlocks\n' >lvmlocks.service
                printf '[Unit]\nConflicts=clusterd.service cluster-dlmd.service lvmlocks.service\nAfter=clusterd.service\n' \
                  >end.target
                systemctl daemon-reload
                systemctl start clusterd cluster-dlmd cluster-dlmd-release lvmlocks
                : >/run/mock/log
                """);
            return machine;
        }
        catch
        {
            await machine.DisposeAsync();
            throw;
        }
    }
}
