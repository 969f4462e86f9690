using Cluster.Locks.Hosting;
using Cluster.Membership;
using Cluster.Simulation.Sessions;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>The invariants of a restart, judged by the files and by what the client really does.</summary>
internal static class RestartAudit
{
    public static void Require(bool holds, string otherwise)
    {
        if (!holds)
        {
            throw new InvalidOperationException(otherwise);
        }
    }

    /// <summary>These hold in every state.</summary>
    /// <param name="world">The state.</param>
    /// <param name="recorded">What a successor would read in its record of grants.</param>
    public static void CheckAlways(RestartWorld world, GrantRecord? recorded)
    {
        SimulatedHolder[] holders = world.Daemon.Table.All;
        Require(holders.All(world.Daemon.Files.Contains), "S3: clusterd has a holder that its next start would lack");
        if (world.Client.Holds)
        {
            SimulatedHolder[] own = Array.FindAll(holders, holder => world.Group.Keeps(holder.Member));
            Require(own.Length > 0, "S3: a client holds a lock, and no member answers for it");
            Require(!Array.TrueForAll(own, holder => holder.IsIdle), "S3: a client holds a lock, and is marked as idle");
            Require(recorded?.Unplaced.Count > 0 || world.WasRecordLost, "S3: the record of grants lacks a lock that is in use");
            Require(
                recorded?.Unplaced is not [var session] || Array.Exists(own, holder => holder.Member == session.Protector),
                "S3: a client holds a lock, and is not registered for its protector");
        }

        OrphanGuard[] guards =
        [
            .. holders.Where(holder => holder.Key.IsGuard)
                .Select(holder => new OrphanGuard(holder.Member.Value, holder.Key.Process.Id, holder.Key.Process.StartTicks)),
        ];
        Require(
            world.WasMemberFileLost || !guards.Except(world.MemberFile?.Guards ?? []).Any(),
            "L6: clusterd has a guard that no successor would release");
        if (world.IsOrphanPromised)
        {
            Require(guards.Length > 0, "S3: the orphan has no guard");

            // Without the record, the guard alone keeps the orphan.
            Require(
                world.MemberFile is { Orphans.Length: > 0 } || world.WasMemberFileLost, "S3: the member record lacks the orphan");
        }
    }

    /// <summary>These hold once the product has nothing left to do, also if the client stays paused for ever.</summary>
    public static void CheckSettled(RestartWorld world)
    {
        Require(world.Server is { IsHandingOver: false }, "L6: a hand-over never ends");
        foreach (SimulatedHolder holder in world.Daemon.Table.All)
        {
            if (holder.Member != world.Group.Running)
            {
                Require(MayBeAwaited(world, holder), $"L6: the lock space waits for a holder of former member {holder.Member}");
            }
            else
            {
                bool isNeeded = holder.Key.IsGuard ? world.Group.LockFrom is not null : world.Server!.Session is not null;
                Require(isNeeded, "L6: a registration outlasts what it stood for");
            }
        }

        Require(
            !world.Left.HasOrphan || world.Group.LockFrom is null || world.Daemon.Table.Of(world.Group.Running).Length > 0,
            "S3: the orphan never gets a guard");
    }

    // Without the record only the client can end the wait: by a report, or by its exit if it has never known that member.
    private static bool MayBeAwaited(RestartWorld world, SimulatedHolder holder) =>
        holder.Key.IsGuard
            ? world.WasMemberFileLost
            : world.WasRecordLost && world.Client.IsAlive
                && (world.Client.WillReportOn(holder.Member) || holder.Key.Origin != MemberId.None);
}
