using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Tests.Support.Guests;

/// <summary>A cluster file system on one of the guests' shared disks.</summary>
/// <param name="Type">As <c>mount -t</c> names it.</param>
/// <param name="Disk">The number of the shared disk.</param>
/// <param name="LockSpace">Its lock space in the kernel: GFS2's name, or OCFS2's UUID.</param>
/// <param name="Journals">How many nodes can mount it.</param>
public sealed record Volume(string Type, int Disk, string LockSpace, int Journals = 3)
{
    public static Volume Gfs2 { get; } = new("gfs2", 0, "projects");

    public static Volume Ocfs2 { get; } = new("ocfs2", 1, "0C5F2000AAAA4BBB8CCC00000000D15C");

    public string Device => $"/dev/shared{Disk}";

    public string Folder => $"/mnt/{Type}-{Disk}";

    private string LoadModules => Type == "gfs2" ? "modprobe gfs2" : "modprobe -a ocfs2 ocfs2_stack_user";

    public Task FormatAsync(Guest guest, CancellationToken cancellation) => guest.RunAsync(
        Type == "gfs2"
            ? $"mkfs.gfs2 -O -K -p lock_dlm -t {GuestCluster.Name}:{LockSpace} -j {Journals} -J 8 -r 64 {Device}"
            : $"mkfs.ocfs2 --cluster-stack=pcmk --cluster-name={GuestCluster.Name} -N {Journals} -J size=8M -b 4K -C 4K "
                + $"-U {LockSpace} {Device}",
        cancellation);

    /// <summary>Mounts it, unless it is mounted.</summary>
    public Task MountAsync(Guest guest, CancellationToken cancellation) => guest.RunAsync(
        $"mountpoint -q {Folder} || {{ {LoadModules}; mkdir -p {Folder}; mount -t {Type} -o noatime {Device} {Folder}; }}",
        cancellation);

    public Task UnmountAsync(Guest guest, CancellationToken cancellation) => guest.RunAsync($"umount {Folder}", cancellation);

    /// <inheritdoc/>
    public override string ToString() => Type;
}
