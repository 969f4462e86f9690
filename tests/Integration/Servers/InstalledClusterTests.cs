using Cluster.Api.Contract;
using Cluster.Integration.Tests.Setup;

namespace Cluster.Integration.Tests.Servers;

/// <summary>What the manual says of the installed package and its units.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class InstalledClusterTests(SharedServers servers)
{
    [Fact]
    public Task A_hung_server_is_switched_off_before_its_lock_passes_on_and_joins_again() =>
        servers.RunAsync(FailOverAsync, fenced: "n2");

    [Fact]
    public Task A_restart_of_lockd_keeps_a_lock_and_a_stop_passes_it_on() => servers.RunAsync(async cluster =>
    {
        string[] page = ManualPage.Commands("docs/operating/lockd.md")[0].Split('\n');
        LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N3);

        await cluster.N3.RunAsync($"{page[0]}\nawait command clusterctl lock probe -- true");
        await writers.WritesAsync(cluster.N3);
        Assert.Equal(["n3"], writers.Turns);

        await cluster.N3.RunAsync(page[1]);
        await writers.WritesAsync(cluster.N1);
        Assert.Equal(["n3", "n1"], writers.Turns);

        await LockWriters.StopAsync(cluster.N1);
        await cluster.N3.RunAsync("systemctl start lockd");
    });

    [Fact]
    public Task An_upgrade_runs_the_new_programs_and_keeps_the_locks() => servers.RunAsync(async cluster =>
    {
        string upgrade = ManualPage.Commands("docs/operating/upgrade.md")[1]
            .With("clusterd_NEWER_amd64.deb", await cluster.PackAsync("+1"));
        LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N3);
        NodeDocument before = await cluster.NodeAsync(cluster.N3);

        await cluster.N3.ExpectAsync($"cd {ServerRoom.HostFolder}\n{upgrade}", @"Setting up clusterd \(.*\+1\)");

        await cluster.N3.RunAsync("""
            for unit in clusterd lockd; do
              test "/proc/$(systemctl show --value --property=MainPID $unit)/exe" -ef /usr/lib/clusterd/$unit
            done
            await command clusterctl lock probe -- true
            """);
        await writers.WritesAsync(cluster.N3);
        Assert.Equal(["n3"], writers.Turns);
        Assert.Equal(before.Incarnation, (await cluster.NodeAsync(cluster.N3)).Incarnation);
        await Task.WhenAll(LockWriters.StopAsync(cluster.N3), LockWriters.StopAsync(cluster.N1));
    });

    internal static async Task FailOverAsync(ServerCluster cluster)
    {
        LockWriters writers = await LockWriters.StartAsync(cluster, cluster.N2);

        cluster.N2.Power.Hang();

        await writers.WritesAsync(cluster.N1);
        Assert.Contains("off", cluster.N2.Power.Done);
        Assert.Equal(Evidence.ObservedOff, (await cluster.FencesAsync()).Last(each => each.Kind != FenceKind.On).Evidence);
        await LockWriters.StopAsync(cluster.N1);
        await cluster.N2.NextBootAsync();
        await cluster.N2.RunAsync("await command clusterctl lock writer -- true");
    }
}
