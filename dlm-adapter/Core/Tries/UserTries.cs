using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// Keeps a free lock from being refused. A release is not acknowledged, and a cache keeps unused locks, so a master may refuse a
/// try for a lock that has no user. It names such obstacles, and the refusal is held back while their members are asked. It is
/// reported when one of them is in use, stays silent, or has come since the try began. Otherwise the try is repeated.
/// <para>
/// Each attempt is an ordinary new request or conversion, and between two the master has nothing of the try. So no answer can
/// break S8, a try delays no other request, and moves and recoveries need no special case.
/// </para>
/// </summary>
internal sealed class UserTries(LockSpaceCore core, UserLocks users)
{
    // Between attempts while answers or releases are on their way, and all that an obstacle gets whose user can't be asked.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(20);

    // Bounds a try that finds ever more obstacles than a refusal can name.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(2);

    private readonly Dictionary<LockId, TryTerms> _firstAttempts = [];
    private readonly Dictionary<LockId, OpenTry> _byLock = [];
    private readonly SortedDictionary<ulong, OpenTry> _open = [];
    private MonotonicTime _nextUnawaited = MonotonicTime.DistantPast;
    private ulong _lastNumber;

    /// <summary>The core has accepted a request or conversion.</summary>
    public void Begin(LockId id, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value)
    {
        if ((flags & LockFlags.NoQueue) != 0)
        {
            _firstAttempts[id] = new TryTerms(mode, flags & ~LockFlags.NoQueueBast, terms, value);
        }
    }

    /// <summary>False if the lock has no try in flight. Otherwise the core may have refused and forgotten it.</summary>
    public bool Forget(LockId id) => (_firstAttempts.Count > 0 && _firstAttempts.Remove(id))
        || (_byLock.Count > 0 && _byLock.Remove(id, out OpenTry? open) && _open.Remove(open.Number));

    /// <summary>Makes no further attempt.</summary>
    public void Cancel(LockId id)
    {
        if (!_firstAttempts.Remove(id) && _byLock.TryGetValue(id, out OpenTry? open))
        {
            GiveUp(open);
        }
    }

    /// <summary>True if the completion is a refusal that is not to be reported yet.</summary>
    public bool TryHoldBack(HostedLock asked, in LockCompletion completion)
    {
        // A recovery may have changed the held mode, which the user must learn at once.
        bool isPlain = completion is { Status: LockStatus.Again, Demoted: false }
            && completion.Mode == (asked.Held?.Mode ?? LockMode.NL);
        if (Mutants.IsOn(users.Mutations, UserLockMutations.FirstRefusalReported))
        {
            isPlain = false;
        }

        if (isPlain && TryCheck(asked, completion))
        {
            return true;
        }

        Forget(completion.Id);
        return false;
    }

    /// <summary>Handles one of the core's <see cref="TryEffects"/>; false if there is none.</summary>
    public bool TryAdvance()
    {
        TryEffects effects = core.Effects.Tries;
        if (effects.IsEmpty)
        {
            return false;
        }

        if (!effects.Arrived.TryDequeue(out (MemberId From, LockMessageBody Body) arrived))
        {
            effects.IsDue = false;
            RetryDue();
        }
        else if (arrived.Body is LockMessageBody.AskUse ask)
        {
            AskUser(new UseQuestion(arrived.From, ask.Try, new LockId(core.Self, ask.Number), ask.Wanted));
        }
        else if (arrived.Body is LockMessageBody.UseAnswered answer && _open.TryGetValue(answer.Try, out OpenTry? open))
        {
            OnAnswer(open, new LockId(arrived.From, answer.Number), answer.Use);
        }

        return true;
    }

    private bool TryCheck(HostedLock asked, in LockCompletion refusal)
    {
        core.Effects.Tries.Obstacles.Remove(refusal.Id, out IReadOnlyList<LockId>? obstacles);
        obstacles ??= [];
        bool isFirst = _firstAttempts.Remove(refusal.Id, out TryTerms terms);
        if (isFirst)
        {
            _lastNumber++;
            _byLock[refusal.Id] = _open[_lastNumber] = new OpenTry(_lastNumber, terms, users.Now);
        }

        if (!_byLock.TryGetValue(refusal.Id, out OpenTry? open) || IsFinal(open, obstacles) || !MayAsk(asked, obstacles))
        {
            return false;
        }

        // A master of an earlier release names none. Then one more attempt gives a release time to arrive.
        open.IsLast = obstacles.Count == 0;
        open.KnowsAll |= obstacles.Count < TryObstacles.MaxNamed;
        open.Refusal = refusal;
        open.RetryAt = users.Now + Pause;
        core.Uses.WakeAt(open.RetryAt);
        for (int at = 0; at < obstacles.Count; at++)
        {
            open.Deadlines.TryAdd(obstacles[at], MonotonicTime.DistantFuture);
            if (at == 0 || !isFirst) // Most refusals are right, and one holder of many suffices to confirm that.
            {
                Ask(open, obstacles[at]);
            }
        }

        return true;
    }

    private static bool IsFinal(OpenTry open, IReadOnlyList<LockId> obstacles) =>
        open.IsLast
        || open.AttemptedAt - open.Since >= MaxDuration
        || obstacles.Any(each => open.Deadlines.TryGetValue(each, out MonotonicTime at) ? open.AttemptedAt >= at : open.KnowsAll);

    // A user that waits for no answer may try in a tight loop, which must not flood other members with questions.
    private bool MayAsk(HostedLock asked, IReadOnlyList<LockId> obstacles)
    {
        if (asked.AwaitsAnswers || obstacles.All(each => each.Owner == core.Self))
        {
            return true;
        }

        bool isDue = users.Now >= _nextUnawaited;
        _nextUnawaited = isDue ? users.Now + Pause : _nextUnawaited;
        return isDue;
    }

    private void Ask(OpenTry open, LockId obstacle)
    {
        if (open.Unanswered.Add(obstacle))
        {
            bool isAsked = core.Uses.TryAsk(open.Number, obstacle, open.Terms.Weakest);
            Limit(open, obstacle, isAsked ? UseExchange.AnswerTimeout : Pause);
        }
    }

    private void Limit(OpenTry open, LockId obstacle, TimeSpan time) =>
        open.Deadlines[obstacle] = MonotonicTime.Min(open.Deadlines[obstacle], users.Now + time);

    private void AskUser(UseQuestion question)
    {
        LockUse? use = core.Uses.IsInWay(question) && users.Find(question.Lock) is { } held
            ? held.OnUseQuestion(question)
            : LockUse.InUse;
        if (use is not null && !users.IsEnded)
        {
            core.Uses.Answer(question, use.Value);
        }
    }

    private void OnAnswer(OpenTry open, LockId obstacle, LockUse use)
    {
        if (!open.Unanswered.Remove(obstacle))
        {
            return;
        }

        if (use == LockUse.InUse)
        {
            GiveUp(open);
        }
        else if (use == LockUse.Unknown)
        {
            Limit(open, obstacle, Pause);
            open.RetryAt = open.Deadlines[obstacle];
        }
        else if (open.Unused.Add(obstacle))
        {
            // The release travels on another link than this answer. If the attempt overtakes it, the next one is after a pause.
            open.Deadlines[obstacle] = users.Now + UseExchange.AnswerTimeout;
            if (open.Unanswered.Count == 0)
            {
                Retry(open);
            }
        }
    }

    private void RetryDue()
    {
        foreach (OpenTry open in _open.Values)
        {
            if (open.RetryAt <= users.Now)
            {
                Retry(open);
            }
            else
            {
                core.Uses.WakeAt(open.RetryAt);
            }
        }
    }

    private void Retry(OpenTry open)
    {
        if (open.Refusal is not { } refusal)
        {
            return;
        }

        HostedLock asked = users.Find(refusal.Id)!;
        if (!users.TryRepeat(asked, open.Terms))
        {
            GiveUp(open);
            return;
        }

        (open.Refusal, open.AttemptedAt) = (null, users.Now);
        _byLock.Remove(refusal.Id);
        _byLock[users.IdOf(asked)] = open;
    }

    private void GiveUp(OpenTry open)
    {
        open.IsLast = true;
        if (open.Refusal is { } refusal)
        {
            open.Refusal = null;
            core.Effects.Completions.Add(refusal);
        }
    }
}
