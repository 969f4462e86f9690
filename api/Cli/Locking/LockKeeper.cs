using System.Collections.Concurrent;
using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Linux;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// The process that holds the lock and is the ancestor of all of the command's processes; <see cref="LockFront"/> has the
/// argument. One thread starts, signals and reaps them. Other threads wake it with SIGCHLD. As PID 1 of a container it
/// needs no front, and has no link.
/// </summary>
internal sealed class LockKeeper(LockJob job, KeeperLink? link, TextWriter errors)
{
    /// <summary>Not "clusterctl", so that killing all processes of that name spares it.</summary>
    public const string ProcessName = "lock-keeper";

    private static readonly TimeSpan s_warningTimeout = TimeSpan.FromMilliseconds(200);

    // After Ctrl-C: for those that clean up. A script's background processes ignore it, and must not hold up the prompt.
    private static readonly TimeSpan s_lingerWhenInterrupted = TimeSpan.FromSeconds(3);

    private readonly int[] _awaited = link is null ? [Signals.Child, .. Signals.Passed] : [Signals.Child, Signals.Terminate];
    private readonly ConcurrentQueue<Signal> _signals = new();
    private readonly Children _children = new();
    private volatile bool _hasFrontEnded;
    private LockdClient? _client;
    private bool _isTerminated;
    private int _interrupts;

    public int Run()
    {
        OwnProcess.SetName(ProcessName);
        if (link is not null)
        {
            new Thread(Listen) { IsBackground = true }.Start();
        }

        // Nothing is disposed on an exception: the lock must not be released while the command may run.
        KeeperReport report = TakeAndRun();
        _client?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        link?.Send(_client is { IsGoodbyeUnconfirmed: true } ? report with { MayLeaveOrphan = true } : report);
        return link is null && report.Complaint.Length > 0 ? throw new CliException(report.Code, report.Complaint) : report.Code;
    }

    private KeeperReport TakeAndRun()
    {
        using CancellationTokenSource giveUp = new();
        LockTaker taker = new(job, link, Warn);
        Task<HeldLock> taking = taker.TakeAsync(giveUp.Token);
        taking.ConfigureAwait(false).GetAwaiter().OnCompleted(Signals.Wake);
        Signal? stop = null;
        while ((!taking.IsCompleted || !_signals.IsEmpty) && stop is null && !_hasFrontEnded)
        {
            stop = NextSignal(Timeout.InfiniteTimeSpan);
        }

        giveUp.Cancel();
        KeeperReport interrupted = new(LockJob.Signalled + (stop?.Number ?? Signals.HangUp));
        HeldLock held;
        try
        {
            held = taking.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            return interrupted;
        }
        catch (CliException e)
        {
            return new KeeperReport(e.Code, e.Message);
        }
        catch (Exception e) when (e is LockdConnectException or LockException)
        {
            int code = e is LockdConnectException ? ExitCode.Unreachable : LockJob.Failed;
            string? loss = e is LockLostException ? taker.Client?.LostReason : null;
            return new KeeperReport(code, $"Can't lock '{job.Name}': {loss ?? e.Message}") { MayLeaveOrphan = loss is not null };
        }
        finally
        {
            _client = taker.Client;
        }

        if (job.IsVerbose)
        {
            Warn($"Got lock '{job.Name}' with token {held.Token.Value} after {taker.Elapsed.TotalSeconds:F3} s.");
        }

        KeeperReport report = stop is null && !_hasFrontEnded ? RunCommand(held) : interrupted;
        held.UnlockAsync().AsTask().GetAwaiter().GetResult();
        return report with { MayLeaveOrphan = held.Lost.IsCancellationRequested };
    }

    /// <summary>Returns when no process needs the lock any more.</summary>
    private KeeperReport RunCommand(HeldLock held)
    {
        int command;
        try
        {
            command = link is { FrontGroup: > 0 } ? KeeperSession.LeaveAfter(link.FrontGroup, () => Start(held)) : Start(held);
        }
        catch (Win32Exception e)
        {
            int code = e.NativeErrorCode == Libc.ENOENT ? LockJob.NotFound : LockJob.NotExecutable;
            return new KeeperReport(code, $"Can't run '{job.Shell ?? job.Command[0]}': {e.Message}.");
        }

        using CancellationTokenRegistration lost = held.Lost.Register(Signals.Wake);
        using CancellationTokenRegistration drained =
            job.StopsOnDrain ? _client!.LeaveRequested.Register(() => Post(new Signal(Signals.Terminate, false))) : default;
        int? exit = AwaitCommand(command, held);
        if (exit is not null && job.LeavesRest)
        {
            return new KeeperReport(exit.Value);
        }

        KeeperReport report = exit is null ? ReportLoss() : AwaitRest(exit.Value, held);
        _children.End(job.KillAfter, ReportStuck);
        return report;
    }

    /// <summary>The command's exit code; null if it has to be stopped.</summary>
    private int? AwaitCommand(int command, HeldLock held)
    {
        int? code;
        while ((code = _children.Reap(command)) is null && !MustStop(held))
        {
            // The terminal signals the foreground group. The command has that signal already, unless it has left the group.
            if (NextSignal(Timeout.InfiniteTimeSpan) is { } signal
                && (!signal.IsFromKeyboard || ProcessStat.TryRead($"/proc/{command}")?.Group == command))
            {
                Signals.Send(signal.IsFromKeyboard ? -command : command, signal.Number);
            }
        }

        return code;
    }

    /// <summary>Gives the processes that outlast the command their time, and reports those that have to be ended.</summary>
    private KeeperReport AwaitRest(int code, HeldLock held)
    {
        long started = Stopwatch.GetTimestamp();
        bool wasTerminated = _isTerminated;
        _interrupts = code == 0 ? 0 : Math.Min(_interrupts, 1); // A command that has succeeded has dealt with them.
        for (; _children.HasRest; _children.Reap(0))
        {
            if (MustStop(held))
            {
                return ReportLoss();
            }

            TimeSpan limit = _interrupts > 0 && job.Linger > s_lingerWhenInterrupted ? s_lingerWhenInterrupted : job.Linger;
            TimeSpan left = limit - Stopwatch.GetElapsedTime(started);
            if (left <= TimeSpan.Zero || _isTerminated || _interrupts > 1)
            {
                string advice = _isTerminated || _interrupts > 0 ? "" : " Wait for them in the command, or raise --linger.";
                return new KeeperReport(
                    Result(),
                    $"Ended processes that outlasted the command of lock '{job.Name}': {_children.Describe()}.{advice}");
            }

            NextSignal(left);
        }

        return new KeeperReport(Result());

        // Work that was cut short after the command's exit has not succeeded.
        int Result() => code != 0 ? code
            : _interrupts > 0 ? LockJob.Signalled + Signals.Interrupt
            : _isTerminated && !wasTerminated ? LockJob.Signalled + Signals.Terminate
            : 0;
    }

    private bool MustStop(HeldLock held) => held.Lost.IsCancellationRequested || _hasFrontEnded;

    private KeeperReport ReportLoss() =>
        new(LockJob.Failed, $"Lock '{job.Name}' was lost, so the command was stopped: {_client!.LostReason}");

    private int Start(HeldLock held)
    {
        byte[][] variables = OwnProcess.Variables(
            (KeeperLink.Variable, null),
            (EnclosingLocks.Variable, EnclosingLocks.With(job)),
            ("CLUSTER_LOCK_TOKEN", held.Token.Value.ToString(CultureInfo.InvariantCulture)),
            ("CLUSTER_LOCK_NAME", job.Name),
            ("CLUSTER_LOCK_MODE", held.Mode.ToString()),
            (SpaceChange.Variable, job.SpaceChange),
            (LockCommand.SocketVariable, Path.GetFullPath(job.Socket)),
            (LockCommand.SpaceVariable, job.Space));
        try
        {
            return job.Shell is { } shell ? Spawn(shell, "-c") : Spawn();
        }
        catch (Win32Exception e) when (e.NativeErrorCode == Libc.ENOEXEC && job.Shell is null)
        {
            return Spawn(LockCommand.DefaultShell, "-c", "exec \"$0\" \"$@\""); // A script without #!, as execvp(3) runs it.
        }

        int Spawn(params string[] before)
        {
            byte[][] arguments = [.. before.Select(Encoding.UTF8.GetBytes), .. OwnProcess.Arguments()[^job.Command.Count..]];
            return Launch.Spawn(arguments[0], arguments, variables, link?.FrontGroup > 0 ? link.FrontGroup : null, blocked: []);
        }
    }

    /// <summary>Waits until something happens; null if that is no signal for the command.</summary>
    private Signal? NextSignal(TimeSpan timeout)
    {
        Signal? next = _signals.TryDequeue(out Signal posted) ? posted
            : Signals.Wait(_awaited, timeout) is { Number: not Signals.Child } direct ? direct
            : null;
        _isTerminated |= next is { Number: Signals.Terminate };
        _interrupts += next is { Number: Signals.Interrupt } or { IsFromKeyboard: true } ? 1 : 0;
        return next;
    }

    private void Listen()
    {
        while (link!.ReceiveSignal() is { } signal)
        {
            Post(signal);
        }

        _hasFrontEnded = true;
        Signals.Wake();
    }

    private void Post(Signal signal)
    {
        _signals.Enqueue(signal);
        Signals.Wake();
    }

    private void ReportStuck(int[] processes) => Warn(
        $"Keeping lock '{job.Name}' until these processes end, which SIGKILL has not stopped: {string.Join(' ', processes)}");

    // On another thread: a full pipe must not hold up the killing.
    private void Warn(string text) => _ = Task.Run(() => errors.WriteLine(Output.Words.Safe(text))).Wait(s_warningTimeout);
}
