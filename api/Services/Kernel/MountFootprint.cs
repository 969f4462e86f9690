using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>
/// A file system on a block device, in any mount namespace or in none. The agent Filesystem sees only the host's mounts. This
/// does elsewhere what <see cref="BusyMount"/> does there: it ends the users, and unmounts. A mere copy of a mount makes no
/// process a user.
/// </summary>
internal sealed class MountFootprint(MountedDevice device, string directory, bool mayForce) : IFootprint
{
    // Several nodes may mount these at once, or they have no block device.
    private static readonly HashSet<string> s_exempt =
        ["gfs2", "ocfs2", "cvfs", "nfs", "nfs4", "efs", "cifs", "smbfs", "ceph", "glusterfs", "tmpfs", "overlay", "none"];

    private readonly HashSet<(LocalProcess Process, int Signal)> _signalled = [];

    public string Identity => device.Number;

    public static MountFootprint? Of(IReadOnlyDictionary<string, string> parameters, bool isForeign, ResourcePrograms programs)
    {
        string name = parameters.GetValueOrDefault("device", "");
        bool isExempt = !IsExclusive(parameters) || (isForeign && !MountedDevice.IsWorldwide(name));
        return !isExempt && MountedDevice.Named(name, programs) is { } found
            ? new MountFootprint(found, DirectoryOf(parameters), MayForce(parameters))
            : null;
    }

    public static bool IsBind(IReadOnlyDictionary<string, string> parameters) =>
        parameters.GetValueOrDefault("options", "").Split(',').Any(option => option is "bind" or "rbind");

    /// <summary>Whether it mounts a disk that only one node may have mounted.</summary>
    public static bool IsExclusive(IReadOnlyDictionary<string, string> parameters) =>
        !s_exempt.Contains(parameters.GetValueOrDefault("fstype", "")) && !IsBind(parameters);

    public static bool MayForce(IReadOnlyDictionary<string, string> parameters) =>
        parameters.GetValueOrDefault("force_unmount", "") is var value && (value is "" or "safe" or "move" || IsTrue(value));

    /// <summary>As the agents read a boolean.</summary>
    public static bool IsTrue(string? value) =>
        value is "yes" or "true" or "1" or "YES" or "TRUE" or "True" or "ja" or "on" or "ON";

    public static string DirectoryOf(IReadOnlyDictionary<string, string> parameters) =>
        Resolved(parameters.GetValueOrDefault("directory", "/"));

    public Leftover? Find(int signal)
    {
        bool? isClaimed = device.IsClaimed();
        if (isClaimed == false)
        {
            return null;
        }

        MountEntry[] host =
            MountEntry.Parse(BestEffort.ReadText("/proc/self/mountinfo") + BestEffort.ReadText("/proc/1/mountinfo"));

        // Such a mount is not the resource's. By a slip in the definition, it may be the node's own root.
        if (Array.Find(host, device.Backs) is { } own)
        {
            return new Leftover($"{device.Path} is still mounted at {own.Point}; unmount it, or correct 'device'");
        }

        List<LocalProcess> processes = LocalProcess.All();
        Copy[] copies =
        [
            .. from space in MountNamespace.All(processes, host)
               let table = space.ReadMounts()
               from mount in table.Where(device.Backs)
               let peers = Array.Find(table, each => each.Id == mount.Parent)?.Peers
               select new Copy(space, table, mount, peers is not null && host.Any(each => each.Peers == peers)),
        ];
        HashSet<ulong> mounts = [.. copies.Select(copy => copy.Mount.Id)];
        var sockets = new BoundSockets(mounts);
        if (processes.FindAll(process => device.IsUsedBy(process, mounts) || sockets.AreHeldBy(process))
            is { Count: > 0 } users)
        {
            Leftover ending = End(users, signal);
            if (ending.IsEnding && signal == Libc.SIGKILL && isClaimed is not null && copies.Length > 0)
            {
                // New users can come faster than they are killed. The device stays claimed until the last one is gone.
                _ = Unmount(copies, isAllowed: true);
            }

            return ending;
        }

        if (copies.Length > 0)
        {
            return Unmount(copies, signal != 0 && mayForce);
        }

        return isClaimed is null ? null
            : processes.FindAll(device.IsOpenIn) is { Count: > 0 } openers
                ? new Leftover($"{device.Path} is held by {LocalProcess.Describe(openers)}; wait for that, or stop it")
            : _signalled.Count > 0 ? new Leftover($"the kernel is still unmounting {device.Path}", IsEnding: true)
            : new Leftover($"the kernel still holds {device.Path}; look for a loop device, an overlay or an NFS export on it");
    }

    /// <summary>A folder as mount tables name it, without symbolic links.</summary>
    public static string Resolved(string folder)
    {
        int descriptor = Libc.open(folder, Libc.O_PATH | Libc.O_CLOEXEC);
        using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        string path = LocalProcess.LinkOf($"/proc/self/fd/{descriptor}") ?? folder;

        // The kernel appends this to a bind mount whose source is gone.
        const string Deleted = " (deleted)";
        return path.EndsWith(Deleted, StringComparison.Ordinal) && !Path.Exists(path) ? path[..^Deleted.Length] : path;
    }

    private Leftover End(List<LocalProcess> users, int signal)
    {
        string text = $"{device.Path} is still mounted, and used by {LocalProcess.Describe(users)}";
        if (signal == 0 || !mayForce || users.Exists(user => user.IsVital))
        {
            return new Leftover($"{text}, which must end first");
        }

        users.FindAll(user => _signalled.Add((user, signal))).ForEach(user => user.Signal(signal));
        return new Leftover($"{text}; sending {(signal == Libc.SIGKILL ? "SIGKILL" : "SIGTERM")}", IsEnding: true);
    }

    private Leftover Unmount(Copy[] copies, bool isAllowed)
    {
        // One for each namespace, because it takes those below it along.
        Copy[] done = isAllowed
            ? [.. copies.OrderBy(copy => copy.Mount.Point.Length).DistinctBy(copy => copy.Space).Where(Unmount)]
            : [];
        Copy shown = done.FirstOrDefault(copies[0]);
        string text = $"{device.Path} is still mounted at {shown.Mount.Point} in the mount namespace of {shown.Space.Keeper}";
        return done.Length > 0
            ? new Leftover($"{text}; unmounting it there", IsEnding: true)
            : new Leftover($"{text}; unmount it there, or end that namespace");
    }

    private bool Unmount(Copy copy)
    {
        (MountNamespace space, MountEntry[] table, MountEntry mount, bool reachesHost) = copy;
        MountEntry[] stack = Array.FindAll(table, each => each.Point == mount.Point);

        // A sandbox that follows the host's mounts must see the file system again when the service returns.
        bool followsHost = mount.IsWithin(directory) && table.Any(each => each.Id == mount.Parent && each.Follows);
        return space.Unmount(mount.Point, stack.Length - Array.IndexOf(stack, mount), seals: !followsHost && !reachesHost);
    }

    /// <summary>A seal that <c>ReachesHost</c> would appear there too, and the agent would take it for the file system.</summary>
    private sealed record Copy(MountNamespace Space, MountEntry[] Table, MountEntry Mount, bool ReachesHost);
}
