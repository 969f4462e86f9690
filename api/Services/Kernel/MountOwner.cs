using Cluster.Linux;

namespace Cluster.Api.Supervision;

/// <summary>
/// Tells a resource's mount from another file system on its folder, which the agent Filesystem can't. A mount is the resource's
/// if it fits the definition, or did so once: a device's name can vanish or pass to a clone while the disk stays mounted. In
/// doubt it is the resource's, because calling it stopped could let two nodes mount one disk.
/// </summary>
/// <param name="order">An action on the resource.</param>
/// <param name="record">A file that outlasts the supervisor, and names the mount that was last the resource's.</param>
/// <param name="programs">Finds devices.</param>
internal sealed class MountOwner(ResourceOrder order, string record, ResourcePrograms programs)
{
    private const string None = "none";

    private static readonly TimeSpan s_lookupTimeout = TimeSpan.FromSeconds(4);

    private readonly IReadOnlyDictionary<string, string> _parameters = order.Resource.Parameters!;

    /// <summary>As mount tables name it.</summary>
    public string Directory => field ??= MountFootprint.DirectoryOf(_parameters);

    /// <summary>The lowest mount on the folder that is the resource's.</summary>
    public MountEntry? Find(MountEntry[] table)
    {
        MountEntry[] stack = Array.FindAll(table, mount => mount.Point == Directory);
        string? known = BestEffort.ReadText(record);
        string mark = stack.Length == 0 ? "" : MountedDevice.MarkOf(Directory) ?? "";

        // A start, or a supervisor of 0.9.0, which left no record, may have mounted whatever the holder has there.
        bool takesAny = (known is null ? !order.IsAdded : known.Length == 0) && !order.IsStandby && !order.IsForeign;
        MountEntry? own = Array.Find(stack, mount => IsRecorded(mount) || Fits(mount, table))
            ?? (takesAny ? stack.FirstOrDefault() : null);
        string text = own is null ? None : $"{KeyOf(own)}\0{own.Root}\0{mark}";
        if (text != known)
        {
            Write(text);
        }

        return own;

        // The source of a bind mount may be renamed or deleted. Its inode stays, but only the top mount shows that.
        bool IsRecorded(MountEntry mount) => known?.Split('\0') is [var key, var root, var formerMark] && key == KeyOf(mount)
            && (root == mount.Root || formerMark == mark || mount != stack[^1]);
    }

    /// <summary>Before a start on the empty folder: what is mounted there next is the resource's.</summary>
    public void Forget() => Write("");

    // The kernel reuses the ids of mounts and the numbers of devices.
    private static string KeyOf(MountEntry mount) => $"{mount.Id} {mount.Device} {mount.Type} {mount.Source}";

    /// <summary>The folder in <c>server:/export</c> or <c>//server/share</c>.</summary>
    private static string? ExportOf(string source) =>
        source.LastIndexOf(":/", StringComparison.Ordinal) is >= 0 and var colon ? source[(colon + 1)..].Trim('/')
        : source.Split('/', 4) is ["", "", _, var share] ? share.Trim('/')
        : null;

    private void Write(string text)
    {
        if (!BestEffort.Change(() => File.WriteAllText(record, text)))
        {
            File.Delete(record);
        }
    }

    private bool Fits(MountEntry mount, MountEntry[] table)
    {
        string name = _parameters.GetValueOrDefault("device", "");
        if (MountFootprint.IsBind(_parameters))
        {
            return IsBoundFrom(name, mount, table);
        }

        if (name.Length == 0 || name.TrimEnd('/') == mount.Source.TrimEnd('/'))
        {
            return true;
        }

        // What only resembles the resource is no copy of it on a node that may not run it.
        if (MountedDevice.Named(name, programs) is { } device)
        {
            return device.Backs(mount) || (!order.IsForeign && mount.IsOfDisk
                && UuidOf(device.Path) is { Length: > 0 } uuid && uuid == UuidOf(mount.Source));
        }

        // A server has several names, and a helper of mount(8) may give a mount any source.
        return !order.IsForeign && !mount.IsOfDisk && (ExportOf(name), ExportOf(mount.Source)) switch
        {
            ({ } wanted, { } found) when !mount.Type.StartsWith("fuse", StringComparison.Ordinal) =>
                wanted.Length == 0 || found.Length == 0 || $"/{wanted}".EndsWith($"/{found}", StringComparison.OrdinalIgnoreCase),
            _ => mount.Type != "tmpfs" && IsOfType(mount),
        };
    }

    private bool IsOfType(MountEntry mount) => _parameters.GetValueOrDefault("fstype") is { Length: > 0 } type
        && (mount.Type.Contains(type, StringComparison.Ordinal) || type.Contains(mount.Type, StringComparison.Ordinal));

    private bool IsBoundFrom(string source, MountEntry mount, MountEntry[] table)
    {
        ulong? id = MountEntry.IdAt(source);
        MountEntry? holder = Array.Find(table, each => each.Id == id);
        if (holder?.Device == mount.Device)
        {
            return holder.Inside(MountFootprint.Resolved(source)) == mount.Root.TrimEnd('/');
        }

        // The source's own file system may have been unmounted since.
        return KernelCheck.DiskOf($"{source}/", order.Earlier) is { } disk
            ? new MountOwner(order with { Resource = disk, Earlier = [] }, record, programs).Fits(mount, table)
            : holder is null && !order.IsForeign && source.TrimEnd('/').EndsWith(mount.Root, StringComparison.Ordinal);
    }

    /// <summary>Equal for two paths to one disk, and for the disks of one Btrfs.</summary>
    private string? UuidOf(string device) => programs
        .OutputOfAsync(programs.Find("blkid"), ["--probe", "--output=value", "--match-tag=UUID", "--", device], s_lookupTimeout)
        .GetAwaiter().GetResult()?.Trim();
}
