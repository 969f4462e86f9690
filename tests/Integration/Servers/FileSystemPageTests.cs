using Cluster.Integration.Tests.Setup;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Servers;

/// <summary>The commands of the page on the kernel's file systems, typed on two of the servers.</summary>
[Tier(Tier.Full)]
[Collection(nameof(SharedServers))]
public sealed class FileSystemPageTests(SharedServers servers)
{
    private const string Page = "docs/operating/file-systems.md";

    [Fact]
    public Task GFS2_is_shared_and_mounted_again_after_a_reboot_that_fences_no_node() => servers.RunAsync(async cluster =>
    {
        string fstab = ManualBlock.In("").Single(block => block.Page == Page).Code;
        await MountAsync(cluster, Lines(1, "gfs2"));
        await cluster.N1.ExpectAsync(ManualPage.Commands(Page)[6], "n1", "n2");
        await cluster.N2.RunAsync($"echo '{OnDisk(fstab, "gfs2")}' >> /etc/fstab; echo unsynced > /srv/data/file");

        await cluster.N2.RebootAsync();

        await cluster.N2.ExpectAsync("await mountpoint /srv/data; cat /srv/data/file; sed -i /gfs2/d /etc/fstab", "unsynced");
        await StopAsync(cluster);
    });

    [Fact]
    public Task OCFS2_is_shared() => servers.RunAsync(async cluster =>
    {
        await MountAsync(cluster, Lines(2, "ocfs2"));
        await StopAsync(cluster);
    });

    [Fact]
    public Task A_volume_is_shared_and_its_GFS2_is_mounted_at_boot_and_grows() => servers.RunAsync(async cluster =>
    {
        string[] lines = Lines(3, "lvm");
        await OnBothAsync(cluster, $"""
            {ManualPage.Commands(Page)[0]}
            sed -i 's/# use_lvmlockd = 0/use_lvmlockd = 1/' /etc/lvm/lvm.conf
            {lines[0]}
            """);
        await cluster.N1.RunAsync(lines[1]);
        await OnBothAsync(cluster, lines[2]);

        await cluster.N1.RunAsync("echo shared | dd of=/dev/vg/data bs=4k conv=sync oflag=direct");
        await cluster.N2.ExpectAsync("dd if=/dev/vg/data bs=4k count=1 iflag=direct | tr -d '\\0'", "^shared\n$");
        await cluster.N2.ExpectAsync("lvchange -aey vg/data 2>&1 || true", "locked by other host");
        await MountAtBootAndGrowAsync(cluster);
        await StopAsync(cluster);
    });

    private static async Task MountAtBootAndGrowAsync(ServerCluster cluster)
    {
        const string Size = "$(df -m --output=size /srv/data | tail -n 1)";
        string[] mount = ManualPage.Commands(Page)[4].Split('\n', 2), grow = ManualPage.Commands(Page)[5].Split('\n');
        await MountAsync(cluster, [Lines(1, "lvm")[0], .. mount]);

        await cluster.N2.RebootAsync();
        await cluster.N2.ExpectAsync($"await mountpoint /srv/data; test {Size} -le 10240; cat /srv/data/file", "shared");

        await cluster.N1.RunAsync(grow[0]);
        await OnBothAsync(cluster, grow[1]);
        await cluster.N1.RunAsync(grow[2]);
        await cluster.N2.RunAsync($"echo 1 > /sys/fs/gfs2/prod:data/statfs_sync; test {Size} -gt 10240; date > /srv/data/more");
        await OnBothAsync(cluster, "systemctl disable cluster-volume@vg-data; sed -i /gfs2/d /etc/fstab");
    }

    private static string OnDisk(string text, string disk) => text.With("/dev/sdb", ServerFiles.SharedDiskPrefix + disk);

    internal static string[] Lines(int block, string disk) => OnDisk(ManualPage.Commands(Page)[block], disk).Split('\n');

    internal static Task<string[]> OnBothAsync(ServerCluster cluster, string commands) =>
        Task.WhenAll(cluster.N1.RunAsync(commands), cluster.N2.RunAsync(commands));

    /// <summary>Takes the lines that install, format and mount.</summary>
    internal static async Task MountAsync(ServerCluster cluster, string[] lines)
    {
        await OnBothAsync(cluster, ManualPage.Commands(Page)[0] + lines[0]);
        await cluster.N1.RunAsync(lines[1], answer: "y");
        await OnBothAsync(cluster, lines[2]);

        await cluster.N1.RunAsync("echo shared > /srv/data/file");
        await cluster.N2.ExpectAsync("cat /srv/data/file", "^shared\n$");
    }

    /// <summary>A stop of the unit takes the node out of all lock spaces.</summary>
    internal static async Task StopAsync(ServerCluster cluster) =>
        Assert.All(await OnBothAsync(cluster, "systemctl disable --now cluster-dlmd; ls /sys/kernel/dlm"), Assert.Empty);
}
