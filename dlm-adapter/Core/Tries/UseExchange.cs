using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>What <see cref="Hosting.UserTries"/> needs of the core: messages, a timer, and the state of own locks.</summary>
internal sealed class UseExchange(LockSpaceView view, ReliableChannel channel, LocalLocks locks)
{
    /// <summary>How long a try waits for a lock's member or user. After that the lock counts as in use.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromMilliseconds(500);

    private MonotonicTime _wakeAt = MonotonicTime.DistantFuture;

    /// <summary>False if the lock's member is of an earlier release, has departed, or has been silent for the timeout.</summary>
    public bool TryAsk(ulong asking, LockId obstacle, LockMode wanted)
    {
        if (!view.Abilities.Has(obstacle.Owner, Abilities.UseQuestions)
            || (obstacle.Owner != view.Self && !channel.IsLinked(obstacle.Owner))
            || view.Now - channel.SilentSince(obstacle.Owner) >= AnswerTimeout)
        {
            return false;
        }

        Send(obstacle.Owner, new LockMessageBody.AskUse(asking, obstacle.Number, wanted));
        return true;
    }

    /// <summary>Answers for the lock's user, unless the lock is out of the way by now.</summary>
    public void Answer(UseQuestion question, LockUse ofUser) => Send(
        question.Asker,
        new LockMessageBody.UseAnswered(question.Try, question.Lock.Number, IsInWay(question) ? ofUser : LockUse.Unused));

    /// <summary>Whether the lock will exclude the mode when its master has all that this member has sent.</summary>
    public bool IsInWay(UseQuestion question)
    {
        if (!locks.TryGetValue(question.Lock.Number, out LocalLock? local) || local.State == LocalLockState.Releasing)
        {
            return false;
        }

        bool isAsking = local is { State: LocalLockState.Asking, CancelWanted: false };
        bool keepsMode = local.IsHeld && !(isAsking && LockCompatibility.Covers(local.Mode, local.Requested));
        return (keepsMode && !LockCompatibility.AreCompatible(local.Mode, question.Wanted))
            || (isAsking && !LockCompatibility.AreCompatible(local.Requested, question.Wanted));
    }

    /// <summary>Has a tick set <see cref="TryEffects.IsDue"/>, once, at this time or an earlier one that was given.</summary>
    public void WakeAt(MonotonicTime at)
    {
        _wakeAt = MonotonicTime.Min(_wakeAt, at);
        view.Arm(_wakeAt);
    }

    public void Tick()
    {
        if (view.Now >= _wakeAt)
        {
            _wakeAt = MonotonicTime.DistantFuture;
            view.Effects.Tries.IsDue = true;
        }
        else if (_wakeAt != MonotonicTime.DistantFuture)
        {
            view.Arm(_wakeAt);
        }
    }

    private void Send(MemberId to, LockMessageBody body)
    {
        if (to == view.Self)
        {
            view.Effects.Tries.Arrived.Enqueue((to, body));
        }
        else
        {
            channel.Send(to, body);
        }
    }
}
