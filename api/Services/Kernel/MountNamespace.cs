using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>
/// A mount namespace, also one without a process. A thread enters it for a few system calls, so no program of a container is run.
/// </summary>
/// <param name="Path">A file that refers to it.</param>
/// <param name="Name">As in <c>mnt:[4026531841]</c>.</param>
/// <param name="Keeper">What keeps it alive, for an operator.</param>
internal sealed record MountNamespace(string Path, string Name, string Keeper)
{
    /// <summary>Those that have a process, or that a mount or a descriptor keeps.</summary>
    public static IEnumerable<MountNamespace> All(List<LocalProcess> processes, MountEntry[] host) =>
        processes.Select(process => Of($"{process.Folder}/ns/mnt", process))
            .Concat(host.Where(each => each.Type == "nsfs").Select(pin => new MountNamespace(pin.Point, pin.Root, pin.Point)))
            .Concat(processes.SelectMany(process => process.Descriptors().Select(link => Of(link, process))))
            .Where(space => space.Name.StartsWith("mnt:[", StringComparison.Ordinal))
            .DistinctBy(space => space.Name);

    /// <summary>Empty if it is gone or can't be entered.</summary>
    public MountEntry[] ReadMounts()
    {
        using SafeFileHandle proc = Open("/proc");
        int descriptor = Inside(() => Libc.openat(proc, "thread-self/mountinfo", Libc.O_RDONLY | Libc.O_CLOEXEC, 0));
        if (descriptor < 0)
        {
            return [];
        }

        using var file = new SafeFileHandle(descriptor, ownsHandle: true);
        using var reader = new StreamReader(new FileStream(file, FileAccess.Read));
        return MountEntry.Parse(reader.ReadToEnd());
    }

    /// <summary>Unmounts a folder with all below it. The kernel refuses that for what a user namespace inherited.</summary>
    /// <param name="point">The folder.</param>
    /// <param name="layers">How many mounts are stacked on it.</param>
    /// <param name="seals">Whether to leave it empty and read-only, so that later writes fail and reach no other disk.</param>
    public bool Unmount(string point, int layers, bool seals) => 0 == Inside(() =>
    {
        for (int layer = 0; layer < layers; layer++)
        {
            // Otherwise the unmount of what is below could spread to the host.
            if (Libc.mount(null, point, null, Libc.MS_REC | Libc.MS_PRIVATE, null) != 0
                || Libc.umount2(point, Libc.MNT_DETACH | Libc.UMOUNT_NOFOLLOW) != 0)
            {
                return -1;
            }
        }

        _ = seals ? Libc.mount("stopped", point, "tmpfs", Libc.MS_RDONLY, "mode=755") : 0;
        return 0;
    });

    private static MountNamespace Of(string link, LocalProcess process) =>
        new(link, LocalProcess.LinkOf(link) ?? "", process.ToString());

    private static SafeFileHandle Open(string path) =>
        new(Libc.open(path, Libc.O_RDONLY | Libc.O_NONBLOCK | Libc.O_NOCTTY | Libc.O_CLOEXEC), ownsHandle: true);

    private int Inside(Func<int> call)
    {
        int result = -1;
        using SafeFileHandle space = Open(Path);
        if (Libc.statx((int)space.DangerousGetHandle(), "", Libc.AT_EMPTY_PATH, Libc.STATX_BASIC_STATS, out var status) == 0
            && Name == $"mnt:[{status.Inode}]")
        {
            // The thread never returns to the supervisor's namespace, so it must not be one of the pool.
            var thread = new Thread(() =>
                result = Libc.unshare(Libc.CLONE_FS) == 0 && Libc.setns(space, Libc.CLONE_NEWNS) == 0 ? call() : -1)
            {
                IsBackground = true,
            };
            thread.Start();
            thread.Join();
        }

        return result;
    }
}
