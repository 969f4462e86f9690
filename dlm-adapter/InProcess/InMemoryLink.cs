using System.Collections.Concurrent;
using Cluster.Consensus;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.InProcess;

/// <summary>
/// Connects members in one process. Those that joined with the same <see cref="LockSpaceSettings.Link"/> hand each other their
/// messages as objects, with no socket and no encoding; all other members are reached by TCP. Leases, fencing and recovery are
/// the same on both. One link can serve any number of lock spaces. Thread-safe.
/// </summary>
public sealed class InMemoryLink
{
    // By address, not by member: a member is known to the others before its own join has returned its number.
    private readonly ConcurrentDictionary<LinkAddress, Inbox> _inboxes = new();

    /// <exception cref="ArgumentException">The address is in use.</exception>
    internal Inbox Open(LinkAddress address)
    {
        Inbox opened = new(this, address);
        return _inboxes.TryAdd(address, opened) ? opened : throw new ArgumentException(
            $"cannot join with the endpoint {address.Endpoint}: another member of this node on the same link advertises it; "
            + $"give each member its own {nameof(LockSpaceSettings.Advertise)}");
    }

    internal Inbox? Find(LinkAddress address) => _inboxes.GetValueOrDefault(address);

    internal void Remove(Inbox closed) => _inboxes.TryRemove(KeyValuePair.Create(closed.Address, closed));

    /// <summary>Closes the inboxes of a node's members.</summary>
    internal void CutOff(NodeId node)
    {
        foreach (Inbox inbox in _inboxes.Values.Where(inbox => inbox.Address.Node == node))
        {
            inbox.Close();
        }
    }
}
