using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Guests;

/// <summary>The package's units under systemd, on a kernel that has GFS2 mounted.</summary>
[Tier(Tier.Full)]
public sealed class ShutdownOrderTests
{
    private const string Mount = "mount -t gfs2 /dev/shared0 /mnt";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task An_upgrade_keeps_the_mount_and_a_shutdown_unmounts_before_the_node_leaves()
    {
        Assert.SkipWhen(GuestImage.Missing("6.1") is not null, GuestImage.Missing("6.1") ?? "present");
        Assert.SkipUnless(ProgramPaths.AreNative, "the development builds are too slow under emulation; set CLUSTER_PROGRAMS");
        string packaging = Path.Combine(ProgramPaths.Checkout!, "packaging");
        using TemporaryFolder folder = new();
        GuestClusterOptions options = new()
        {
            Folder = folder.Path,
            WithDaemons = false,
            Shares = [packaging],
            BootScript = $"""
                if [ $NODE != n3 ]; then svc start clusterd; svc wait clusterd; svc start cluster-dlmd; exit; fi
                cd '{packaging}'
                cp systemd/*.service /lib/systemd/system/
                cp kernel/*.rules /lib/udev/rules.d/
                cp /usr/local/bin/cluster* /usr/lib/clusterd/
                rm /usr/local/bin/clusterctl; ln -s /usr/lib/clusterd/clusterctl /usr/bin/
                systemd-sysusers "$PWD/systemd/clusterd.sysusers.conf"
                systemctl enable clusterd cluster-dlmd
                kill -USR1 1
                until systemctl --quiet is-active cluster-dlmd; do sleep 2; done
                """,
        };
        await using GuestCluster cluster = await GuestCluster.StartAsync(options, Token);
        await cluster.WaitUntilUpAsync(Token);
        (Guest staying, Guest leaving) = (cluster.Guests[0], cluster.Guests[2]);
        await staying.RunAsync($"mkfs.gfs2 -O -p lock_dlm -t {GuestCluster.Name}:fs -j 2 -J 8 /dev/shared0; {Mount}", Token);
        await leaving.RunAsync(Mount, Token);

        // Outside any unit, so systemd would end it only after the units have stopped.
        await leaving.Start("cd /mnt; exec 7>lock; flock 7; echo held; sleep infinity").WaitForOutputAsync("held", Token);
        await leaving.RunAsync("systemctl reload clusterd; systemctl restart cluster-dlmd; echo unsynced >/mnt/file", Token);
        Assert.Equal(9, (await staying.TryRunAsync("flock -n -E 9 /mnt/lock true", Token)).ExitCode);

        // The job that follows the journal ends with the guest's power.
        await leaving.Start("systemctl --no-block poweroff; exec journalctl --follow --lines=all >/host/n3/systemd.log")
            .Completion.WaitAsync(Guest.DefaultLimit, Token);
        Assert.Equal("unsynced\n", await staying.RunAsync("flock /mnt/lock cat /mnt/file", Token));
        using HttpClient http = cluster.Local.NewHttpClient(Guest.DefaultLimit);
        ClusterDocument? after = await http.GetFromJsonAsync(
            new Uri(staying.Node.ApiUrl, "/v1/cluster"), ApiJson.Default.ClusterDocument, Token);
        Assert.True(after!.Nodes[2].State == NodeState.Left, $"n3 is {after.Nodes[2].State}\n{cluster.Diagnose()}");
        Assert.Equal(["on"], leaving.Power.Done);
    }
}
