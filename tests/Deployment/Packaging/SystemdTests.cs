namespace Cluster.Packaging.Tests;

/// <summary>The package on a machine that systemd runs. That machine is node n1.</summary>
[Tier(Tier.Full)]
public sealed partial class SystemdTests(BuiltPackages packages)
{
    /// <summary>The container's dpkg knows of no other package.</summary>
    private const string Dpkg = "dpkg --force-depends --force-confold";

    private const string Lock = "clusterctl lock --space mine held --";

    [Fact]
    public async Task The_units_start_in_order_and_work_within_their_limits()
    {
        await using Container machine = await InstallAsync();
        Assert.Equal("inactive", await machine.ShowAsync("clusterd", "ActiveState"));
        Assert.Equal("root:root 700\nroot:cluster 751", await machine.RunAsync("stat -c '%U:%G %a' /var/lib/cluster /run/cluster"));

        // Only a person mends a configuration: it is not tried again.
        Assert.NotEqual(0, (await machine.TryAsync("systemctl start clusterd")).ExitCode);
        Assert.Equal("failed", await machine.ShowAsync("clusterd", "SubState"));

        await ConfigureAsync(machine, "n1");
        await machine.WriteAsync("/etc/cluster/hooks/any/note", "#!/bin/sh\ntouch /etc/hook && echo \"$CLUSTER_EVENT_TYPE\" >>/var/log/hook", "755");

        // As at a boot. The daemon serves when systemd takes it for started, and only then is lockd started.
        await machine.RunAsync("systemctl enable clusterd lockd; systemctl start multi-user.target; clusterctl nodes");
        await ServesAsync(machine);
        Assert.Equal("0", await machine.ShowAsync("lockd", "NRestarts"));
        Assert.Equal("lockd", await machine.RunAsync("stat -c %U /proc/$(systemctl show --value --property=MainPID lockd)"));
        Assert.Equal("lockd:lockd", await machine.RunAsync("stat -c %U:%G /run/lockd/lockd.sock"));
        await machine.UntilAsync("systemctl status clusterd | grep 'node n1 of cluster test, with quorum'");
        await machine.RunAsync("setpriv --reuid=1000 --regid=1000 --groups=cluster clusterctl nodes");
        Assert.Contains("may not open the socket", (await machine.TryAsync("setpriv --reuid=1000 --regid=1000 --groups=lockd clusterctl nodes")).Error, StringComparison.Ordinal);
        await LockdIsNoAdminAsync(machine);

        // A hook is run, and can write to /etc.
        await machine.RunAsync("systemctl restart lockd");
        await machine.UntilAsync("grep cluster.group /var/log/hook");

        await ServesAsync(machine);
        await machine.RunAsync("systemctl stop clusterd");
        Assert.Equal("inactive", await machine.ShowAsync("lockd", "ActiveState"));
        Assert.Equal("success", await machine.ShowAsync("clusterd", "Result"));
    }

    [Fact]
    public async Task The_daemon_fences_by_an_agent_that_is_a_program()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1", "n2", "n3");

        // It works only within the unit, so only for n1.
        await machine.WriteAsync("/usr/sbin/fence_file", """
            #!/bin/sh
            action=$(sed -n 's/^action=//p' | tail -n 1)
            if [ "$action" = metadata ]; then
              echo '<resource-agent name="fence_file"><parameters><parameter name="plug"/></parameters><actions><action name="off"/><action name="on"/><action name="reboot"/><action name="status"/></actions></resource-agent>'
              exit 0
            fi
            grep -q clusterd.service /proc/self/cgroup || exit 1
            case $action in
              off) touch /var/tmp/off ;;
              on) rm /var/tmp/off ;;
              status) [ ! -e /var/tmp/off ] || exit 2 ;;
            esac
            """, "755");
        await machine.RunAsync("systemctl start n2 n3 clusterd lockd");
        await ServesAsync(machine);
        await machine.RunAsync("clusterctl device add file --agent exec:fence_file --targets n3 --plug n3=3 --who ada");

        await machine.RunAsync("systemctl kill --signal=STOP n3");

        await machine.UntilAsync("clusterctl events --json | grep cluster.node-fenced | grep observed-off");
    }

    [Fact]
    public async Task A_daemon_that_stands_still_is_ended_and_started_again_and_a_sound_one_is_not()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1");
        await machine.WriteAsync("/etc/systemd/system/clusterd.service.d/soon.conf", "[Service]\nWatchdogSec=4s");
        await machine.RunAsync("systemctl daemon-reload; systemctl start clusterd lockd");
        await ServesAsync(machine);
        const string Invocation = "systemctl show --value --property=InvocationID";
        string daemon = await machine.RunAsync($"{Invocation} clusterd"), lockd = await machine.RunAsync($"{Invocation} lockd");
        Assert.Equal(daemon, await machine.RunAsync($"sleep 12; {Invocation} clusterd"));

        await machine.RunAsync("systemctl kill --kill-who=main --signal=STOP clusterd");

        await machine.UntilAsync($"{Invocation} clusterd | grep -v {daemon}");
        await machine.UntilAsync("journalctl --unit=clusterd | grep \"Failed with result 'watchdog'\"");
        await ServesAsync(machine);
        Assert.Equal(lockd, await machine.RunAsync($"{Invocation} lockd"));
    }

    [Fact]
    public async Task An_upgrade_restarts_the_daemon_in_place_and_a_lock_that_is_held_stays_held()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1", "n2");
        await AddUnitAsync(machine, "app", "PartOf=clusterd.service\nAfter=clusterd.service", LockManager("app"));
        await AddUnitAsync(machine, "client", "BindsTo=lockd.service\nAfter=lockd.service", $"{Lock} sh -c 'touch /run/held; exec sleep infinity'");
        await machine.RunAsync("systemctl start n2 clusterd lockd app");
        await ServesAsync(machine);
        await ServesAsync(machine, "app");
        await machine.UntilAsync("systemctl start client; test -e /run/held");
        const string Processes = "systemctl show --value --property=MainPID clusterd app client";
        (string processes, string lockd) = (await machine.RunAsync(Processes), await machine.ShowAsync("lockd", "MainPID"));

        await machine.RunAsync(await UpgradeAsync());

        await ServesAsync(machine);
        await ServesAsync(machine, "app");
        Assert.Equal(processes, await machine.RunAsync(Processes));
        Assert.NotEqual(lockd, await machine.ShowAsync("lockd", "MainPID"));
        Assert.Equal("/usr/lib/clusterd/clusterd", await machine.RunAsync($"readlink /proc/{await machine.ShowAsync("clusterd", "MainPID")}/exe"));
        Assert.Equal(124, (await machine.TryAsync($"timeout 2 {Lock} true")).ExitCode);

        await machine.RunAsync("systemctl kill --kill-who=main --signal=USR2 clusterd");
        await machine.UntilAsync("test $(journalctl --unit=clusterd | grep -c 'Resumed incarnation') = 2");
        await ServesAsync(machine);
        Assert.Equal(processes, await machine.RunAsync(Processes));
        Assert.Equal(["node-up", "node-up"], await LivesAsync(machine));
    }

    [Theory]
    [InlineData("systemctl restart clusterd")]
    [InlineData("systemctl kill --signal=TERM lockd; systemctl stop clusterd; systemctl start clusterd lockd")]
    public async Task The_node_leaves_gracefully_while_a_client_that_systemd_does_not_stop_holds_a_lock(string commands)
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1");
        await AddUnitAsync(machine, "client", "", $"{Lock} sh -c 'touch /run/held; exec sleep infinity'");
        await machine.RunAsync("systemctl start clusterd lockd");
        await ServesAsync(machine);
        await machine.UntilAsync("systemctl start client; test -e /run/held");

        await machine.RunAsync(commands);

        await ServesAsync(machine);
        Assert.Equal(["node-up", "node-left", "node-up"], await LivesAsync(machine));
    }

    [Fact]
    public async Task An_upgrade_starts_everything_again_that_it_stopped_and_a_removal_ends_it()
    {
        await using Container machine = await InstallAsync();
        await ConfigureAsync(machine, "n1");
        await AddUnitAsync(machine, "app", "PartOf=clusterd.service\nAfter=clusterd.service", LockManager("app"));
        await AddUnitAsync(machine, "client", "BindsTo=lockd.service\nAfter=lockd.service", "sleep infinity");
        await AddUnitAsync(machine, "helper", "Requires=app.service", "sleep infinity");
        await AddUnitAsync(machine, "idle", "PartOf=clusterd.service", "sleep infinity");
        await machine.RunAsync("systemctl enable --now clusterd lockd idle; systemctl stop idle; systemctl start app client helper");
        await ServesAsync(machine);
        await ServesAsync(machine, "app");

        // As release 0.6.0 leaves it.
        await machine.RunAsync("usermod --groups cluster lockd");

        // As with that release, the daemon can't restart in place: here the program that would ask it is gone.
        await machine.RunAsync("rm /usr/lib/clusterd/clusterd");

        await machine.RunAsync(await UpgradeAsync());

        Assert.Equal(BuiltPackages.NewerVersion, await VersionAsync(machine));
        await LockdIsNoAdminAsync(machine);
        await ServesAsync(machine, "app");
        Assert.Equal("active\nactive\ninactive", await machine.RunAsync("systemctl is-active client helper idle"));
        Assert.Equal(["node-up", "node-left", "node-up"], await LivesAsync(machine));

        await machine.RunAsync($"{Dpkg} --remove clusterd");
        Assert.Equal("inactive\ninactive\ninactive\n", (await machine.TryAsync("systemctl is-active clusterd lockd app")).Output);
        Assert.Equal("not-found", await machine.ShowAsync("clusterd", "LoadState"));
        Assert.Equal("idle.service", await machine.RunAsync("ls /etc/systemd/system/multi-user.target.wants"));
        await machine.RunAsync($"test -d /var/lib/cluster/log; {Dpkg} --purge clusterd");
        await machine.RunAsync("test ! -e /var/lib/cluster; test ! -e /etc/cluster/clusterd.yaml; test ! -e /run/cluster; test ! -e /run/clusterd-upgrade");
    }

    /// <summary>lockd serves its lock space, and a process with its ids reaches neither the API socket nor the daemon's files.</summary>
    private static async Task LockdIsNoAdminAsync(Container machine)
    {
        await ServesAsync(machine);
        Assert.Equal("lockd cluster-members", await machine.RunAsync("id --groups --name lockd"));
        string running = await machine.RunAsync($"sed -n 's/^Groups://p' /proc/{await machine.ShowAsync("lockd", "MainPID")}/status");
        string asLockd = $"setpriv --reuid=lockd --regid=lockd --groups={running.Replace(' ', ',')}";
        Assert.Contains("may not open the socket", (await machine.TryAsync($"{asLockd} clusterctl nodes")).Error, StringComparison.Ordinal);
        await machine.RunAsync($"{asLockd} test -w /run/cluster/members.sock");
        foreach (string path in (string[])["/etc/cluster/clusterd.yaml", "/etc/cluster/pki/n1/n1.key", "/var/lib/cluster"])
        {
            await machine.RunAsync($"test -r {path}; {asLockd} test ! -r {path}");
        }

        await machine.RunAsync("setpriv --reuid=1000 --regid=1000 --groups=cluster test -w /run/cluster/members.sock");
        await machine.RunAsync("setpriv --reuid=1000 --regid=1000 --groups=lockd test ! -w /run/cluster/members.sock");
    }

    /// <summary>A lock manager that is not the package's. Any will do: the daemon knows them only as members of groups.</summary>
    private static string LockManager(string space) =>
        $"lockd --membership-socket /run/cluster/members.sock --client-socket /run/{space}.sock --listen 127.0.0.1:0 --space {space}";

    private static async Task AddUnitAsync(Container machine, string name, string relations, string command)
    {
        await machine.WriteAsync($"/etc/systemd/system/{name}.service", $"[Unit]\n{relations}\n[Service]\nExecStart={command}\nRestart=on-failure\n[Install]\nWantedBy=multi-user.target");
        await machine.RunAsync("systemctl daemon-reload");
    }

    /// <summary>Writes the files of a cluster of these nodes, all on this machine. Those beside n1 are units of their own names. Several get long leases: a busy machine is to cost none its life.</summary>
    private static async Task ConfigureAsync(Container machine, params string[] nodes)
    {
        await machine.RunAsync("clusterctl pki init --cluster-id test --out /root/ca; install -d /etc/cluster/hooks");
        await machine.WriteAsync("/etc/cluster/lockd.env", "LOCKD_OPTIONS=\"--listen 127.0.0.1:7300 --space mine\"");
        string list = string.Join(", ", nodes.Select((node, place) => $"{{ id: {place + 1}, name: {node}, address: \"127.0.0.1:{7101 + place}\" }}"));
        foreach (string node in nodes)
        {
            string own = node == "n1"
                ? "dataDirectory: /var/lib/cluster\nhooks: { directory: /etc/cluster/hooks }"
                : $"dataDirectory: /var/lib/{node}\napi: {{ listen: \"127.0.0.1:0\", socket: /run/{node}-api.sock }}\nmembers: {{ socket: /run/{node}-members.sock }}";
            string file = node == "n1" ? "/etc/cluster/clusterd.yaml" : $"/etc/cluster/{node}.yaml";
            await machine.RunAsync($"clusterctl pki issue {node} --ca /root/ca --out /etc/cluster/pki/{node}");
            await machine.WriteAsync(
                file,
                $$"""
                cluster: test
                node: {{node}}
                nodes: [{{list}}]
                peerTls: { ca: pki/{{node}}/ca.crt, certificate: pki/{{node}}/{{node}}.crt, key: pki/{{node}}/{{node}}.key }
                timing: {{(nodes.Length > 1 ? "wan" : "lan")}}
                {{own}}
                """);
            if (node != "n1")
            {
                await AddUnitAsync(machine, node, "", $"clusterd --config {file}");
            }
        }
    }

    /// <summary>Waits until the cluster is healthy and a lock manager of the space answers.</summary>
    private static Task ServesAsync(Container machine, string space = "mine") =>
        machine.UntilAsync($"clusterctl status --ignore no-fence-device; clusterctl locks {space} --json | grep '\"report\"'");

    /// <summary>The kinds of the events that tell how lives of nodes began and ended, oldest first.</summary>
    private static async Task<string[]> LivesAsync(Container machine) =>
        (await machine.RunAsync("clusterctl events --json | grep -oE 'cluster.node-(up|left|down|fenced)' | cut -d . -f 2")).Split('\n');

    private static Task<string> VersionAsync(Container machine) => machine.RunAsync("dpkg-query --show --showformat='${Version}' clusterd");

    private async Task<string> UpgradeAsync() => $"{Dpkg} --install /mnt/{Path.GetFileName((await packages.GetAsync()).Newer)}";

    private async Task<Container> InstallAsync()
    {
        string package = (await packages.GetAsync()).Programs;
        Container machine = await Container.BootAsync(Path.GetDirectoryName(package)!);
        try
        {
            await machine.RunAsync($"{Dpkg} --install /mnt/{Path.GetFileName(package)}");
            return machine;
        }
        catch
        {
            await machine.DisposeAsync();
            throw;
        }
    }
}
