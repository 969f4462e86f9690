using System.Globalization;
using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>
/// The Unix sockets that keep some mounts busy by being bound there. The kernel is asked for each socket's file, because its path
/// may be relative, deleted or covered, and a lookup could hang with an NFS server. That needs Linux 5.6.
/// </summary>
/// <param name="mounts">Their ids.</param>
internal sealed class BoundSockets(HashSet<ulong> mounts)
{
    /// <summary>SIOCUNIXFILE.</summary>
    private const nuint OpenSocketFile = 0x89e0;

    // For each network namespace, the sockets that have a path, as links in /proc name them.
    private readonly Dictionary<string, HashSet<string>> _named = [];

    public bool AreHeldBy(LocalProcess process)
    {
        if (mounts.Count == 0 || LocalProcess.LinkOf($"{process.Folder}/ns/net") is not { } space)
        {
            return false;
        }

        // A process that has just exited shows no table, not even its heading.
        if (!_named.ContainsKey(space) && process.LinesOf("net/unix") is [_, .. var lines])
        {
            _named[space] =
            [
                .. from line in lines
                   let words = line.Split(' ', 8, StringSplitOptions.RemoveEmptyEntries)
                   where words is [_, _, _, _, _, _, _, [not '@', ..]]
                   select $"socket:[{words[6]}]",
            ];
        }

        return _named.GetValueOrDefault(space) is { Count: > 0 } named && process.Descriptors().Any(link =>
            named.Contains(LocalProcess.LinkOf(link) ?? "") && MountOf(process, link) is { } id && mounts.Contains(id));
    }

    private static unsafe ulong? MountOf(LocalProcess process, string link)
    {
        int number = int.Parse(Path.GetFileName(link), CultureInfo.InvariantCulture);
        nint owner = Libc.syscall(Libc.SYS_pidfd_open, process.Id, 0, 0, 0);
        using var ownerHandle = new SafeFileHandle(owner, ownsHandle: true);
        nint socket = Libc.syscall(Libc.SYS_pidfd_getfd, owner, number, 0, 0);
        using var socketHandle = new SafeFileHandle(socket, ownsHandle: true);
        int file = Libc.ioctl((int)socket, OpenSocketFile, null);
        using var fileHandle = new SafeFileHandle(file, ownsHandle: true);
        return file < 0 ? null : MountEntry.IdOf(file);
    }
}
