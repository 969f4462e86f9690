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
    private TestimonyDraft? _draft;
    private IEnumerator<int>? _walk;

    /// <summary>The other members of the generation that have not departed.</summary>
    public IEnumerable<MemberId> Remaining => view.Peers.Except(_departed);

    private bool CanTestify => view.IsRecovered && view.Policy == MasteringPolicy.Directory;

    public void BeginGeneration()
    {
        _departed.Clear();
        if (_draft is not null && !view.Unfenced.Any(_draft.Result.Concerns))
        {
            DropDraft();
        }
    }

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
        Testify(departed, served: [.. Remaining], root => departed.Contains(directory.MemberFor(root)));
    }

    /// <summary>A testimony withholds the trees that were in transit, so it is renewed when one has arrived.</summary>
    public void Tick()
    {
        if (mover.HasMovedLate)
        {
            TestifyEarly();
        }

        TryFinish();
    }

    /// <summary>Goes on with the testimony under way. True if none is left.</summary>
    public bool TryFinish()
    {
        if (view.Slice.TryFinish(ref _walk) && _draft is not null)
        {
            testimonies.Add(_draft.Result);
            DropDraft();
        }

        return _draft is null;
    }

    /// <summary>Ends the testimony under way in one step, because no tick follows.</summary>
    public void Finish()
    {
        while (_walk is not null)
        {
            _walk = _walk.MoveNext() ? _walk : null;
        }

        TryFinish();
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
        Testimony head = new(view.Self, view.Generation, ++_serial)
        {
            Members = [.. view.Members.Select(each => (each.Id, directory.WeightOf(each.Id)!.Value, each.KeyFingerprint))],
            Subjects = subjects,
            Served = served,
            Mastered = [],
            Referrals = [],
            Locks = [],
        };
        TestimonyDraft draft = new(head, table, directory.Share, staysHere);
        foreach ((ResourceName root, MemberId member) in mover.InTransit)
        {
            draft.Refer(root, member);
        }

        _draft = draft;
        _walk = draft.Walk(view.Slice).GetEnumerator();
        directory.BeforeChange = draft.Preserve;
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.DropBeforeTestifying))
        {
            directory.BeforeChange = null;
        }

        TryFinish();
    }

    private void DropDraft()
    {
        _draft = null;
        _walk = null;
        directory.BeforeChange = null;
    }
}
