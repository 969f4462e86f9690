using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>The newest report of each member about each path: by target, device and reporter.</summary>
internal sealed class FencePaths
{
    // An array is replaced and never changed, so a reader sees by its identity whether a target has news.
    private readonly NodeMap<PathRecord[]> _targets = new();

    // The targets on which each incarnation has ever reported.
    private readonly SortedDictionary<(NodeId Node, ulong Incarnation), SortedSet<NodeId>> _reporters = [];

    /// <summary>Grows with every change.</summary>
    public ulong Version { get; private set; }

    /// <summary>All of them, ordered by target, device and reporter.</summary>
    public IEnumerable<PathRecord> All => _targets.Values.SelectMany(paths => paths);

    /// <summary>Those about one target, ordered by device and reporter. Shared: do not change it.</summary>
    public PathRecord[] About(NodeId target) => _targets.TryGetValue(target, out PathRecord[]? paths) ? paths : [];

    public PathRecord? Find(string device, NodeId target, NodeId reporter)
    {
        PathRecord[] paths = About(target);
        int at = paths.AsSpan().BinarySearch(new Key(device, reporter));
        return at < 0 ? null : paths[at];
    }

    /// <summary>Whether anybody has reported about a path over the device to the target.</summary>
    public bool Knows(string device, NodeId target) => Array.Exists(About(target), path => path.Device == device);

    /// <summary>A report without a verdict withdraws the former one.</summary>
    public void Put(PathRecord path)
    {
        if (path.State.Verdict == PathVerdict.PathUnknown)
        {
            Drop(path.Target, other => other.Device == path.Device && other.Reporter == path.Reporter);
            return;
        }

        ReadOnlySpan<PathRecord> paths = About(path.Target);
        int at = paths.BinarySearch(new Key(path.Device, path.Reporter));
        _targets[path.Target] = at < 0 ? [.. paths[..~at], path, .. paths[~at..]] : [.. paths[..at], path, .. paths[(at + 1)..]];
        if (!_reporters.TryGetValue((path.Reporter, path.Life.Value), out SortedSet<NodeId>? targets))
        {
            _reporters[(path.Reporter, path.Life.Value)] = targets = [];
        }

        targets.Add(path.Target);
        Version++;
    }

    /// <summary>Forgets what a condition names, and returns it.</summary>
    public List<PathRecord> Drop(Predicate<PathRecord> condition) =>
        [.. _targets.Keys.ToArray().SelectMany(target => Drop(target, condition))];

    /// <summary>Forgets the reports of incarnations that have ended, and returns them.</summary>
    public List<PathRecord> DropOfEnded(NodeTable nodes)
    {
        List<PathRecord> dropped = [];
        foreach ((NodeId node, ulong incarnation) in
            _reporters.Keys.Where(each => !nodes.IsStillUp(each.Node, new Incarnation(each.Incarnation))).ToArray())
        {
            foreach (NodeId target in _reporters[(node, incarnation)])
            {
                dropped.AddRange(Drop(target, path => path.Reporter == node && path.Life.Value == incarnation));
            }

            _reporters.Remove((node, incarnation));
        }

        return dropped;
    }

    public void Clear()
    {
        _targets.Clear();
        _reporters.Clear();
        Version++;
    }

    private PathRecord[] Drop(NodeId target, Predicate<PathRecord> condition)
    {
        PathRecord[] paths = About(target);
        PathRecord[] dropped = [.. paths.Where(condition.Invoke)];
        if (dropped.Length == paths.Length)
        {
            _targets.Remove(target);
        }
        else if (dropped.Length > 0)
        {
            _targets[target] = Array.FindAll(paths, path => !condition(path));
        }

        Version += (ulong)dropped.Length;
        return dropped;
    }

    private readonly record struct Key(string Device, NodeId Reporter) : IComparable<PathRecord>
    {
        public int CompareTo(PathRecord? other) =>
            string.CompareOrdinal(Device, other!.Device) is not 0 and var order ? order : Reporter.CompareTo(other.Reporter);
    }
}
