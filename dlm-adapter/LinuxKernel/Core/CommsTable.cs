namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>
/// The other nodes' entries in configfs <c>comms</c>, which all lock spaces share. An entry is also the kernel's only sign of
/// a failure: a file system replays a removed node's journal only if the node's entry is gone or has been made again. So each
/// entry belongs to one incarnation, and goes when that has failed or has a successor.
/// </summary>
/// <param name="spaces">A live view of all lock spaces.</param>
/// <param name="effects">Takes the writes.</param>
internal sealed class CommsTable(IEnumerable<Space> spaces, List<Effect> effects)
{
    private readonly SortedDictionary<uint, Peer> _entries = [];

    public IEnumerable<Peer> Entries => _entries.Values;

    public void Restore(Peer entry) => _entries[entry.Node] = entry;

    /// <summary>
    /// The changes of different groups arrive in any order, so one group may name a member whose node has come back in another.
    /// Member ids are log indexes, and tell which is older.
    /// </summary>
    public bool IsOutdated(Peer peer) =>
        _entries.TryGetValue(peer.Node, out Peer? entry) && !Fits(entry, peer) && peer.Member < entry.Member;

    public void Ensure(Peer peer)
    {
        if (_entries.TryGetValue(peer.Node, out Peer? entry) && Fits(entry, peer))
        {
            return;
        }

        // The kernel names a caller by its address, which a new node may have inherited.
        bool HasItsAddress(Peer other) =>
            other.SharesAddressWith(peer) && !spaces.Any(space => space.Nodes.ContainsKey(other.Node));
        foreach (Peer old in _entries.Values.Where(other => other.Node == peer.Node || HasItsAddress(other)).ToArray())
        {
            Remove(old.Node);
        }

        _entries.Add(peer.Node, peer);
        effects.Add(new KernelEffect.AddComms(peer.Node, peer.Address));
    }

    /// <summary>Every group of a failed node reports it; a successor's entry stays.</summary>
    public void RemoveFailed(Peer failed)
    {
        if (_entries.TryGetValue(failed.Node, out Peer? entry) && entry.Incarnation <= failed.Incarnation)
        {
            Remove(failed.Node);
        }
    }

    /// <summary>Whether the entry with which the kernel knew this member may still be there.</summary>
    public bool HasEntryOf(Peer peer) => _entries.GetValueOrDefault(peer.Node)?.Incarnation == peer.Incarnation;

    /// <summary>A running node's connection is closed only when no lock space has the node: messages would be lost.</summary>
    public bool TryRemoveUnused(uint node)
    {
        if (spaces.Any(space => space.Nodes.ContainsKey(node)))
        {
            return false;
        }

        Remove(node);
        return true;
    }

    public void Clear()
    {
        foreach (uint node in _entries.Keys.ToArray())
        {
            Remove(node);
        }
    }

    private static bool Fits(Peer entry, Peer peer) => entry.Incarnation == peer.Incarnation && entry.Address == peer.Address;

    private void Remove(uint node)
    {
        // A lock space that runs on would fail its requests to the node. Its member there has departed, so its group will start
        // a generation without it.
        foreach (Space space in spaces.Where(space => space.Nodes.ContainsKey(node)))
        {
            space.Stop(effects);
        }

        foreach (Space space in spaces)
        {
            space.Withdrawn.Remove(node);
        }

        _entries.Remove(node);
        effects.Add(new KernelEffect.RemoveComms(node));
    }
}
