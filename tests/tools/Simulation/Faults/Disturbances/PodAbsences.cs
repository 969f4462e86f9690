using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>A daemon under a kubelet is away. That costs no power (L5), and hides no failure (L2).</summary>
internal sealed class PodAbsences(World world, Stage stage)
{
    private static readonly long s_forEver = SimTime.Seconds(3_600);

    public void Away(Machine victim)
    {
        long span = (2 * stage.Tolerance) + stage.Random.Ms(3_000, 12_000);
        if (stage.Random.Chance(0.5))
        {
            victim.CrashProcess(span);
        }
        else
        {
            victim.PauseProcess(span);
        }

        stage.Wait(span);
    }

    public void Failure(Machine victim)
    {
        Incarnation incarnation = victim.Daemon!.Core.Incarnation;
        victim.CrashProcess(s_forEver);
        stage.Wait(stage.Tolerance + stage.Random.Ms(3_000, 6_000));
        world.Checks.Disturbances.Forfeit(victim);
        if (stage.Random.Chance(0.7))
        {
            victim.Pause(s_forEver);
        }
        else
        {
            victim.PowerOff("disturbance");
        }

        // One of two nodes commits its verdict only after its turn, the fence and an election.
        long turn = stage.TurnOfPair + (world.Plan.Quorum.TwoNode ? SimTime.Seconds(3) : 0);
        long bound = (long)((stage.Tolerance + turn + SimTime.Ms(300)) / SimClock.SlowestRate);
        stage.Expect("L2", $"{victim.Name}, which failed, is down", bound, () => world.Checks.Disturbances.IsDown(incarnation));
    }

    public void Gone(Machine victim)
    {
        Incarnation incarnation = victim.Daemon!.Core.Incarnation;
        ToyLockHolder holder = stage.Other(victim).Holders[0];
        world.Checks.Disturbances.Forfeit(victim);
        world.Checks.Disturbances.Forfeit(holder);
        victim.CrashProcess(s_forEver);
        holder.Exit("it is restarted");
        long bound = SimTime.Of(4 * stage.Settings.Timing.StartupGrace) + SimTime.Seconds(3);
        stage.Expect("L2", $"{victim.Name} is declared down", bound, () => world.Checks.Disturbances.IsDown(incarnation));
        stage.Leader.Machine.PauseProcess(SimTime.Seconds(1));
        stage.Wait(stage.Tolerance + SimTime.Seconds(4));
        victim.Revive();

        // An exit is too little evidence for such a group, so the node can't join again without a fence.
        if (world.Plan.HasKernels || world.Plan.Groups.Any(group => world.Plan.RequiredEvidence(group) > Evidence.ProcessExited))
        {
            FenceOpen open = new() { Node = victim.Id.Value, Kind = FenceKind.Reboot, Reason = "held", Requester = "operator" };
            stage.Leader.Submit(new Command { FenceOpen = open }, static _ => { });
        }
    }

    /// <summary>Only a machine that has announced a next pod and has failed loses its power.</summary>
    public void Rollout(Machine victim)
    {
        Daemon witness = stage.Other(victim).Daemon!;
        (uint node, ulong incarnation) = (victim.Id.Value, victim.Daemon!.Core.Incarnation.Value);
        bool isAnnounced = stage.Random.Chance(0.7) && Known() is { HasWorkload: true, IsArbiter: false };
        bool fails = isAnnounced && stage.Random.Chance(0.5);
        long bound = SimTime.Seconds(5);
        if (isAnnounced)
        {
            NodeConfigure change = new() { Node = node, Who = "hook", SetLabels = true };
            change.Labels.AddRange(Known().Labels.Select(each => new Label { Key = each.Key, Value = each.Value }));
            change.Labels.Add(new Label { Key = NodeLabels.Replacing, Value = $"{incarnation}" });
            witness.Submit(new Command { NodeConfigure = change }, static _ => { });
            stage.Expect("L1", "the next pod is announced", bound, () => Known().Labels.ContainsKey(NodeLabels.Replacing));
        }

        world.Checks.Disturbances.Forfeit(victim);
        victim.StopInOrder(fails ? s_forEver : (2 * stage.Tolerance) + (2 * bound));
        stage.Wait(SimTime.Seconds(3));
        if (Known().State != NodeLifeState.Left)
        {
            // Its lock managers were too slow for the leave.
            FenceOpen open = new() { Node = node, Kind = FenceKind.Reboot, Reason = "stuck", Requester = "operator" };
            witness.Submit(new Command { FenceOpen = open }, static _ => { });
            return;
        }

        if (fails)
        {
            victim.Pause(s_forEver);
        }

        NodeDown down = new()
        {
            Node = node,
            Incarnation = incarnation,
            FenceKind = FenceKind.Reboot,
            Reason = "its pod is missing",
            BetweenPods = true,
        };
        witness.Submit(new Command { NodeDown = down }, static _ => { });
        stage.Wait(bound);
        if (isAnnounced)
        {
            stage.Expect("L2", $"the pod of {victim.Name} is missed", 0, () => Known().State != NodeLifeState.Left);
        }
        else
        {
            stage.Expect("L5", $"{victim.Name}, which has left, is spared", 0, () => Known().State == NodeLifeState.Left);
        }

        NodeRecord Known() => witness.Core.State.FindNode(victim.Id)!;
    }
}
