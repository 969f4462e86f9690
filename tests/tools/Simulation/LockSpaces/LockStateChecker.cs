using Cluster.Locks.Mastering;
using Cluster.Locks.Mastering.Tests.Audit;
using Cluster.Locks.Mastering.Tests.Simulation;
using Cluster.Simulation.Checkers;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.LockSpaces;

/// <summary>The members of one lock space pass the <see cref="LockSpaceAudit"/> whenever their messages have settled.</summary>
internal sealed class LockStateChecker(World world, LockSpaceChecker space) : Checker(world)
{
    // Much shorter than a lock is held. An audit after each step would cost more than the rest of the world.
    private static readonly long s_minGap = SimTime.Ms(40);

    private long _nextAt;

    public override string Rule => "audit";

    public int Audits { get; private set; }

    /// <summary>To be called between two steps of the members.</summary>
    public void Look()
    {
        if (World.Now < _nextAt)
        {
            return;
        }

        try
        {
            if (LockSpaceAudit.TryCheck([.. space.Members.Select(each => each.Core).Where(IsRunning)]))
            {
                _nextAt = World.Now + s_minGap;
                Audits++;
            }
        }
        catch (Violation broken)
        {
            Fail($"in {space.Group}, {broken.Message}");
        }
    }

    /// <summary>The core's own check of its held locks must find nothing either.</summary>
    public void CheckEffects(LockMember member)
    {
        if (member.Core.Effects.Missing is [var missing, ..])
        {
            Fail($"{member.Process.Endpoint} has found that its master's table lacks {missing}");
        }
    }

    private static bool IsRunning(LockSpaceCore core) => core.State != LockSpaceState.Ended;
}
