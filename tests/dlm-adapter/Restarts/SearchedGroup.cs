using Cluster.Membership;
using Cluster.Simulation.Sessions;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>
/// A model of the group and the lock cores, as far as one node's members go. A start purges all that have departed, once none has
/// a holder. As in <c>InheritedLocks</c>, the recovery keeps a restored lock only if its member has seen the former one depart.
/// </summary>
internal sealed class SearchedGroup(RestartWorld world, SimulatedHolders daemon)
{
    private readonly List<MemberId> _seenDeparting = [];
    private ulong _lastId;

    /// <summary>None while the node has no running member.</summary>
    public MemberId Running { get; private set; }

    public bool TakesReplays { get; private set; }

    /// <summary>
    /// From which member the running one has the lock or the orphan; itself once it has recovered. Null: it has none.
    /// </summary>
    public MemberId? LockFrom { get; set; }

    /// <summary>The members that have ended without the daemon having noticed.</summary>
    public List<MemberId> Unnoticed { get; } = [];

    /// <summary>The members that have departed, and are not purged.</summary>
    public List<MemberId> Departed { get; } = [];

    public bool Keeps(MemberId member) => member == Running || Unnoticed.Contains(member) || Departed.Contains(member);

    public void Join() => (Running, TakesReplays) = (new MemberId(++_lastId), true);

    public void EndRunning()
    {
        if (Running != MemberId.None)
        {
            Unnoticed.Add(Running);
        }

        (Running, TakesReplays, LockFrom) = (MemberId.None, false, null);
        _seenDeparting.Clear();
    }

    public void ListSteps(List<RestartStep> steps)
    {
        if (Unnoticed.Count > 0)
        {
            steps.Add(new("clusterd notices the end of a member", Notice));
        }

        if ((Departed.Count > 0 || (TakesReplays && Unnoticed.Count == 0)) && Departed.TrueForAll(MayBeClean))
        {
            steps.Add(new("a generation starts", Start));
        }
    }

    // Asking the table would change it, so it is asked only where that may succeed.
    private bool MayBeClean(MemberId member) =>
        Array.TrueForAll(daemon.Table.Of(member), holder => daemon.HasEnded(holder.Key.Process) && !holder.Key.IsGuard);

    private void Notice()
    {
        MemberId ended = Unnoticed[0];
        Unnoticed.RemoveAt(0);
        Departed.Add(ended);
        daemon.MemberEnded(ended);
        daemon.Living(ended);
    }

    private void Start()
    {
        RestartAudit.Require(Departed.TrueForAll(member => daemon.Living(member).Length == 0), "L6: an ended holder is awaited");
        _seenDeparting.AddRange(TakesReplays ? Departed : []);
        Departed.Clear();
        if (Unnoticed.Count > 0)
        {
            return; // The recovery waits for a member that is dead.
        }

        bool isKept = LockFrom is { } former && (former == Running || _seenDeparting.Contains(former));
        RestartAudit.Require(isKept || !world.IsLockInUse, "S3: a recovery gives away the lock that is in use");
        bool isRefused = !isKept && LockFrom is not null;
        (TakesReplays, LockFrom) = (false, isKept ? Running : null);
        _seenDeparting.Clear();
        if (isRefused && world.Left.HasOrphan)
        {
            world.Server!.Core.OrphansChanged(); // A refused orphan is purged.
        }
    }
}
