using System.Collections.Concurrent;
using System.ComponentModel;
using System.Globalization;
using Cluster.Linux;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.Contract.Coordination;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// The process that holds the lock and is the ancestor of all of the command's processes; <see cref="LockFront"/> has the
/// argument. One thread starts, signals and reaps them. Other threads wake it with SIGCHLD.
/// </summary>
internal sealed class LockKeeper(LockJob job, KeeperLink link, TextWriter errors)
{
    /// <summary>Not "clusterctl", so that killing all processes of that name spares it.</summary>
    public const string ProcessName = "lock-keeper";

    private static readonly int[] s_awaited = [Signals.Child, Signals.Terminate];

    private readonly ConcurrentQueue<Signal> _signals = new();
    private readonly Children _children = new();
    private volatile bool _hasFrontEnded;
    private LockdClient? _client;

    public int Run()
    {
        OwnProcess.SetName(ProcessName);
        new Thread(Listen) { IsBackground = true }.Start();

        // Nothing is disposed on an exception: the lock must not be released while the command may run.
        KeeperReport report = TakeAndRun();
        _client?.DisposeAsync().AsTask().GetAwaiter().GetResult();
        link.Send(_client is { IsGoodbyeUnconfirmed: true } ? report with { MayLeaveOrphan = true } : report);
        return report.Code;
    }

    private KeeperReport TakeAndRun()
    {
        using CancellationTokenSource giveUp = new();
        Task<HeldLock?> taking = TakeAsync(giveUp.Token);
        taking.ConfigureAwait(false).GetAwaiter().OnCompleted(Signals.Wake);
        Signal? stop = null;
        while (!taking.IsCompleted && stop is null && !_hasFrontEnded)
        {
            stop = NextSignal();
        }

        giveUp.Cancel();
        KeeperReport interrupted = new(LockJob.Signalled + (stop?.Number ?? Signals.HangUp));
        HeldLock? held;
        try
        {
            held = taking.GetAwaiter().GetResult();
        }
        catch (OperationCanceledException)
        {
            return interrupted;
        }
        catch (Exception e) when (e is LockdConnectException or LockException)
        {
            int code = e is LockdConnectException ? ExitCode.Unreachable : LockJob.Failed;
            string? loss = e is LockLostException ? _client?.LostReason : null;
            return new KeeperReport(code, $"Can't lock '{job.Name}': {loss ?? e.Message}") { MayLeaveOrphan = loss is not null };
        }

        if (held is null)
        {
            string when = job.Timeout == TimeSpan.Zero ? "at once" : $"within {job.Timeout.TotalSeconds} s";
            return new KeeperReport(
                job.ConflictExitCode,
                $"Lock '{job.Name}' was not granted {when}. 'clusterctl locks {job.Space} --resources' shows its holders.");
        }

        KeeperReport report = stop is null && !_hasFrontEnded ? RunCommand(held) : interrupted;
        _children.End(job.KillAfter, ReportStuck);
        held.UnlockAsync().AsTask().GetAwaiter().GetResult();
        return report with { MayLeaveOrphan = held.Lost.IsCancellationRequested };
    }

    private async Task<HeldLock?> TakeAsync(CancellationToken cancellation)
    {
        bool endsWithTree = Environment.ProcessId == 1;
        LockdClientOptions session = new() { HeirStartTicks = endsWithTree ? 0 : link.FrontStart };
        _client = await LockdClient.ConnectAsync(job.Socket, job.Space, session, cancellation).ConfigureAwait(false);
        LockRequestOptions options = new()
        {
            Flags = endsWithTree ? LockFlags.None : LockFlags.Persistent,
            NoNoticeTimeout = true,
        };
        return await _client.TryLockAsync(job.Name, job.Mode, job.Timeout, options, cancellation).ConfigureAwait(false);
    }

    /// <summary>Returns when the command has exited, or has to be stopped.</summary>
    private KeeperReport RunCommand(HeldLock held)
    {
        int command;
        try
        {
            command = Start(held);
        }
        catch (Win32Exception e)
        {
            int code = e.NativeErrorCode == Libc.ENOENT ? LockJob.NotFound : LockJob.NotExecutable;
            return new KeeperReport(code, $"Can't run '{job.Command[0]}': {e.Message}.");
        }

        using CancellationTokenRegistration lost = held.Lost.Register(Signals.Wake);
        using CancellationTokenRegistration drained =
            job.StopsOnDrain ? _client!.LeaveRequested.Register(() => Post(new Signal(Signals.Terminate, false))) : default;
        while (true)
        {
            if (_children.Reap(command) is { } code)
            {
                return new KeeperReport(code);
            }

            if (held.Lost.IsCancellationRequested || _hasFrontEnded)
            {
                return new KeeperReport(
                    LockJob.Failed, $"Lock '{job.Name}' was lost, so the command was stopped: {_client!.LostReason}");
            }

            // The terminal signals the whole foreground group, so the command has that one already.
            if (NextSignal() is { IsFromKeyboard: false } signal)
            {
                Signals.Send(command, signal.Number);
            }
        }
    }

    private int Start(HeldLock held)
    {
        byte[][] arguments = OwnProcess.Arguments()[^job.Command.Count..];
        byte[][] variables = OwnProcess.Variables(
            (KeeperLink.Variable, null),
            ("CLUSTER_LOCK_TOKEN", held.Token.Value.ToString(CultureInfo.InvariantCulture)),
            ("CLUSTER_LOCK_NAME", job.Name),
            ("CLUSTER_LOCK_MODE", held.Mode.ToString()),
            (LockCommand.SpaceVariable, job.Space));
        return Launch.Spawn(arguments[0], arguments, variables, link.FrontGroup == 0 ? null : link.FrontGroup, blocked: []);
    }

    /// <summary>Waits until something happens; null if that is no signal for the command.</summary>
    private Signal? NextSignal() =>
        _signals.TryDequeue(out Signal posted) ? posted
        : Signals.Wait(s_awaited, Timeout.InfiniteTimeSpan) is { Number: Signals.Terminate } direct ? direct
        : null;

    private void Listen()
    {
        while (link.ReceiveSignal() is { } signal)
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

    // On another thread: a full pipe must not hold up the killing.
    private void ReportStuck(int[] processes) => _ = Task.Run(() => errors.WriteLine(
        $"Keeping lock '{job.Name}' until these processes end, which SIGKILL has not stopped: {string.Join(' ', processes)}"));
}
