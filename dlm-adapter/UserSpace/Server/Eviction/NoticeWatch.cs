using Cluster.Locks.Eviction;
using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Cluster.Locks.Mastering;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// Runs the <see cref="NoticeDeadlines{TLock}"/> of one lock space, under that space's gate. An eviction ends the session and
/// starts the holder timeout, as an operator would. It releases nothing: the locks pass on when the process has released them or
/// has exited, or its node is fenced (S3).
/// </summary>
internal sealed partial class NoticeWatch
{
    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan CheckTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningPause = TimeSpan.FromMinutes(1);

    private readonly LockSpaceHost _space;
    private readonly TimeSpan _timeout;
    private readonly ILogger _logger;
    private readonly NoticeDeadlines<SessionLock> _deadlines;
    private Consensus.MonotonicTime _warnAgainAt = Consensus.MonotonicTime.DistantPast;
    private long _evictions;

    private NoticeWatch(LockSpaceHost space, TimeSpan timeout, ILogger logger)
    {
        (_space, _timeout, _logger) = (space, timeout, logger);
        _deadlines = new NoticeDeadlines<SessionLock>(timeout, GrantOf);
    }

    public uint TimeoutMs => (uint)_timeout.TotalMilliseconds;

    /// <summary>Watches until the space ends. Null if <paramref name="timeout"/> is zero.</summary>
    public static NoticeWatch? Start(LockSpaceHost space, TimeSpan timeout, ILogger logger)
    {
        if (timeout <= TimeSpan.Zero)
        {
            return null;
        }

        NoticeWatch watch = new(space, timeout, logger);
        space.Inspector.ReportNotices = () => new NoticeDeadlineReport
        {
            TimeoutMs = watch.TimeoutMs,
            Running = watch._deadlines.Running,
            Evictions = watch._evictions,
        };
        _ = watch.RunAsync();
        return watch;
    }

    /// <summary>Under the gate.</summary>
    public void OnNotice(SessionLock blocking) => _deadlines.OnNotice(blocking, _space.Now);

    public void OnProgress(SessionLock held)
    {
        lock (_space.Gate)
        {
            _deadlines.OnProgress(held, _space.Now);
        }
    }

    /// <summary>Null if no deadline runs for the lock.</summary>
    public long? MillisecondsLeft(SessionLock held)
    {
        lock (_space.Gate)
        {
            return _deadlines.DeadlineOf(held) is { } due ? Math.Max((long)(due - _space.Now).TotalMilliseconds, 0) : null;
        }
    }

    private static FencingToken GrantOf(SessionLock held) =>
        held.State != HostedLockState.Gone && !held.Session.IsEnded && held.Held is { } grant ? grant.Token : FencingToken.None;

    private async Task RunAsync()
    {
        List<(SessionLock Lock, ulong Check)> due = [];
        while (!_space.Loss.IsLost)
        {
            await Task.Delay(TickInterval).ConfigureAwait(false);
            lock (_space.Gate)
            {
                if (_deadlines.Running > 0 && (!_space.IsLeaseHeld || _space.HasSuspect))
                {
                    _deadlines.Excuse(_space.Now);
                }

                _deadlines.Tick(_space.Now, due);
            }

            due.ForEach(each => _ = CheckAsync(each.Lock, each.Check));
            due.Clear();
        }
    }

    private async Task CheckAsync(SessionLock held, ulong check)
    {
        InquiryResult result =
            await _space.Inquiries.InquireAsync(held, InquiryTopic.Blocking, CheckTimeout).ConfigureAwait(false);
        LockMode? blocked = result.Report?.Blocked;
        lock (_space.Gate)
        {
            bool? isBlocking = blocked is null ? null : blocked != LockMode.NL;
            DeadlineVerdict verdict = _deadlines.OnChecked(held, check, isBlocking, _space.Now);
            if (verdict == DeadlineVerdict.Evict)
            {
                Evict(held, blocked!.Value);
            }
            else if (verdict == DeadlineVerdict.NotifyAgain)
            {
                held.OnBlocking(blocked!.Value);
            }
            else if (result.End == InquiryEnd.MasterTooOld && _space.Now >= _warnAgainAt)
            {
                _warnAgainAt = _space.Now + WarningPause;
                LogUnconfirmed(
                    held.Session.Process.Id, held.Resource.Text, _space.Name,
                    _space.Inquiries.DescribeLacking(Abilities.Glimpses));
            }
        }
    }

    private void Evict(SessionLock late, LockMode blocked)
    {
        Session session = late.Session;
        session.IsEvicted = true;
        session.End(
            $"evicted: its lock on '{late.Resource}' kept a request for {blocked} waiting for {TimeoutMs} ms after the blocking "
            + "notice; release such a lock sooner, or report progress");
        session.Evict();
        _evictions++;
        LogEvicted(session.Number, session.Process.Id, _space.Name, late.Resource.Text, blocked, TimeoutMs, session.Locks);
    }

    [LoggerMessage(
        EventId = 4330,
        Level = LogLevel.Warning,
        Message = "Evicted session {Session} of process {ProcessId} from {Space}: its lock on {Resource} blocks a request "
            + "for {Mode}, and it reported no progress for {TimeoutMs} ms. Its {Locks} locks pass on when it releases them "
            + "or exits")]
    private partial void LogEvicted(
        ulong session, int processId, string space, string resource, LockMode mode, uint timeoutMs, int locks);

    [LoggerMessage(
        EventId = 4331,
        Level = LogLevel.Warning,
        Message = "Process {ProcessId} has not answered a blocking notice for {Resource} in {Space}, but is not evicted: "
            + "the master can't confirm that a request still waits; upgrade {Members}")]
    private partial void LogUnconfirmed(int processId, string resource, string space, string members);
}
