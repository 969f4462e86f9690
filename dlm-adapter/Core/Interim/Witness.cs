using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Gives this member's <see cref="Testimony"/> about the generation that it serves.</summary>
internal sealed class Witness(
    LockSpaceView view,
    LockTable table,
    ReliableChannel channel,
    ResourceDirectory directory,
    ResourceMaster master,
    TreeMover mover,
    Testimonies testimonies)
{
    private readonly SortedSet<MemberId> _departed = [];
    private ulong _serial;

    /// <summary>The other members of the generation that have not departed.</summary>
    public IEnumerable<MemberId> Remaining => view.Peers.Except(_departed);

    private bool CanTestify => view.IsRecovered && view.Policy == MasteringPolicy.Directory;

    public void BeginGeneration() => _departed.Clear();

    public void NoteDeparted(IReadOnlyList<MemberId> departed) => _departed.UnionWith(departed);

    /// <summary>
    /// Testifies while it goes on serving the stopped generation, in case it is killed. To keep the testimony true, it exchanges
    /// nothing more with departed members, and neither gives nor takes a tree in which they may have locks.
    /// </summary>
    public void TestifyEarly()
    {
        if (!CanTestify)
        {
            return;
        }

        MemberId[] departed = [.. _departed];
        Disconnect(departed);

        // An unused tree is given back to its directory member, unless that is disconnected.
        Testify(departed, served: [.. Remaining], root => _departed.Contains(directory.MemberFor(root)));
    }

    /// <summary>A testimony withholds the trees that were in transit, so it is renewed when one has arrived.</summary>
    public void Tick()
    {
        if (mover.HasMovedLate)
        {
            TestifyEarly();
        }
    }

    /// <summary>Testifies as its last act in the generation.</summary>
    public void TestifyLast(MemberId[] subjects)
    {
        if (CanTestify && subjects.Length > 0)
        {
            Testify(subjects, served: [], static _ => true);
        }
    }

    private void Disconnect(MemberId[] departed)
    {
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.ServeAfterTestifying))
        {
            return;
        }

        channel.Disconnect(departed);
        master.DropDeferredOf(departed);
        mover.EndMovesWith(departed);
    }

    private void Testify(MemberId[] subjects, MemberId[] served, Func<ResourceName, bool> staysHere)
    {
        testimonies.Add(new Testimony(view.Self, view.Generation, ++_serial)
        {
            Members = [.. view.Members.Select(each => (each.Id, directory.WeightOf(each.Id)!.Value, each.KeyFingerprint))],
            Subjects = subjects,
            Served = served,
            Mastered = [.. table.ResourceNames().Where(staysHere)],
            Referrals = [.. directory.Entries.Concat(mover.InTransit).Where(each => MustBeNamed(each.Member))],
            Locks = table.HeldBy(subjects),
        });

        bool MustBeNamed(MemberId member) => member != view.Self && !served.Contains(member);
    }
}
