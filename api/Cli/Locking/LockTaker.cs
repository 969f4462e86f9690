using System.Diagnostics;
using Cluster.Api.Cli.Http;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// Gets the keeper its lock. Only a refusal by the lock's master is a conflict: a wait that has merely run out may be an outage,
/// so it ends with a try.
/// </summary>
internal sealed class LockTaker(LockJob job, KeeperLink? link, Action<string> warn)
{
    // Without --timeout. Long enough for a boot, and jobs with a wrong path do not pile up.
    private static readonly TimeSpan s_socketTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_socketPause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan s_warnAfter = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_maxOverrun = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_statusTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_glimpseTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_briefStop = TimeSpan.FromMilliseconds(500);

    // A try waits this long for a silent holder. The status names its member only after twice that time.
    private static readonly TimeSpan s_slowRefusal = TimeSpan.FromMilliseconds(500);

    private readonly long _started = Stopwatch.GetTimestamp();

    /// <summary>Null until lockd has accepted a session. The caller disposes it.</summary>
    public LockdClient? Client { get; private set; }

    public TimeSpan Elapsed => Stopwatch.GetElapsedTime(_started);

    /// <summary>Whether this is PID 1, which the kernel lets end only after all other processes of its namespace.</summary>
    public static bool EndsWithTree => Environment.ProcessId == 1;

    private bool IsEndless => job.Timeout == Timeout.InfiniteTimeSpan;

    // For the greeting and the last try, which a short --timeout must not cut off.
    private TimeSpan AnswerTimeout => job.Timeout <= TimeSpan.Zero
        ? s_answerTimeout
        : new(Math.Clamp((job.Timeout + s_maxOverrun - Elapsed).Ticks, s_maxOverrun.Ticks, s_answerTimeout.Ticks));

    /// <exception cref="CliException">A conflict or an outage, with its exit code.</exception>
    public async Task<HeldLock> TakeAsync(CancellationToken cancellation)
    {
        if (job.Warning is { } warning)
        {
            warn(warning);
        }

        try
        {
            Client = await ConnectAsync(cancellation).ConfigureAwait(false);
        }
        finally
        {
            link?.SendHolder(Client?.ProcessId ?? 0);
        }

        TimeSpan left = job.Timeout - Elapsed;
        bool waits = IsEndless ? !EnclosingLocks.Exclude(job) : left > TimeSpan.Zero;
        if (waits && await AskAsync(LockFlags.None, IsEndless ? null : left, cancellation).ConfigureAwait(false) is { } held)
        {
            return held;
        }

        TimeSpan triedAt = Elapsed;
        try
        {
            return await AskAsync(LockFlags.NoQueue, AnswerTimeout, cancellation).ConfigureAwait(false)
                ?? throw Outage(await ReadStatusAsync(cancellation).ConfigureAwait(false));
        }
        catch (LockNotAvailableException)
        {
            throw await ExplainRefusalAsync(wasSlow: Elapsed - triedAt >= s_slowRefusal, cancellation).ConfigureAwait(false);
        }
    }

    private async Task<LockdClient> ConnectAsync(CancellationToken cancellation)
    {
        TimeSpan limit = IsEndless ? s_socketTimeout : job.Timeout;
        ulong heirStart = EndsWithTree ? 0 : link!.FrontStart;
        bool wasRefused = false; // One refusal is not final: a new socket gets its permissions a moment after its name.
        for (bool hasWarned = false; ; await Task.Delay(s_socketPause, cancellation).ConfigureAwait(false))
        {
            LockdClientOptions session = new() { HeirStartTicks = heirStart, ConnectTimeout = AnswerTimeout };
            try
            {
                return await LockdClient.ConnectAsync(job.Socket, job.Space, session, cancellation).ConfigureAwait(false);
            }
            catch (LockdConnectException e) when (Elapsed < limit && (e.MayRetry || !wasRefused))
            {
                wasRefused = !e.MayRetry;
                if (!hasWarned && Elapsed >= s_warnAfter)
                {
                    hasWarned = true;
                    warn($"Waiting up to {limit.TotalSeconds} s for lockd: {e.Message}");
                }
            }
        }
    }

    // Null: no answer in time.
    private async Task<HeldLock?> AskAsync(LockFlags flags, TimeSpan? timeout, CancellationToken cancellation)
    {
        LockRequestOptions options = new()
        {
            Flags = EndsWithTree ? flags : flags | LockFlags.Persistent,
            Timeout = timeout,
            NoNoticeTimeout = true,
        };
        try
        {
            return await Client!.LockAsync(job.Name, job.Mode, options, cancellation).ConfigureAwait(false);
        }
        catch (LockTimeoutException)
        {
            return null;
        }
    }

    private async Task<CliException> ExplainRefusalAsync(bool wasSlow, CancellationToken cancellation)
    {
        if (IsEndless)
        {
            return new CliException(
                LockJob.Failed,
                $"Can't lock '{job.Name}': this command runs under that lock, and would wait for itself. Remove the inner lock.");
        }

        // A node that is silent or down keeps its locks until it is fenced, but the job may not run there.
        IReadOnlyList<GlimpsedWriter> writers = await ReadWritersAsync(cancellation).ConfigureAwait(false);
        bool isConfirmed = writers.Any(writer => writer.Outcome is GlimpseOutcome.Answered or GlimpseOutcome.TooOld);
        bool isSuspected = wasSlow || writers.Count == 0; // A glimpse does not ask shared holders.
        if (!isConfirmed && await FindLastingWaitAsync(isSuspected, cancellation).ConfigureAwait(false) is { } status)
        {
            return Outage(status);
        }

        // A try never waits, so the health status does not show the orphan that refuses it.
        string cause = isConfirmed || writers.Count == 0 ? ""
            : writers.Any(writer => writer.Outcome == GlimpseOutcome.Silent) ? " Its holder does not answer, and may be paused."
            : " It is an orphan, or its holder has lost its session.";
        string when = job.Timeout == TimeSpan.Zero ? "at once" : $"within {job.Timeout.TotalSeconds} s";
        return new CliException(
            job.ConflictExitCode,
            $"Lock '{job.Name}' was not granted {when}.{cause} 'clusterctl locks {job.Space} --resources' shows its holders.");
    }

    private async Task<IReadOnlyList<GlimpsedWriter>> ReadWritersAsync(CancellationToken cancellation)
    {
        try
        {
            return (await Client!.GlimpseAsync(job.Name, s_glimpseTimeout, cancellation).ConfigureAwait(false)).Writers;
        }
        catch (Exception e) when (e is LockTimeoutException or NotSupportedException)
        {
            return [];
        }
    }

    // Each join and leave stops a lock space for a moment, which is no outage.
    private async Task<LockSpaceStatus?> FindLastingWaitAsync(bool isSuspected, CancellationToken cancellation)
    {
        if (!isSuspected && await ReadStatusAsync(cancellation).ConfigureAwait(false) is not { WaitsFor.Length: > 0 })
        {
            return null;
        }

        await Task.Delay(s_briefStop, cancellation).ConfigureAwait(false);
        LockSpaceStatus? later = await ReadStatusAsync(cancellation).ConfigureAwait(false);
        return later is { WaitsFor.Length: > 0 } ? later : null;
    }

    private async Task<LockSpaceStatus?> ReadStatusAsync(CancellationToken cancellation)
    {
        try
        {
            Task<LockSpaceStatus> status = Client!.GetStatusAsync(cancellation).AsTask();
            return await status.WaitAsync(s_statusTimeout, cancellation).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private CliException Outage(LockSpaceStatus? status)
    {
        if (status is null)
        {
            return new CliException(ExitCode.Unreachable, $"Can't lock '{job.Name}': lockd does not answer. Check that it runs.");
        }

        string awaited = status.WaitsFor.Length > 0 ? status.WaitsFor : "an answer from the lock's master";
        return new CliException(
            LockJob.Failed, $"Can't lock '{job.Name}': lock space '{job.Space}' waits for {awaited}. See 'clusterctl status'.");
    }
}
