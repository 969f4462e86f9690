using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <content>Locks that users held through a former member; <see cref="InheritedLocks"/> has the argument.</content>
public sealed partial class LockSpaceCore
{
    private readonly InheritedLocks _inherited;

    /// <summary>True until this member begins to report what it holds, in its first recovery.</summary>
    public bool TakesReplays => _inherited.IsOpen && State != LockSpaceState.Ended;

    /// <summary>Whether all members understand replay; null while the generation is not recovered here.</summary>
    public bool? AllCanReplay => _view.IsServing ? AllHave(Abilities.Replay) : null;

    /// <summary>Whether this member has replayed locks to place, and another does not understand that.</summary>
    public bool LacksReplayInPeer => (_view.Abilities.OwnNeeds & Abilities.Replay) != 0;

    internal void Mutate(ReplayMutation mutation) => _inherited.Mutation = mutation;

    /// <summary>
    /// Turns a lock that was just requested into one that is held in the mode asked for; no grant is reported. If the claim
    /// turns out to be outdated, it completes as <see cref="LockStatus.Lost"/> and stays in NL until it is unlocked.
    /// </summary>
    /// <exception cref="InvalidOperationException"><see cref="TakesReplays"/> is false.</exception>
    public void Restore(LockId id, in RestoredLock held) => _inherited.Restore(id.Number, held);

    /// <summary>The conversion that was just asked for on a restored lock was in flight when the former member ended.</summary>
    public void RestoreConversion(LockId id, MemberId former) => _inherited.MarkSent(id.Number, former);

    /// <summary>The <see cref="LockCompletion.ValueSequence"/> of what <see cref="ValueOf"/> returns.</summary>
    public ulong ValueSequenceOf(LockId id) => _inherited.ValueSequenceOf(id.Number);
}
