using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.InProcess.Testing;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Support;

/// <summary>An <see cref="InMemoryNode"/>, and what a test has its daemon do.</summary>
internal sealed class ScriptedNode(InMemoryNode inner)
{
    private volatile TaskCompletionSource? _release;
    private TaskCompletionSource _snapshotChanges = NewSignal();
    private int _acknowledgementsToFail;

    public InMemoryNode Inner => inner;

    public NodeId Id => inner.Id;

    public string Name => inner.Name;

    public Incarnation Incarnation => inner.Incarnation;

    public MonotonicTime Now => inner.Lease.ReadClock();

    public ScriptedLease Lease { get; } = new(inner.Lease);

    /// <summary>Its peer addresses, as <c>host:port</c>.</summary>
    public IReadOnlyList<string> Addresses { get; set; } = [];

    /// <summary>False: members that join from here on have no fingerprint, like those of release 0.6.0.</summary>
    public bool SendsKeys { get; set; } = true;

    /// <summary>Whether a group waits for holders of a member that has left; then a drain does not prevent a join.</summary>
    public Func<string, bool>? HasLeftHolders { get; set; }

    public bool IsDraining { get; private set; }

    public MembershipSnapshot? Shown { get; private set; }

    public bool IsSuspect { get; private set; }

    /// <summary>Completes at the next change of <see cref="IsDraining"/>, or of a suspicion.</summary>
    public Task SnapshotChanges => Volatile.Read(ref _snapshotChanges).Task;

    public Task ChangesReleased => _release?.Task ?? Task.CompletedTask;

    public IReadOnlyDictionary<string, string> Labels { get; private set; } = new Dictionary<string, string>();

    public NodeSnapshot Snapshot => new(Id, Name, Incarnation, inner.State)
    {
        IsDraining = IsDraining,
        IsSuspect = IsSuspect,
        Addresses = Addresses,
        Labels = Labels,
    };

    /// <summary>Its members read no group change until <see cref="ReleaseChanges"/>, as behind a slow daemon.</summary>
    public void HoldBackChanges() => _release = NewSignal();

    public void ReleaseChanges() => _release!.SetResult();

    /// <summary>The next acknowledgements of this node's members fail, as without quorum.</summary>
    public void FailAcknowledgements(int count) => Interlocked.Exchange(ref _acknowledgementsToFail, count);

    public bool AcknowledgementFails() => Interlocked.Decrement(ref _acknowledgementsToFail) >= 0;

    /// <summary>An operator drains the node, or ends that.</summary>
    public void Drain(bool isDraining)
    {
        IsDraining = isDraining;
        Interlocked.Exchange(ref _snapshotChanges, NewSignal()).SetResult();
    }

    /// <summary>Its clients see this instead of the cluster's state, as while a daemon replays its log.</summary>
    public void Show(MembershipSnapshot snapshot)
    {
        Shown = snapshot;
        Interlocked.Exchange(ref _snapshotChanges, NewSignal()).SetResult();
    }

    public void Cordon(bool isCordoned = true)
    {
        Labels = isCordoned ? new Dictionary<string, string> { [NodeLabels.Cordoned] = "true" } : [];
        Interlocked.Exchange(ref _snapshotChanges, NewSignal()).SetResult();
    }

    /// <summary>This node learns that another is suspect, or has returned.</summary>
    public void Suspect(ScriptedNode other, bool isSuspect)
    {
        other.IsSuspect = isSuspect;
        Interlocked.Exchange(ref _snapshotChanges, NewSignal()).SetResult();
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
