namespace Cluster.Api.Supervision;

/// <summary>The host's mounts that must go for one of them to go, and the processes that keep them busy.</summary>
internal sealed class MountTree
{
    private readonly MountEntry[] _table;
    private readonly ILookup<ulong, MountEntry> _children;
    private readonly HashSet<string> _devicesThatStay;

    /// <param name="table">All of the host's mounts, the oldest first.</param>
    /// <param name="main">The resource's.</param>
    /// <param name="isExclusive">Whether its disk must be released before another node may mount it.</param>
    public MountTree(MountEntry[] table, MountEntry main, bool isExclusive)
    {
        _table = table;
        _children = table.Where(mount => mount.Parent != mount.Id).ToLookup(mount => mount.Parent);

        // A disk that was mounted before belongs to the node or to an earlier resource, as do its bind mounts and subvolumes.
        MountEntry[] same = Array.FindAll(table, mount => mount.Device == main.Device);
        bool ownsDisk = isExclusive && main.IsOfDisk && same[0] == main;
        Stack<MountEntry> open = new(ownsDisk ? Enumerable.Reverse(same) : [main]);
        HashSet<ulong> seen = [];
        while (open.TryPop(out MountEntry? next))
        {
            if (seen.Add(next.Id))
            {
                Parts.Add(next);
                _children[next.Id].Reverse().ToList().ForEach(open.Push);
            }
        }

        Parts.Reverse();
        _devicesThatStay = [.. table.Where(mount => !seen.Contains(mount.Id)).Select(mount => mount.Device)];
    }

    /// <summary>Each comes before the mount that it is on, and the resource's own is the last.</summary>
    public List<MountEntry> Parts { get; } = [];

    /// <summary>Drops the parts before this one, which are unmounted. Their ids may pass to other mounts at once.</summary>
    public void DropBefore(MountEntry part) => Parts.RemoveRange(0, Parts.IndexOf(part));

    public bool HasChildren(MountEntry part) => _children.Contains(part.Id);

    /// <summary>Whether its file system stays mounted elsewhere, as the source of a bind mount does.</summary>
    public bool Shares(MountEntry part) => _devicesThatStay.Contains(part.Device);

    /// <summary>
    /// The processes that use the parts through these very mounts, or through their copies in other namespaces. fuser(1) would
    /// name all users of the file system.
    /// </summary>
    public List<LocalProcess> Users()
    {
        List<LocalProcess> processes = LocalProcess.All();
        HashSet<ulong> mounts = [.. Parts.Select(part => part.Id)];
        HashSet<string> devices = [.. Parts.Select(part => part.Device)];
        (MountEntry Mount, string Place)[] host = [.. PlacesIn(_table, devices)];
        ILookup<bool, string> isPart = host.ToLookup(each => mounts.Contains(each.Mount.Id), each => each.Place);

        // What is below a recursive bind mount has the same place as the source's own mount, whose users stay.
        IEnumerable<string> inner = host.Where(each => mounts.Contains(each.Mount.Parent)).Select(each => each.Place);
        HashSet<string> places = [.. isPart[true].Except(inner.Intersect(isPart[false]))];
        string? own = LocalProcess.LinkOf("/proc/self/ns/mnt");
        mounts.UnionWith(MountNamespace.All(processes, []).Where(space => space.Name != own)
            .SelectMany(space => PlacesIn(space.ReadMounts(), devices))
            .Concat(host)
            .Where(copy => places.Contains(copy.Place))
            .Select(copy => copy.Mount.Id));
        var sockets = new BoundSockets(mounts);
        return processes.FindAll(process => MountedDevice.HasFileOn(process, mounts, devices) || sockets.AreHeldBy(process));
    }

    /// <summary>What is mounted, and on which folder of which file system. That is the same in every namespace.</summary>
    private static IEnumerable<(MountEntry Mount, string Place)> PlacesIn(MountEntry[] table, HashSet<string> devices) =>
        from mount in table
        where devices.Contains(mount.Device)
        join parent in table on mount.Parent equals parent.Id
        select (mount, $"{mount.Device} {mount.Root} {parent.Device} {parent.Inside(mount.Point)}");
}
