using Cluster.Locks.Mastering;

namespace Cluster.Locks.Hosting;

/// <summary>Turns the core's completions and blocking notices into the states of the users' locks, and reports them.</summary>
internal sealed class LockReports(LockSpaceCore core, UserLocks users)
{
    public bool IsDelivering { get; private set; }

    /// <summary>
    /// Takes them out of the core's effects, completions first. Within a report it does nothing: the outer call goes on to what
    /// that report has caused.
    /// </summary>
    public void Deliver()
    {
        if (IsDelivering)
        {
            return;
        }

        LockSpaceEffects effects = core.Effects;
        IsDelivering = true; // an exception ends the member
        for (int completions = 0, notices = 0; !users.IsEnded;)
        {
            if (completions < effects.Completions.Count)
            {
                Complete(effects.Completions[completions++]);
            }
            else if (notices < effects.BlockingNotices.Count)
            {
                Notify(effects.BlockingNotices[notices++]);
            }
            else if (core.State == LockSpaceState.Ended || !users.Tries.TryAdvance())
            {
                break;
            }
        }

        effects.Completions.Clear();
        effects.Deadlocks.Clear();
        effects.BlockingNotices.Clear();
        IsDelivering = false;
    }

    private void Complete(LockCompletion completion)
    {
        if (users.Find(completion.Id) is not { } asked || users.Tries.TryHoldBack(asked, completion))
        {
            return;
        }

        users.Recall(asked);
        if (completion.Status == LockStatus.Lost)
        {
            ReportLoss(asked);
            return;
        }

        bool isGranted = completion.Status == LockStatus.Granted;
        users.Counters.Count(isGranted, isNew: asked.Held is null, asked.AskedAt);
        if (isGranted || asked.Held is not null)
        {
            ValueContents value = core.ValueOf(completion.Id, out bool isValid);
            LockGrant held = new(completion.Mode, completion.Token, completion.Demoted) { Value = value, IsValueValid = isValid };
            asked.Held = completion.IsRange ? held with { Range = core.RangeOf(completion.Id) } : held;
            asked.State = HostedLockState.Held;
        }
        else
        {
            users.Remove(asked);
        }

        Report(asked, completion);
    }

    private void Report(HostedLock asked, LockCompletion completion)
    {
        switch (completion.Status)
        {
            case LockStatus.Granted:
                asked.OnGranted(asked.Held!.Value);
                break;
            case LockStatus.Unsupported:
                string why = $"range locks are not supported by {core.DescribeLacking(Abilities.Ranges)}; finish the upgrade";
                asked.OnFailed(LockFailure.Refused, why, held: null);
                break;
            default:
                LockFailure failure = completion.Status switch
                {
                    LockStatus.Again => LockFailure.NotAvailable,
                    LockStatus.Deadlock => LockFailure.Deadlock,
                    _ => LockFailure.Canceled,
                };
                string text = failure == LockFailure.Deadlock ? DescribeDeadlock(completion) : "";
                asked.OnFailed(failure, text, asked.State == HostedLockState.Held ? asked.Held : null);
                break;
        }
    }

    private string DescribeDeadlock(LockCompletion completion) =>
        core.Effects.Deadlocks.Find(d => d.Id == completion.Id && d.Operation == completion.Operation) is { } broken
            ? DeadlockText.Describe(broken.Cycle, core.Members)
            : ""; // two conversions that waited for each other: found when the second came

    private void ReportLoss(HostedLock lost)
    {
        if (core.State == LockSpaceState.Ended)
        {
            return; // That completes every lock as lost too, and UserLocks.End reports it.
        }

        // The failure ends the member, which tells every user.
        Invariant.Check(!lost.IsLostOnlyWithSpace, "a held lock is in its master's table");
        lost.Held = new LockGrant(LockMode.NL, FencingToken.None, Demoted: true);
        lost.OnLost(core.Effects.Missing.Contains(users.IdOf(lost))
            ? $"the master of '{lost.Resource}' does not know this lock, so another may hold it; report this as a bug"
            : $"the replayed lock on '{lost.Resource}' was given away meanwhile");
        if (lost is HostedOrphan outdated)
        {
            users.Orphans.Purge(outdated);
        }
    }

    private void Notify(BlockingNotice notice)
    {
        if (users.Find(notice.Id) is { IsHeld: true } held)
        {
            users.Counters.Notices++;
            held.OnBlocking(notice.BlockedMode);
        }
    }
}
