using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Before lockd exits: lists its clients' locks to the other members, which can then grant everything else.</summary>
internal static class ExitDeclaration
{
    // A longer list would delay every restart, and most restarts do not need it.
    private const int MaxLocks = 20_000;
    private const int TimeoutMs = 2000;
    private const int PauseMs = 10;

    /// <summary>The member must be ended next.</summary>
    public static async Task SendAsync(LockSpaceHost host)
    {
        lock (host.Gate)
        {
            if (host.AcceptsExpiredLease || host.LockCount > MaxLocks)
            {
                return;
            }

            host.Step(host.Core, static (core, _) => core.DeclareLocks());
        }

        long giveUp = Environment.TickCount64 + TimeoutMs;
        while (IsUnderWay(host) && Environment.TickCount64 < giveUp)
        {
            await Task.Delay(PauseMs).ConfigureAwait(false);
        }
    }

    private static bool IsUnderWay(LockSpaceHost host)
    {
        lock (host.Gate)
        {
            return host is { IsEnded: false, LockCount: > 0, Core.IsDeclaring: true };
        }
    }
}
