using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Services under the packaged unit <c>cluster-services</c>, with Debian's resource agents.</summary>
[Tier(Tier.Full)]
public sealed class ServiceTests(SharedServers servers) : IClassFixture<SharedServers>
{
    private const string Page = "docs/operating/services.md";
    private const string HasAddress = "shows 10.0.0.100/24 ip address";
    private const string LacksAddress = $"if {HasAddress}; then exit 1; fi";
    private const string IsRunning = "shows 'web +running' clusterctl service list";

    private static readonly string[] s_programs = ["psql", "python3"];

    [Fact]
    public Task The_manual_gets_to_a_floating_address_with_ten_lines_and_one_command() => RunAsync(async cluster =>
    {
        await DefineAddressAsync(cluster);

        Server holder = await cluster.OnlyServerAsync(HasAddress);
        await cluster.N1.ExpectAsync("clusterctl service list", $@"web\W+running\W+{holder.Name}");
        Assert.Equal($"{holder.Name}\n", await cluster.Room.RunAsync("ssh root@10.0.0.100 hostname"));
        await cluster.N1.RunAsync("clusterctl service stop web --wait; clusterctl service remove web");
    });

    [Fact]
    public Task The_manual_leads_a_service_through_a_node_that_cannot_be_fenced_and_a_shutdown() => RunAsync(
        async cluster =>
        {
            await DefineAddressAsync(cluster);
            await cluster.N1.RunAsync("clusterctl service move web n2 --wait");

            await FollowIncidentAsync(cluster);

            string[] stopAndStart = ManualPage.Commands("docs/operating/shutdown.md");
            await cluster.N1.ExpectAsync(stopAndStart[0].With("--yes", "--yes --timeout 240"), "The cluster has shut down");
            await cluster.OnAllAsync($"await shows '^inactive' systemctl is-active clusterd\n{LacksAddress}");
            await cluster.OnAllAsync(stopAndStart[1]);
            await cluster.N1.RunAsync($"await {IsRunning}");
            await cluster.OnlyServerAsync(HasAddress);
            await cluster.N1.RunAsync("clusterctl service stop web --wait; clusterctl service remove web");
        },
        fenced: "n2");

    [Fact]
    public Task The_manuals_database_starts_and_keeps_its_data_in_a_move() => RunAsync(async cluster =>
    {
        const string Disk = "/dev/disk/by-id/wwn-0x5000c500a1b2c3d4";
        string file = ManualBlock.In("yaml").Where(block => block.Page == Page).ElementAt(1).Code;
        await cluster.ConsentAsync();
        await cluster.N1.RunAsync(ManualPage.Commands(Page)[3].With(Disk, DatabaseService.Disk));

        await cluster.N1.ExpectAsync(
            $"cat > db.yaml <<'END'\n{file.With(Disk, DatabaseService.Disk)}END\nclusterctl service apply -f db.yaml --wait",
            "db is running on n1");
        await cluster.N1.RunAsync("runuser -l postgres -c psql", answer: "create user ann password 'kept';");
        await cluster.N1.RunAsync("clusterctl service move db n2 --wait");

        await cluster.N3.ExpectAsync($"psql -Atc 'select user' postgresql://ann:kept@{DatabaseService.Address}/postgres", "^ann");
        await cluster.N1.RunAsync("clusterctl service stop db --wait; clusterctl service remove db");
    });

    [Fact]
    public Task A_unit_runs_on_one_node_and_moves() => RunAsync(async cluster =>
    {
        const string IsActive = "systemctl is-active idle";
        await cluster.ConsentAsync("""
            printf '[Service]\nExecStart=sleep infinity\n' > /etc/systemd/system/idle.service
            systemctl enable --now cluster-services
            """);

        await cluster.N1.RunAsync(
            "cat > idle.yaml; clusterctl service apply -f idle.yaml --wait",
            answer: "services: { idle: { resources: [{ unit: idle.service }] } }");
        Server first = await cluster.OnlyServerAsync(IsActive);
        await cluster.N1.RunAsync("clusterctl service move idle --wait");

        Assert.NotSame(first, await cluster.OnlyServerAsync(IsActive));
        await cluster.N1.RunAsync("clusterctl service stop idle --wait; clusterctl service remove idle");
    });

    [Fact]
    public Task LVM_a_bind_mount_and_NFS_move_while_udev_probes_the_devices() => RunAsync(async cluster =>
    {
        const string Steps = $"source {ServerRoom.HostFolder}/storage-moves.sh;";
        await cluster.Room.RunAsync($"cp '{RepositoryLayout.Root}/tests/Integration/Servers/storage-moves.sh' host/");
        await Task.WhenAll(cluster.ConsentAsync(), cluster.N3.RunAsync($"{Steps} export_folder"));
        await Task.WhenAll(cluster.N1.RunAsync($"{Steps} prepare; create_volume"), cluster.N2.RunAsync($"{Steps} prepare"));
        await cluster.N1.RunAsync($"{Steps} define");

        await cluster.N1.ExpectAsync($"{Steps} write_and_move_to n2", "written by n1\n");
        await cluster.N2.ExpectAsync($"{Steps} write_and_move_to n1", "written by n1 n2\n");

        await cluster.N1.RunAsync("clusterctl service stop files --wait --timeout 200; clusterctl service remove files");
    });

    [Fact]
    public Task A_database_runs_once_and_loses_no_row_in_ten_failovers_an_update_and_a_reboot()
    {
        Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));
        List<string> fenced = [];
        return RunAsync(cluster => new DatabaseTrial(cluster, fenced).RunAsync(), fenced.Distinct());
    }

    private static async Task DefineAddressAsync(ServerCluster cluster)
    {
        string[] blocks = ManualPage.Commands(Page);
        string file = ManualBlock.In("yaml").First(block => block.Page == Page).Code.TrimEnd();
        Assert.InRange(file.Split('\n').Length, 1, 10);

        await cluster.ConsentAsync(blocks[0]);
        await cluster.N1.RunAsync($"cat > web.yaml\n{blocks[1]}", answer: file);
    }

    /// <summary>n2 holds the address, and loses all power, with its BMC.</summary>
    private static async Task FollowIncidentAsync(ServerCluster cluster)
    {
        const string Bmc = "10.0.1.2/24 dev switch";
        string[] steps =
        [
            .. ManualBlock.In("console").Where(block => block.Page == "docs/operating/incident.md")
                .Select(block => block.Code.Split('\n')[0].TrimStart('$', ' ')),
        ];
        await cluster.Room.RunAsync($"ip address delete {Bmc}");
        cluster.N2.Power.Off();

        await cluster.N1.RunAsync($"await shows 'could not be fenced' {steps[0]}; {steps[0]}");
        await cluster.N1.ExpectAsync(steps[1], "unreachable");
        await Task.WhenAll(cluster.N1.RunAsync(LacksAddress), cluster.N3.RunAsync(LacksAddress));
        await cluster.N1.ExpectAsync(steps[2], "Recovery continues");
        await cluster.N1.RunAsync($"await {IsRunning}");

        cluster.N2.Power.On();
        await cluster.Room.RunAsync($"ip address add {Bmc}");
        await cluster.N2.NextBootAsync();
        await cluster.N1.ExpectAsync(steps[3], "healthy +bmc-n2");
        await cluster.HealthyAsync();
        await cluster.N1.RunAsync($"await shows 'default +ready .*n2' {steps[4]}; await shows 'healthy, as n1' {steps[4]}");
        Assert.NotSame(cluster.N2, await cluster.OnlyServerAsync(HasAddress));
    }

    private Task RunAsync(Func<ServerCluster, Task> test, params IEnumerable<string> fenced) =>
        servers.RunServicesAsync(test, fenced);
}
