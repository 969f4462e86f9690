namespace Cluster.Packaging.Tests;

/// <summary>Which units a real systemd restarts along with the daemon. The programs are mocks.</summary>
[Tier(Tier.Full)]
public sealed class CrashUnitTests
{
    /// <summary>On SIGTERM it exits with the code in a file.</summary>
    private const string Daemon = """
        #!/bin/sh
        case "$*" in *--check | *--after-exit) exit 0 ;; esac
        [ ! -e /run/broken ] || exit 1
        trap 'exit $(cat /run/code)' TERM
        sleep infinity &
        systemd-notify --ready
        wait
        """;

    private const string Kill = "systemctl kill --kill-who=main clusterd --signal";

    [Fact]
    public async Task A_crash_restarts_only_the_daemon_while_a_restart_and_a_stop_reach_its_lock_managers()
    {
        await using Container machine = await BootAsync();
        string[] dependents = await DependentsAsync(machine);
        await machine.RunAsync("touch /run/cluster/kept");

        foreach (string crash in (string[])[$"{Kill}=KILL", $"sleep 2; {Kill}=ABRT", $"echo 70 >/run/code; {Kill}=TERM"])
        {
            await RestartedAsync(machine, crash);
            Assert.Equal(dependents, await DependentsAsync(machine));
        }

        await RestartedAsync(machine, "test -e /run/cluster/kept; systemctl restart clusterd");
        Assert.Empty(dependents.Intersect(await DependentsAsync(machine)));

        // The daemon fails in its stop, which must not bring it back.
        await machine.RunAsync("systemctl stop clusterd");
        Assert.Equal("failed\ninactive\ninactive\n", (await machine.TryAsync("systemctl is-active clusterd lockd app")).Output);
    }

    [Fact]
    public async Task Without_the_script_systemd_restarts_the_lock_managers_too()
    {
        await using Container machine = await BootAsync();
        string[] dependents = await DependentsAsync(machine);

        await RestartedAsync(machine, $"rm /usr/lib/clusterd/restart-after-crash; {Kill}=KILL");

        Assert.Empty(dependents.Intersect(await DependentsAsync(machine)));
    }

    [Fact]
    public async Task A_daemon_that_ends_for_good_stays_stopped_and_a_failed_start_is_retried()
    {
        await using Container machine = await BootAsync();
        foreach (int code in (int[])[0, 2, 3])
        {
            await machine.RunAsync($"systemctl start clusterd; echo {code} >/run/code; {Kill}=TERM");
            await machine.UntilAsync($"systemctl is-active clusterd | grep -x {(code == 0 ? "inactive" : "failed")}");
            Assert.Equal("", await machine.ShowAsync("clusterd", "Job"));
        }

        Assert.NotEqual(0, (await machine.TryAsync("touch /run/broken; systemctl start clusterd")).ExitCode);
        await RestartedAsync(machine, "rm /run/broken");
    }

    private static async Task<string[]> DependentsAsync(Container machine) =>
        (await machine.RunAsync("""
            for unit in lockd app cluster-dlmd-release; do
              systemctl --quiet is-active $unit
              systemctl show --value --property=InvocationID $unit
            done
            """)).Split('\n');

    private static async Task RestartedAsync(Container machine, string commands)
    {
        string before = await machine.ShowAsync("clusterd", "InvocationID");
        await machine.RunAsync(commands);
        await machine.UntilAsync($"""
            systemctl show --property=InvocationID clusterd | grep -v {before}
            systemctl is-active clusterd
            test -z "$(systemctl list-jobs --no-legend)"
            """);
    }

    private static async Task<Container> BootAsync()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can boot a container");
        Container machine = await Container.BootAsync(BuiltPackages.Source("."));
        try
        {
            await machine.WriteAsync("/usr/lib/clusterd/clusterd", Daemon, "755");
            await machine.WriteAsync("/usr/lib/clusterd/lockd", "#!/bin/sh\nexec sleep infinity", "755");
            await machine.WriteAsync("/usr/lib/clusterd/dlm-helper", "#!/bin/sh", "755");
            await machine.WriteAsync("/etc/cluster/lockd.env", "");
            await machine.WriteAsync("/etc/systemd/system/clusterd.service.d/mock.conf", "[Service]\nNotifyAccess=all");
            await machine.WriteAsync(
                "/etc/systemd/system/app.service",
                "[Unit]\nPartOf=clusterd.service\nAfter=clusterd.service\n[Service]\nExecStart=sleep infinity");
            await machine.RunAsync("""
                cd /mnt/packaging/systemd
                cp *.service /etc/systemd/system/
                cp restart-after-crash /usr/lib/clusterd/
                systemd-sysusers "$PWD/clusterd.sysusers.conf"
                echo 0 >/run/code
                systemctl daemon-reload
                systemctl start clusterd lockd app cluster-dlmd-release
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
