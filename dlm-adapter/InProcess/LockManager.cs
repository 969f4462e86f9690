using System.Net;
using Cluster.Client;
using Cluster.Locks.Hosting;
using Cluster.Locks.Mastering;
using Cluster.Threading;

namespace Cluster.Locks.InProcess;

/// <summary>
/// The in-process manager. Members share the work: the first user of a resource masters it, and a lock whose master is this
/// process is a memory operation on the caller's thread, without network or another thread.
/// </summary>
public static class LockManager
{
    /// <summary>
    /// Joins a lock space; ends when the join is committed. Locks can be asked for at once; they are granted when the group has
    /// started and its members have recovered.
    /// </summary>
    /// <param name="membership">The connection to this node's daemon. It stays the caller's and must outlive the space.</param>
    /// <param name="settings">Which space, and how.</param>
    /// <param name="cancellation">Gives the join up.</param>
    /// <exception cref="MembershipException">The daemon refused the join, or a member can't reach this process.</exception>
    /// <exception cref="IOException">The listening address cannot be used.</exception>
    public static async Task<LockSpace> JoinAsync(
        IMembershipClient membership, LockSpaceSettings settings, CancellationToken cancellation = default)
    {
        MembershipSnapshot cluster = settings.ListensAtNodeAddress || membership.Current == MembershipSnapshot.None
            ? await NodeAddresses.WhenCurrentAsync(membership, cancellation).On(Lanes.Callers)
            : membership.Current;
        IPEndPoint listen = settings.ListensAtNodeAddress
            ? new(await NodeAddresses.ToListenAtAsync(cluster, settings.Logger, cancellation).On(Lanes.Callers), 0)
            : settings.ListenAddress;
        ListenScope scope = settings.ListensAtNodeAddress ? ListenScope.Node : ListenScope.Given;
        NodeNetworks networks = new(() => membership.Current, scope) { SharesPool = true };
        MemberNetwork network = MemberNetwork.Listen(listen, cluster.Self, settings.Logger, networks, defersAcks: true);
        try
        {
            return await JoinAsync(membership, settings, network, static () => BootTime.Now, cancellation).On(Lanes.Callers);
        }
        catch
        {
            await network.DisposeAsync().On(Lanes.Callers);
            throw;
        }
    }

    /// <summary>With a network and a clock of the caller's, who disposes the network if this fails.</summary>
    internal static async Task<LockSpace> JoinAsync(
        IMembershipClient membership,
        LockSpaceSettings settings,
        MemberNetwork network,
        Func<Consensus.MonotonicTime> clock,
        CancellationToken cancellation,
        TimeProvider? time = null)
    {
        LockSpaceHostOptions options = new()
        {
            Name = settings.Name,
            Policy = MasteringPolicy.Directory,
            RequiredEvidence = settings.RequiredEvidence,
            Advertise = settings.Advertise,
            Link = settings.Link,
            ValueBlockSize = settings.ValueBlockSize,
            DeadlockInterval = settings.DeadlockInterval,
            Weight = settings.Weight,
            MovesTrees = settings.MovesTrees,
            Logger = settings.Logger,
            Clock = clock,
            Time = time,
        };
        LockSpaceHost host = await LockSpaceHost.JoinAsync(membership, network, options, cancellation).On(Lanes.Callers);
        return new LockSpace(host, network, settings);
    }
}
