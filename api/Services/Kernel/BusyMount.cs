using Cluster.Linux;
using Microsoft.Win32.SafeHandles;

namespace Cluster.Api.Cli.Supervision;

/// <summary>
/// The host's mounts that the agent Filesystem has failed to unmount. The agent sleeps after it has killed their users, which
/// lets new ones in. This covers a mount with an empty one while its users end. It never detaches the mount itself: nothing would
/// tell when a network file system is released, and the agent would call one stopped that stays busy.
/// </summary>
internal sealed class BusyMount(string directory, bool isBind, MountCover cover, ResourcePrograms programs) : IFootprint
{
    private const int MaxPolls = 20;

    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(50);

    public string Identity => directory;

    /// <summary>Null if nothing is mounted, or if the agent may not end the users either.</summary>
    public static BusyMount? Of(IReadOnlyDictionary<string, string> parameters, MountCover cover, ResourcePrograms programs) =>
        MountFootprint.MayForce(parameters)
        && MountFootprint.DirectoryOf(parameters) is { Length: > 1 } folder
        && MountEntry.ReadOwn().Any(mount => mount.Point == folder)
            ? new BusyMount(folder, MountFootprint.IsBind(parameters), cover, programs)
            : null;

    public Leftover? Find(int signal)
    {
        MountEntry[] table = MountEntry.ReadOwn();
        if (Array.FindLast(table, mount => mount.Point == directory) is not { } main)
        {
            return null;
        }

        // The agent's choice and order: what is below the folder, the disk's bind mounts, and the folder.
        bool ownsDisk = !isBind && main.Root == "/" && DiskOf(main) is not null;
        MountEntry[] own = Array.FindAll(table, mount => mount.IsWithin(directory) || (ownsDisk && mount.Device == main.Device));
        MountEntry next = own.OrderBy(mount => mount.Point != directory)
            .ThenBy(mount => mount.IsWithin(directory))
            .ThenBy(mount => mount.Point.Length)
            .Last();
        if (signal == 0)
        {
            return new Leftover($"{next.Point} is still mounted");
        }

        // A file system that stays mounted elsewhere, such as the source of a bind mount, keeps the users that it has there.
        bool isWhole = table.Except(own).All(mount => mount.Device != next.Device);
        return TryUnmount(next) ? new Leftover($"unmounted {next.Point}", IsEnding: true) : Vacate(next, isWhole, signal);
    }

    private static bool TryUnmount(MountEntry mount) => Libc.umount2(mount.Point, Libc.UMOUNT_NOFOLLOW) == 0;

    private static List<LocalProcess> UsersOf(MountEntry mount, MountedDevice? disk) => LocalProcess.All()
        .FindAll(process => disk?.IsUsedBy(process, [mount.Id]) ?? MountedDevice.HasFileOn(process, mount.Id));

    private MountedDevice? DiskOf(MountEntry mount) =>
        MountedDevice.Named(mount.Source, programs) is { } disk && disk.Backs(mount) ? disk : null;

    private Leftover Vacate(MountEntry mount, bool isWhole, int signal)
    {
        MountedDevice? disk = isWhole ? DiskOf(mount) : null;
        if (UsersOf(mount, disk).Find(user => user.IsVital) is { } vital)
        {
            return new Leftover($"{mount.Point} is used by {vital}, which must end first");
        }

        // The cover must not spread to mounts that stay.
        if ((!isWhole && Libc.mount(null, mount.Point, null, Libc.MS_PRIVATE, null) != 0) || !cover.TryPlace(mount.Point))
        {
            return new Leftover($"{mount.Point} is busy, and can't be closed to new users");
        }

        // While this is open, the kernel spends no time on freeing the cover between its removal and the unmount.
        using var handle = new SafeFileHandle(Libc.open(mount.Point, Libc.O_PATH | Libc.O_CLOEXEC), ownsHandle: true);
        List<LocalProcess> users;
        try
        {
            users = UsersOf(mount, disk);
            users.ForEach(user => user.Signal(signal));
            for (int poll = 0; poll < MaxPolls && users.Exists(user => user.IsRunning); poll++)
            {
                Thread.Sleep(s_poll);
            }
        }
        finally
        {
            // Its copies go with it. Nothing slow may come between this and the unmount.
            Array.ForEach(Array.FindAll(cover.FindAll(), each => each.Point == mount.Point), MountCover.Remove);
        }

        bool isUnmounted = TryUnmount(mount);
        string name = signal == Libc.SIGKILL ? "SIGKILL" : "SIGTERM";
        return users.Count > 0
            ? new Leftover($"{mount.Point} was still used by {LocalProcess.Describe(users)}; sent {name}", IsEnding: true)
            : new Leftover($"{mount.Point} was busy, but no process was found to use it", IsEnding: isUnmounted);
    }
}
