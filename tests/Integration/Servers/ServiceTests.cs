using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>Services under the packaged unit <c>cluster-services</c>, with Debian's resource agents.</summary>
[Tier(Tier.Full)]
public sealed class ServiceTests(SharedServers servers) : IClassFixture<SharedServers>
{
    private const string Page = "docs/operating/services.md";

    private static readonly string[] s_programs = ["psql", "python3"];

    [Fact]
    public Task The_manual_gets_to_a_floating_address_with_ten_lines_and_one_command() => RunAsync(async cluster =>
    {
        string[] blocks = ManualPage.Commands(Page);
        string file = ManualBlock.In("yaml").First(block => block.Page == Page).Code.TrimEnd();
        Assert.InRange(file.Split('\n').Length, 1, 10);

        await cluster.ConsentAsync(blocks[0]);
        await cluster.N1.RunAsync($"cat > web.yaml\n{blocks[1]}", answer: file);

        Server holder = await cluster.OnlyServerAsync("shows 10.0.0.100/24 ip address");
        await cluster.N1.ExpectAsync("clusterctl service list", $@"web\W+running\W+{holder.Name}");
        Assert.Equal($"{holder.Name}\n", await cluster.Room.RunAsync("ssh root@10.0.0.100 hostname"));
        await cluster.N1.RunAsync("clusterctl service stop web --wait; clusterctl service remove web");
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
    public Task A_database_runs_once_and_loses_no_row_in_ten_failovers_an_update_and_a_reboot()
    {
        Assert.SkipUnless(Programs.Installed(s_programs), Programs.Missing(s_programs));
        List<string> fenced = [];
        return RunAsync(cluster => new DatabaseTrial(cluster, fenced).RunAsync(), fenced.Distinct());
    }

    private Task RunAsync(Func<ServerCluster, Task> test, params IEnumerable<string> fenced) => servers.RunAsync(
        async cluster =>
        {
            try
            {
                await test(cluster);
            }
            catch
            {
                await cluster.LogServicesAsync();
                throw;
            }
        },
        fenced);
}
