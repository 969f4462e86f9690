using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Supervision;

/// <summary>
/// Unmounts a resource on the host. New users can come faster than they are killed, so with SIGKILL it covers a mount with an
/// empty one while they end. It never detaches the mount itself: nothing would tell when a network file system is released.
/// </summary>
internal sealed class BusyMount(MountOwner owner, IReadOnlyDictionary<string, string> parameters, MountCover cover) : IFootprint
{
    private const int MaxPolls = 20;
    private const int MaxLayers = 16;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);

    private readonly HashSet<LocalProcess> _terminated = [];

    public string Identity => owner.Directory;

    public Leftover? Find(int signal)
    {
        for (int layer = 0; layer < MaxLayers; layer++)
        {
            MountEntry[] table = MountEntry.ReadOwn();
            if (owner.Find(table) is not { } main)
            {
                return null;
            }

            if (signal == 0)
            {
                break;
            }

            var tree = new MountTree(table, main, MountFootprint.IsExclusive(parameters));

            // Otherwise the unmount of what is below a bind mount would spread to its source.
            tree.Parts.FindAll(tree.HasChildren).ForEach(part => Isolate(part, tree));
            if (tree.Parts.Find(part => IsOnTop(part) && !TryUnmount(part, tree)) is { } busy)
            {
                tree.DropBefore(busy);
                return Vacate(busy, tree, signal);
            }
        }

        return new Leftover($"{owner.Directory} is still mounted", IsEnding: true);
    }

    // Its path leads to another mount if it has gone along with an earlier part, or is hidden.
    private static bool IsOnTop(MountEntry part) => MountEntry.IdAt(part.Point) is not { } id ? MayBeAt(part) : id == part.Id;

    // A file system that has failed may refuse to look up its folders.
    private static bool MayBeAt(MountEntry part) => Array.Exists(MountEntry.ReadOwn(), mount => mount == part);

    private static bool Isolate(MountEntry part, MountTree tree) =>
        !tree.Shares(part) || (IsOnTop(part) && Libc.mount(null, part.Point, null, Libc.MS_PRIVATE, null) == 0);

    /// <summary>Force aborts the requests to a server that is gone, but those of the file system's other mounts too.</summary>
    private static bool TryUnmount(MountEntry part, MountTree tree)
    {
        bool forces = part.Type is "nfs" or "nfs4" or "cifs" or "smb3" && !tree.Shares(part);
        return Libc.umount2(part.Point, Libc.UMOUNT_NOFOLLOW | (forces ? Libc.MNT_FORCE : 0)) == 0;
    }

    private Leftover Vacate(MountEntry busy, MountTree tree, int signal)
    {
        List<LocalProcess> users = tree.Users();
        string text = users.Count > 0
            ? $"{busy.Point} is still used by {LocalProcess.Describe(users)}"
            : $"{busy.Point} is busy, but no process was found to use it";
        if (users.Find(user => user.IsVital) is { } vital)
        {
            return new Leftover($"{busy.Point} is used by {vital}, which must end first", IsEnding: true);
        }

        if (!MountFootprint.MayForce(parameters))
        {
            return new Leftover($"{text}, and 'force_unmount' is off", IsEnding: true);
        }

        if (signal == Libc.SIGKILL)
        {
            Kill(busy, tree);
        }
        else
        {
            // No cover yet: a program may need its files to end well.
            users.FindAll(_terminated.Add).ForEach(user => user.Signal(signal));
        }

        string sent = users.Count == 0 ? "" : $"; sending {(signal == Libc.SIGKILL ? "SIGKILL" : "SIGTERM")}";
        return new Leftover(text + sent, IsEnding: true);
    }

    private void Kill(MountEntry busy, MountTree tree)
    {
        // The cover must not spread to mounts that stay. While it is open, the kernel spends no time on freeing it between its
        // removal and the unmount.
        bool isCovered = Isolate(busy, tree) && cover.TryPlace(busy.Point);
        using var handle = new SafeFileHandle(isCovered ? Libc.open(busy.Point, Libc.O_PATH | Libc.O_CLOEXEC) : -1, isCovered);
        try
        {
            List<LocalProcess> users = tree.Users();
            users.ForEach(user => user.Signal(Libc.SIGKILL));
            for (int poll = 0; poll < MaxPolls && users.Exists(user => user.IsRunning); poll++)
            {
                Thread.Sleep(s_poll);
            }
        }
        finally
        {
            // Its copies go with it. Nothing slow may come between this and the unmount.
            Array.ForEach(Array.FindAll(cover.FindAll(), each => each.Point == busy.Point), MountCover.Remove);
        }

        _ = TryUnmount(busy, tree);
    }
}
