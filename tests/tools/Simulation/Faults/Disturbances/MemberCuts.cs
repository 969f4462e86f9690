using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The disturbances that separate two sides of lock managers, while a witness reaches both.</summary>
internal sealed class MemberCuts(World world, Stage stage)
{
    private static readonly long s_resolution = SimTime.Seconds(10);

    // A client of an expelled member may hold on for 10 s.
    private static readonly long s_recovery = SimTime.Seconds(12);

    /// <summary>Only a long tolerance outlasts the time that the reports of a cut take anyway.</summary>
    public void Brief(Machine witness)
    {
        stage.ChangeTolerance(TimeSpan.FromSeconds(stage.Random.Pick([3, 6, 12])));
        stage.Settle();
        (Machine[] staying, Machine[] losing) = DrawSides(witness);
        long span = stage.JustUnder(stage.Tolerance);
        Cut(staying, losing, span);
        Cut(losing, staying, span);
        stage.Wait(span + s_resolution);
    }

    /// <summary>The first report comes after 3 s or more, so the deadline for a blamed member is not reached.</summary>
    public void OneSided(Machine witness)
    {
        (Machine[] staying, Machine[] losing) = DrawSides(witness);
        long span = SimTime.Of(SeedPlan.AckDeadline) + SimTime.Seconds(1.5);
        Cut(staying, losing, span);
        stage.Wait(span + s_resolution);
    }

    public void Lasting(Machine witness, bool cutsDaemons)
    {
        // One side has no leader until the transfer. It must not stop for that sooner than with the default settings.
        if (cutsDaemons && world.Plan.Quorum.NoQuorum == NoQuorumPolicy.Stop)
        {
            stage.ChangeTolerance(ClusterSettings.Default.Quorum.NoQuorumStopAfter);
            stage.Settle();
        }

        (Machine[] staying, Machine[] losing) = DrawSides(witness);
        foreach (ToyLockHolder holder in losing.SelectMany(machine => machine.Holders))
        {
            world.Checks.Disturbances.Forfeit(holder);
        }

        long span = stage.Tolerance + s_resolution + s_recovery;
        long end = world.Now + span;
        Cut(staying, losing, span);
        Cut(losing, staying, span);
        if (cutsDaemons)
        {
            CutSet sites = new([.. staying.Select(each => each.Number)], [.. losing.Select(each => each.Number)]);
            sites.Apply(world.Network, both: true);
            world.After(span, () => sites.Undo(world.Network, both: true));
        }

        ClusterState state = witness.Daemon!.Core.State;
        stage.Expect("L6", "one side of a cut gives way", stage.Tolerance + s_resolution, IsResolved);
        stage.Wait(end - world.Now, () =>
        {
            stage.Expect("L6", "the side that gave way stays out", 0, IsResolved);
            stage.Expect("L4", "a lasting cut is shown", 0, () => state.Cuts.Any());
        });
        stage.Expect("L6", "the other side serves", 0, () => state.Groups.All(group => group.Phase == GroupPhase.Ready));
        stage.Expect("L4", "a cut that has ended is not shown", s_resolution, () => !state.Cuts.Any());

        bool IsResolved() => state.Groups.All(group => group.Members.Count == world.Members.Count - losing.Length);
    }

    // The larger side stays; on a tie, the one with the lowest node number.
    private (Machine[] Staying, Machine[] Losing) DrawSides(Machine witness)
    {
        Machine[] others = [.. world.Members.Where(each => each != witness).OrderBy(_ => stage.Random.Next())];
        int border = 1 + stage.Random.Below(others.Length - 1);
        Machine[][] sides = [others[..border], others[border..]];
        sides = [.. sides.OrderByDescending(side => side.Length).ThenBy(side => side.Min(each => each.Id.Value))];
        return (sides[0], sides[1]);
    }

    private void Cut(Machine[] senders, Machine[] receivers, long span)
    {
        foreach (Machine sender in senders)
        {
            Array.ForEach(receivers, receiver => world.LockLinks.Cut(sender, receiver, span));
        }
    }
}
