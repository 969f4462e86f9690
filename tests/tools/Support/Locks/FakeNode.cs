using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Support;

/// <summary>A node of the <see cref="FakeCluster"/>: one machine with its clock and its lease.</summary>
public sealed class FakeNode
{
    private readonly Lock _gate = new();
    private List<Action>? _heldBack;
    private int _acknowledgementsToFail;
    private TaskCompletionSource _drainingChanges = NewChange();

    internal FakeNode(NodeId id, string name, Incarnation incarnation)
    {
        Id = id;
        Name = name;
        Incarnation = incarnation;
        Clock = new FakeClock();
        Lease = new FakeLease(Clock);
    }

    public NodeId Id { get; }

    public string Name { get; }

    public Incarnation Incarnation { get; }

    public FakeClock Clock { get; }

    public FakeLease Lease { get; }

    /// <summary>Its peer addresses, as <c>host:port</c>.</summary>
    public IReadOnlyList<string> Addresses { get; set; } = [];

    /// <summary>What kernel-held members that join from here on show as their boot.</summary>
    public string BootId { get; set; } = "boot-1";

    /// <summary>False: members that join from here on have no fingerprint, like those of release 0.6.0.</summary>
    public bool SendsKeys { get; set; } = true;

    /// <summary>Whether a group waits for holders of a member that has left; then a drain does not prevent a join.</summary>
    public Func<string, bool>? HasLeftHolders { get; set; }

    /// <summary>Its members see no group change until <see cref="ReleaseChanges"/>, as behind a slow daemon.</summary>
    public void HoldBackChanges()
    {
        lock (_gate)
        {
            _heldBack ??= [];
        }
    }

    /// <summary>Delivers what was held back, in order.</summary>
    public void ReleaseChanges()
    {
        lock (_gate)
        {
            _heldBack?.ForEach(deliver => deliver());
            _heldBack = null;
        }
    }

    internal void Deliver(Action deliver)
    {
        lock (_gate)
        {
            if (_heldBack is null)
            {
                deliver();
            }
            else
            {
                _heldBack.Add(deliver);
            }
        }
    }

    /// <summary>The next acknowledgements of this node's members fail, as without quorum.</summary>
    public void FailAcknowledgements(int count) => Interlocked.Exchange(ref _acknowledgementsToFail, count);

    internal bool AcknowledgementFails() => Interlocked.Decrement(ref _acknowledgementsToFail) >= 0;

    internal NodeLifeState State { get; set; } = NodeLifeState.Up;

    internal bool IsDraining { get; private set; }

    /// <summary>Ends at the next change of <see cref="IsDraining"/>.</summary>
    internal Task DrainingChanges => Volatile.Read(ref _drainingChanges).Task;

    /// <summary>An operator drains the node, or ends that.</summary>
    public void Drain(bool isDraining)
    {
        IsDraining = isDraining;
        Interlocked.Exchange(ref _drainingChanges, NewChange()).SetResult();
    }

    private static TaskCompletionSource NewChange() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
