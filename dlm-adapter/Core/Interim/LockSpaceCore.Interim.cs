using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>Generations that start before a departed member is fenced; see <see cref="UnfencedLocks"/>.</content>
public sealed partial class LockSpaceCore
{
    private readonly Testimonies _testimonies;
    private readonly Witness _witness;
    private readonly Declarations _declarations;

    /// <summary>After <see cref="DeclareLocks"/>: no other member has the list yet.</summary>
    internal bool IsDeclaring => _declarations.IsUnderWay;

    /// <summary>It serves a generation from which no member has departed. That may be an interim one.</summary>
    internal bool ServesAllMembers => _view.IsServing && _witness.Remaining.Count() == _view.Peers.Length;

    /// <summary>Sends the others a list of its users' locks. From now on it answers neither users nor members.</summary>
    internal void DeclareLocks() => _declarations.Declare(_witness.Remaining);

    /// <summary>Reports the sender and the fault of each malformed declaration. The watcher must give no input.</summary>
    internal void WatchDroppedDeclarations(Action<MemberId, string> watch) => _declarations.Dropped = watch;

    /// <summary>A member of the generation, or an unfenced one whose locks it keeps.</summary>
    internal GroupMember? FindOwner(MemberId id) => _view.FindOwner(id);

    /// <summary>Follows each <see cref="Stop"/>: the members that have departed from the generation and await fencing.</summary>
    internal void NoteUnfenced(IReadOnlyList<MemberId> unfenced)
    {
        if (unfenced.Count > 0 && State == LockSpaceState.Stopped)
        {
            _witness.TestifyEarly();
        }
    }

    /// <summary>Testifies about all other members, in case one of them fails. The next input must be <see cref="End"/>.</summary>
    internal void TestifyBeforeEnd()
    {
        _witness.TestifyLast(_view.Peers);
        FinishTestimony();
    }

    /// <inheritdoc cref="Witness.Finish"/>
    internal void FinishTestimony() => _witness.Finish();

    /// <summary>
    /// What to store for the next member on this node; null if that has not changed, and empty if nothing is to be kept.
    /// Any thread may read it. Storing it late or never is safe, but more may be withheld then.
    /// </summary>
    internal Testimony[]? TakeChangedTestimonies() => _testimonies.TakeChanged();

    /// <summary><see cref="TakeChangedTestimonies"/> as bytes.</summary>
    internal byte[]? TakeTestimonies() => TakeChangedTestimonies() is { } all ? Wire.TestimonyCodec.Encode(all) : null;

    /// <summary>Takes what the former member on this node has stored, before the first start.</summary>
    /// <exception cref="Wire.LockMessageFormatException">The bytes are damaged; the core can go on without them.</exception>
    internal void LoadTestimonies(ReadOnlySpan<byte> stored)
    {
        Invariant.Check(Generation == Generation.Zero, "testimonies are inherited before the first start");
        _testimonies.Load(stored);
    }

    internal void Mutate(InterimMutation mutation) => _view.InterimMutation = mutation;
}
