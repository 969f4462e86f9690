using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Linux;
using Cluster.Locks;
using Cluster.Locks.Contract;
using Cluster.Locks.UserSpace.Client;

namespace Cluster.Api.Cli.Locking;

/// <summary>
/// The process that the user started. It holds no lock: lockd gives a lock away when its holder has ended, and SIGKILL leaves
/// a process no time to stop a command first. The holder is its child, the <see cref="LockKeeper"/>. Whichever is killed, the
/// lock does not pass on before the command's processes are gone:
/// <list type="bullet">
/// <item>This process: the keeper sees its pipe close, ends them, and unlocks.</item>
/// <item>
/// The keeper: its lock is persistent and stays as an orphan. This process inherits them, kills them, and unlocks. It is the
/// keeper's heir (<see cref="LockdClientOptions.HeirStartTicks"/>): if lockd ends too, clusterd waits for this process instead.
/// </item>
/// <item>Both: no process is left to prove the command's end, so the orphan stays; in a container, until that ends.</item>
/// <item>
/// A keeper that is PID 1 of a namespace needs no orphan: the kernel kills and reaps all other processes of the namespace
/// before that one counts as ended (pid_namespaces(7)). It is not the default, because it hides the machine's processes.
/// </item>
/// </list>
/// A cgroup would add nothing: it does not end with a process, lockd does not watch it, and few users may create one.
/// </summary>
internal static class LockFront
{
    private const ulong SystemAdministration = 1 << 21; // CAP_SYS_ADMIN

    // lockd makes the orphan once it has seen the keeper's end. There is none if the keeper still waited, or had unlocked.
    private static readonly TimeSpan s_orphanAfterKill = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_orphanAfterLoss = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_orphanPause = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan s_releaseTimeout = TimeSpan.FromSeconds(30);

    // Enough for a restart of lockd, and no more: if it is gone for good, other nodes wait for this process to exit.
    private static readonly TimeSpan s_restartTime = TimeSpan.FromSeconds(3);

    private static bool NeedsUserNamespace =>
        !Environment.IsPrivilegedProcess && (OwnProcess.AmbientCapabilities() & SystemAdministration) == 0;

    public static int Run(LockJob job, TextWriter errors)
    {
        // In a user namespace, capabilities do not apply to the machine's network, files or clock (user_namespaces(7)).
        if (job.InPidNamespace && NeedsUserNamespace && OwnProcess.AmbientCapabilities() != 0)
        {
            job = job with { InPidNamespace = false };
            errors.WriteLine(
                "Warning: running without --pid-namespace, because the command would lose its ambient capabilities. "
                + "Remove the option, or add CAP_SYS_ADMIN.");
        }

        Children children = new();
        (int keeper, KeeperLink link) = StartKeeper(job);
        int[] awaited = [Signals.Child, .. Signals.Passed.Where(signal => !Signals.IsIgnored(signal))];
        bool isInterrupted = false;
        int? code;
        while ((code = children.Reap(keeper)) is null)
        {
            if (Signals.Wait(awaited, Timeout.InfiniteTimeSpan) is { Number: not Signals.Child } signal)
            {
                isInterrupted |= signal.Number == Signals.Interrupt;
                link.Send(signal);
            }
        }

        int holder = link.ReceiveHolder(); // In a container, lockd knows the keeper by another number.
        KeeperReport report = link.TryReceiveReport() ?? CleanUp(job, children, holder, code.Value);
        if (report.MayLeaveOrphan && !job.InPidNamespace)
        {
            ReleaseOrphanAsync(job, holder, s_orphanAfterLoss).GetAwaiter().GetResult(); // The unlock may not have arrived.
        }

        if (isInterrupted && report.Code == LockJob.Signalled + Signals.Interrupt)
        {
            if (report.Complaint.Length > 0)
            {
                errors.WriteLine(Output.Words.Safe(report.Complaint));
            }

            Signals.DieOf(Signals.Interrupt); // A shell leaves its loop only if the child died of the signal.
        }

        return report.Complaint.Length == 0 ? report.Code : throw new CliException(report.Code, report.Complaint);
    }

    private static (int Process, KeeperLink Link) StartKeeper(LockJob job)
    {
        // A group of its own saves the keeper from a signal to the whole job. But the command must get back into this group
        // to use the terminal, and a group has no number inside a PID namespace that it was not made in.
        int group = job.InPidNamespace ? 0 : Libc.getpgrp();
        byte[][] own = OwnProcess.Arguments();
        string[] user = NeedsUserNamespace ? ["--user", "--map-current-user"] : [];
        string[] start = job.InPidNamespace
            ? ["unshare", .. user, "--pid", "--fork", "--mount-proc", "--propagation", "slave", "--", OwnProcess.Path]
            : [LockKeeper.ProcessName];
        string program = job.InPidNamespace ? start[0] : OwnProcess.Path;
        try
        {
            return KeeperLink.Open(group, variable => Launch.Spawn(
                Encoding.UTF8.GetBytes(program),
                [.. start.Select(Encoding.UTF8.GetBytes), .. own[1..]],
                OwnProcess.Variables((KeeperLink.Variable, variable)),
                group: group == 0 ? null : 0,
                Signals.Blocked));
        }
        catch (Win32Exception e)
        {
            throw new CliException(LockJob.Failed, $"Can't start {program} to hold the lock: {e.Message}.");
        }
    }

    private static KeeperReport CleanUp(LockJob job, Children children, int keeper, int code)
    {
        children.End(killAfter: TimeSpan.Zero, onStuck: _ => { });
        string complaint = $"The holder of lock '{job.Name}' exited with {code}; no process of the command is left.";
        if (job.InPidNamespace)
        {
            complaint += " --pid-namespace needs CAP_SYS_ADMIN for root, and user namespaces for other users. "
                + "Ubuntu allows those only with an AppArmor profile; see developing/shell.md in the manual.";
        }
        else if (!ReleaseOrphanAsync(job, keeper, s_orphanAfterKill).GetAwaiter().GetResult())
        {
            complaint += $" If 'clusterctl locks {job.Space} --orphaned' lists the lock, release it with purge-orphans.";
        }

        return new KeeperReport(LockJob.Failed, complaint);
    }

    private static async Task<bool> ReleaseOrphanAsync(LockJob job, int keeper, TimeSpan within)
    {
        using CancellationTokenSource deadline = new(s_releaseTimeout);
        try
        {
            if (await ConnectAsync(job, deadline.Token).ConfigureAwait(false) is not { } client)
            {
                return false;
            }

            await using (client.ConfigureAwait(false))
            {
                long started = Stopwatch.GetTimestamp();
                OrphanedLock left = new(job.Name, job.Mode, keeper);
                while (!(await client.GetOrphansAsync(deadline.Token).ConfigureAwait(false)).Contains(left))
                {
                    if (Stopwatch.GetElapsedTime(started) > within)
                    {
                        return false;
                    }

                    await Task.Delay(s_orphanPause, deadline.Token).ConfigureAwait(false);
                }

                LockRequestOptions adopt = new() { Flags = LockFlags.Orphan, FormerProcess = keeper };
                HeldLock held = await client.LockAsync(job.Name, job.Mode, adopt, deadline.Token).ConfigureAwait(false);
                await held.UnlockAsync().ConfigureAwait(false);
                return true;
            }
        }
        catch (Exception e) when (e is LockdConnectException or LockException or OperationCanceledException)
        {
            return false;
        }
    }

    private static async Task<LockdClient?> ConnectAsync(LockJob job, CancellationToken deadline)
    {
        long started = Stopwatch.GetTimestamp();
        do
        {
            try
            {
                // First: a restarted lockd can't grant the orphan while clusterd waits for this process as the keeper's heir.
                if (await LockdClient.TryReleaseAsHeirAsync(job.Socket, deadline).ConfigureAwait(false))
                {
                    return await LockdClient.ConnectAsync(job.Socket, job.Space, deadline).ConfigureAwait(false);
                }
            }
            catch (LockdConnectException)
            {
                // It may be restarting.
            }

            await Task.Delay(5 * s_orphanPause, deadline).ConfigureAwait(false);
        }
        while (Stopwatch.GetElapsedTime(started) < s_restartTime);

        return null;
    }
}
