using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Integration.Tests.Servers;

/// <summary>What makes a <see cref="Server"/>: the image of <c>server-image.sh</c>, and QEMU's command line.</summary>
internal static class ServerFiles
{
    /// <summary>A serial port of each guest. All that they write to it goes into one file, in order.</summary>
    public const string RecordPort = "/dev/virtio-ports/record";

    public const string RecordFile = "record";

    /// <summary>Followed by a name of <see cref="SharedDisks"/>.</summary>
    public const string SharedDiskPrefix = "/dev/disk/by-id/virtio-";

    /// <summary>The second line spares the emulator work, as it does for the guests of a <see cref="GuestCluster"/>.</summary>
    private const string KernelOptions = "console=ttyS0 quiet panic=-1 net.ifnames=0 ipv6.disable=1 "
        + "norandmaps mitigations=off init_on_alloc=0 cryptomgr.notests tsc=reliable no_timer_check nowatchdog";

    /// <summary>The disks that all guests see, with their sizes in MiB. They are sparse.</summary>
    public static IReadOnlyList<(string Name, long MiB)> SharedDisks { get; } =
        [("A", 1), ("B", 1), ("C", 1), ("gfs2", 256), ("ocfs2", 256), ("ext4", 512), ("lvm", 11 << 10)];

    public static string ContainerScript => Path.Combine(RepositoryLayout.Root, "tests/Integration/Servers/server-container.sh");

    /// <summary>Like <see cref="Boot"/>, on this machine's kernel.</summary>
    public static string BootContainer(Server server, Guid machine, string networkNamespace) => $"""
        #!/bin/bash
        echo $$ > pgid.new && mv pgid.new pgid
        exec nsenter --net='{networkNamespace}' '{ContainerScript}' boot {server.Number} {machine:N} '{networkNamespace}'

        """;

    /// <summary>The script that the power switch runs in the server's folder. A reboot or a reset stays in its process.</summary>
    public static string Boot(ServerImage image, Server server, Guid machine, string networkNamespace)
    {
        // The host's page cache plays the disk: all guests see a write once it is acknowledged, and it survives their power.
        const string Drive = "if=none,format=raw,cache=unsafe,file.locking=off";
        IEnumerable<string> shared = SharedDisks.Select(disk => disk.Name).Select(name =>
            $"-drive id={name},{Drive},file=../{name}.img -device virtio-blk-pci,drive={name},serial={name},share-rw=on");
        return $"""
            #!/bin/bash
            echo $$ > pgid.new && mv pgid.new pgid
            exec nsenter --net='{networkNamespace}' qemu-system-x86_64 \
              -accel tcg -cpu Westmere -m 768 -uuid {machine} -nodefaults -display none -serial stdio \
              -kernel '{GuestImage.Folder}/{image.Kernel}/vmlinux' -initrd '{image.Folder}/initrd' \
              -append 'NODE={server.Number} systemd.hostname={server.Name} systemd.machine_id={machine:N} {KernelOptions}' \
              -netdev tap,id=net,ifname={server.Name},script=no,downscript=no \
              -device virtio-net-pci,netdev=net,romfile=,mac=52:54:00:00:00:{server.Number:x2} \
              -chardev file,id=record,path=../{RecordFile},append=on \
              -device virtio-serial-pci,max_ports=2 -device virtserialport,chardev=record,name=record \
              -virtfs local,path=../host,mount_tag=host,security_model=none,readonly=on \
              -device i6300esb -action watchdog=reset \
              -drive id=root,{Drive},file=disk.img -device virtio-blk-pci,drive=root \
              {string.Join(" \\\n  ", shared)}

            """;
    }
}
