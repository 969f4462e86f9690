using System.Net;
using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Threading;

namespace Cluster.Locks.InProcess.Testing;

/// <summary>A machine of an <see cref="InMemoryCluster"/>, with a lease of its own. Thread-safe.</summary>
public sealed class InMemoryNode
{
    private readonly InMemoryCluster _cluster;
    private int _joins;

    internal InMemoryNode(InMemoryCluster cluster, NodeId id, string name, Incarnation incarnation)
    {
        _cluster = cluster;
        Id = id;
        Name = name;
        Incarnation = incarnation;
        Lease = new InMemoryLease(cluster.Time);
    }

    /// <summary>The name that it was added with.</summary>
    public string Name { get; }

    internal NodeId Id { get; }

    internal Incarnation Incarnation { get; private set; }

    internal InMemoryLease Lease { get; private set; }

    internal bool IsDraining { get; private set; }

    /// <summary>Guarded by the cluster's gate, as is <see cref="Spaces"/>.</summary>
    internal NodeLifeState State { get; set; } = NodeLifeState.Up;

    internal List<LockSpace> Spaces { get; } = [];

    /// <summary>Joins a lock space with a new member on this node, as <see cref="LockManager"/> does on a real one.</summary>
    /// <param name="settings">Which space, and how. Its addresses and its link are ignored.</param>
    /// <param name="cancellation">Gives the join up.</param>
    /// <exception cref="ArgumentException">A setting is out of its bounds.</exception>
    /// <exception cref="MembershipException">The node has failed, or the name or the evidence does not fit.</exception>
    /// <exception cref="ObjectDisposedException">The cluster was disposed.</exception>
    public async Task<LockSpace> JoinAsync(LockSpaceSettings settings, CancellationToken cancellation = default)
    {
        ArgumentNullException.ThrowIfNull(settings);
        NodeNetworks networks = new() { SharesPool = true };
        MemberNetwork network = _cluster.UsesSockets
            ? MemberNetwork.Listen(new IPEndPoint(IPAddress.Loopback, 0), Id, settings.Logger, networks, defersAcks: true)
            : MemberNetwork.WithoutSockets(Id, settings.Logger);
        if (!_cluster.UsesSockets)
        {
            settings = settings with { Link = _cluster.Link, Advertise = $"memory/{Interlocked.Increment(ref _joins)}" };
        }

        LockSpace? space = null;
        try
        {
            InMemoryClient client = new(_cluster, this);
            space = await LockManager.JoinAsync(client, settings, network, Lease.ReadClock, cancellation, _cluster.Time)
                .On(Lanes.Callers);
            lock (_cluster.Gate)
            {
                _cluster.ThrowIfDisposed();
                Spaces.Add(space);
                return space;
            }
        }
        catch
        {
            await ((IAsyncDisposable?)space ?? network).DisposeAsync().On(Lanes.Callers);
            throw;
        }
    }

    /// <summary>
    /// Lets the lease run out, as when the node loses quorum for a moment. Its members keep their locks, but
    /// <see cref="HeldLock.IsValid"/> is false, and until <see cref="RenewLease"/> they get no grant and make none.
    /// </summary>
    public void LapseLease() => Lease.Lapse();

    /// <summary>Gives the node its lease back. What waited for that is granted shortly afterwards.</summary>
    /// <exception cref="InvalidOperationException">The node has failed.</exception>
    public void RenewLease()
    {
        lock (_cluster.Gate)
        {
            if (State != NodeLifeState.Up)
            {
                throw new InvalidOperationException($"cannot renew the lease of node {Name}: it has failed; restart it");
            }

            Lease.Renew();
        }
    }

    /// <summary>
    /// Cuts the node off and declares it down. Its lease lapses, but its holders are not notified: they may still be acting. What
    /// its members held or mastered waits for <see cref="Fence"/>, even if they release it or leave. A lock space that accepts
    /// an expired lease goes on at once. A repeat does nothing.
    /// </summary>
    public void Fail()
    {
        lock (_cluster.Gate)
        {
            if (State == NodeLifeState.Up)
            {
                Lease.Lapse();
                _cluster.Link.CutOff(Id);
                _cluster.Change(this, NodeLifeState.Down);
            }
        }
    }

    /// <summary>
    /// Proves the node stopped, after failing it if it is up. First <see cref="HeldLock.Lost"/> is signalled for all its locks;
    /// then the other members recover and grant them. This stands for every kind of evidence. A repeat does nothing.
    /// </summary>
    public void Fence()
    {
        Fail();
        LockSpace[] spaces;
        lock (_cluster.Gate)
        {
            spaces = [.. Spaces];
        }

        Array.ForEach(spaces, space => space.End($"node {Name} was fenced"));
        lock (_cluster.Gate)
        {
            _cluster.Change(this, NodeLifeState.Fenced);
        }
    }

    /// <summary>
    /// Fences the node unless that is done, and brings it back as a new incarnation, as a power cycle does. Its former lock
    /// spaces stay lost, so join again. A drain goes on.
    /// </summary>
    public void Restart()
    {
        Fence();
        lock (_cluster.Gate)
        {
            (Incarnation, Lease, State) = (_cluster.NextIncarnation(), new InMemoryLease(_cluster.Time), NodeLifeState.Up);
            _cluster.Publish();
        }
    }

    /// <summary>
    /// Drains the node: its lock spaces soon signal <see cref="ILockSpace.LeaveRequested"/>. They keep their locks.
    /// </summary>
    public void Drain() => SetDraining(true);

    /// <summary>Ends a drain. Shortly afterwards <see cref="ILockSpace.LeaveRequested"/> is a new token.</summary>
    public void CancelDrain() => SetDraining(false);

    private void SetDraining(bool isDraining)
    {
        lock (_cluster.Gate)
        {
            IsDraining = isDraining;
            _cluster.Publish();
        }
    }
}
