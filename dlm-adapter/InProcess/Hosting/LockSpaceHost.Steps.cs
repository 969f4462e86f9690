using Cluster.Consensus;
using Cluster.Locks.Contract;
using Cluster.Locks.Mastering;
using Cluster.Membership;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.Hosting;

/// <content>Inputs to the core, and what it wants done.</content>
internal sealed partial class LockSpaceHost
{
    // With more requests than this under way others soon follow, and share a write with what is sent now.
    private const int FewWaiting = 4;

    private bool _broken;

    // What is sent meanwhile goes when no more messages have arrived.
    private bool _receiving;

    /// <summary>
    /// Makes one input to the core and carries out what it wants. Called under the gate; calls made by the reports that this
    /// gives out only make their input, the outer call carries out. A failure ends the space: the core's state cannot be trusted
    /// any more.
    /// </summary>
    private void Step<TState>(TState state, Action<TState, MonotonicTime> input)
    {
        if (_broken)
        {
            return;
        }

        _steps++;
        try
        {
            _unrecorded.Record(_locks);
            MonotonicTime now = _options.Clock();
            _steppedAt = now;
            if (!RefreshLease(now))
            {
                End("the node's incarnation has ended: its lease was withdrawn");
                return;
            }

            _counters.Waits.Begin(now);
            input(state, now);
            CarryOut();
            CarryOutInquiries();
            if (_core.State == Mastering.LockSpaceState.Ended && !_ended)
            {
                IsMisconfigured = true;
                End(_core.EndReason);
            }
        }
        catch (Exception e)
        {
            _broken = true;
            LogCoreFailed(e, Name, Id.Value);
            End($"internal error in the lock manager: {e.Message}");
        }
        finally
        {
            _steps--;
        }
    }

    /// <summary>
    /// Hands a renewed lease to the core. False when the lease that the core has was withdrawn: it has not run out, and yet it is
    /// not held.
    /// </summary>
    private bool RefreshLease(MonotonicTime now)
    {
        MonotonicTime deadline = _lease.Deadline;
        if (_lease.IsHeld)
        {
            if (deadline > _leaseGiven)
            {
                _leaseGiven = deadline;
                _core.SetLease(deadline, now);
            }

            return true;
        }

        // Not held because time has passed: then the clock is beyond every deadline that was ever given. Otherwise it was
        // withdrawn.
        return _leaseGiven <= _options.Clock();
    }

    private void CarryOut()
    {
        if (_carryingOut || _core.Effects.IsEmpty)
        {
            return;
        }

        LockSpaceEffects effects = _core.Effects;
        _carryingOut = true;
        try
        {
            int completions = 0, notices = 0, messages = 0;
            while (!_ended)
            {
                if (completions < effects.Completions.Count)
                {
                    Complete(effects.Completions[completions++]);
                }
                else if (notices < effects.BlockingNotices.Count)
                {
                    Tell(effects.BlockingNotices[notices++]);
                }
                else if (messages < effects.Messages.Count)
                {
                    OutgoingMessage message = effects.Messages[messages++];
                    _port.Queue(message);
                }
                else
                {
                    break;
                }
            }

            foreach (Generation generation in effects.Recovered)
            {
                _counters.Recoveries++;
                _recovered.Writer.TryWrite(generation);
                NotifyRecovered();
            }

            effects.Clear();
            if (!_receiving)
            {
                _port.Flush(now: _counters.Waiting <= FewWaiting);
            }
        }
        finally
        {
            _carryingOut = false;
        }
    }

    private void Complete(LockCompletion completion)
    {
        if (completion.Status == LockStatus.Lost || !_locks.TryGetValue(completion.Id, out HostedLock? asked))
        {
            NotifyIfRefused(completion);
            return; // the stay is over, with all locks: Step tells their users
        }

        bool isGranted = completion.Status == LockStatus.Granted;
        bool exists = isGranted || asked.Held is not null;
        _counters.Count(isGranted, isNew: asked.Held is null, asked.AskedAt);
        if (!exists)
        {
            asked.State = HostedLockState.Gone;
            _locks.Remove(completion.Id);
            Detach(asked);
        }
        else
        {
            ValueContents value = _core.ValueOf(completion.Id, out bool isValid);
            asked.Held = new LockGrant(completion.Mode, completion.Token, completion.Demoted) { Value = value, IsValueValid = isValid };
            if (completion.IsRange)
            {
                asked.Held = asked.Held.Value with { Range = _core.RangeOf(completion.Id) };
            }

            asked.State = HostedLockState.Held;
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
                string why = $"range locks are not supported by {_core.DescribeLacking(Abilities.Ranges)}; finish the upgrade";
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
        _core.Effects.Deadlocks.Find(d => d.Id == completion.Id && d.Operation == completion.Operation) is { } broken
            ? DeadlockText.Describe(broken.Cycle, _core.Members)
            : ""; // two conversions that waited for each other: found when the second came

    private void Tell(BlockingNotice notice)
    {
        if (_locks.TryGetValue(notice.Id, out HostedLock? held) && held.State is HostedLockState.Held or HostedLockState.Converting)
        {
            _counters.Notices++;
            held.OnBlocking(notice.BlockedMode);
        }
    }

    private void RequestOfCore(
        HostedLock asked, ResourceName resource, LockMode mode, LockFlags flags, in WaitTerms terms, HostedLock? parent, MonotonicTime now)
    {
        if ((flags & OfOrphans) != 0 && (parent is not null || !_options.KeepsOrphans))
        {
            string why = parent is null
                ? "a lock of this process can't outlive it: only clients of lockd have persistent locks"
                : "a sub-lock ends with its parent";
            Refuse(asked, LockFailure.Invalid, $"the flags {flags & OfOrphans} are not valid here: {why}");
            return;
        }

        if ((flags & LockFlags.Orphan) != 0)
        {
            Adopt(asked, resource, mode, flags, now);
            return;
        }

        try
        {
            asked.Id = _core.Request(resource, mode, flags & ~LockFlags.Persistent, now, terms, ParentOf(parent, resource));
        }
        catch (ArgumentException e)
        {
            Refuse(asked, LockFailure.Invalid, e.Message);
            return;
        }

        asked.Resource = resource;
        asked.IsPersistent = (flags & LockFlags.Persistent) != 0;
        asked.State = HostedLockState.Requesting;
        asked.AskedAt = _counters.Waits.Now;
        Attach(asked, parent);
        _counters.Waiting++;
        _locks.Add(asked.Id, asked);
    }

    private void ConvertInCore(
        HostedLock held, LockMode mode, LockFlags flags, in WaitTerms terms, ValueContents value, MonotonicTime now)
    {
        LockCallResult result;
        try
        {
            result = _core.Convert(held.Id, mode, flags, now, terms, value);
        }
        catch (ArgumentException e)
        {
            _counters.Refused++;
            held.OnFailed(LockFailure.Invalid, e.Message, held.Held);
            return;
        }

        if (result == LockCallResult.Accepted)
        {
            held.State = HostedLockState.Converting;
            held.AskedAt = _counters.Waits.Now;
            _counters.Waiting++;
            return;
        }

        if (result != LockCallResult.InvalidArgument)
        {
            throw new InvalidOperationException($"lock {held.Id} is held and idle, but its conversion was answered {result}");
        }

        _counters.Refused++;
        held.OnFailed(LockFailure.Invalid, $"the flags {flags} or the value block are not valid in a conversion from {held.Held?.Mode} to {mode}", held.Held);
    }

    private void Unlock(HostedLock held, LockFlags flags, ValueContents value, MonotonicTime now)
    {
        _locks.Remove(held.Id);
        Detach(held);

        // An invalid value block says that its user may have changed it: only who has it can.
        bool usesValue = held.Held is { Value.IsNone: false };
        LockCallResult result = usesValue
            ? _core.Unlock(held.Id, now, flags | LockFlags.ForceUnlock, value)
            : _core.Unlock(held.Id, now, LockFlags.ForceUnlock);
        if (result != LockCallResult.Accepted)
        {
            throw new InvalidOperationException($"lock {held.Id} was to be given up, but that was answered {result}");
        }
    }

    [LoggerMessage(
        EventId = 4111,
        Level = LogLevel.Critical,
        Message = "Lock space {Space}, member {Member}: internal error; the lock space ends for this process")]
    private partial void LogCoreFailed(Exception exception, string space, ulong member);
}
