using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>
/// An empty, read-only mount that keeps new users out of a service's file system. The agent Filesystem would take it for the
/// file system itself, so it has the service's name, by which the next supervisor finds one that was left.
/// </summary>
internal sealed class MountCover(string service)
{
    private string Source => $"cluster-stopping-{service}";

    public bool TryPlace(string point) => Libc.mount(Source, point, "tmpfs", Libc.MS_RDONLY, "mode=755") == 0;

    /// <summary>The service's covers, the newest first. This touches no mounted file system.</summary>
    public MountEntry[] FindAll() =>
        [.. MountEntry.ReadOwn().Where(mount => mount.Type == "tmpfs" && mount.Source == Source).Reverse()];

    /// <summary>Null, or what remains.</summary>
    public string? RemoveAll()
    {
        MountEntry[] covers = FindAll();
        Array.ForEach(covers, Remove);
        return covers.Length > 0 && FindAll() is [var left, ..]
            ? $"an interrupted stop has left an empty tmpfs on {left.Point}; unmount it"
            : null;
    }

    /// <summary>Goes by a descriptor, so that it can't detach another mount that the path leads to by now.</summary>
    public static void Remove(MountEntry cover)
    {
        int descriptor = Libc.open(cover.Point, Libc.O_PATH | Libc.O_CLOEXEC);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (MountEntry.IdOf(descriptor) == cover.Id)
        {
            _ = Libc.umount2($"/proc/self/fd/{descriptor}", Libc.MNT_DETACH);
        }
    }
}
