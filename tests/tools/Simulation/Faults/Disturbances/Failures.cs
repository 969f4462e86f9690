using Cluster.Membership;
using Cluster.Membership.Protocol;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The disturbances that must end their victim's incarnation in time (L2), and cost the others nothing.</summary>
internal sealed class Failures(World world, Stage stage)
{
    private const int MaxFlaps = 20;

    private static readonly long s_forEver = SimTime.Seconds(3_600);

    private long Lease => SimTime.Of(world.Plan.Timing.LeaseBound);

    public void PowerOff(Machine victim)
    {
        long bound = Bound(victim, Lease);
        Incarnation incarnation = Forfeit(victim);
        foreach (Bmc bmc in victim.Bmcs)
        {
            // An outlet shows only its own state.
            victim.SwitchOff(bmc, "disturbance", isWanted: true);
        }

        ExpectDown(incarnation, bound, $"{victim.Name}, which is off,");
    }

    public void Hang(Machine victim)
    {
        // One of two nodes commits its verdict only after its turn and its device's delay.
        long turn = stage.TurnOfPair;
        victim.Pause(s_forEver);
        ExpectDown(Forfeit(victim), Bound(victim, stage.Tolerance + turn), $"{victim.Name}, which hangs,");
    }

    public void UnfencedHang(Machine victim)
    {
        ClusterSettings former = stage.Settings;
        stage.Change(former with { Quorum = former.Quorum with { LastManStanding = true } });
        List<Bmc> devices = [.. victim.Bmcs];
        devices.ForEach(bmc => bmc.Fault = BmcFault.Unreachable);
        Hang(victim);
        stage.Wait(SimTime.Of(1.5 * former.Quorum.LastManStandingWindow));
        stage.Change(former);
        devices.ForEach(bmc => bmc.Fault = BmcFault.None);
    }

    public void LateReturn()
    {
        Machine victim = stage.Other(stage.Leader.Machine);
        List<Machine> all = [.. world.Members];
        all.ForEach(machine => machine.Disk.SyncMs = (300, 400));
        victim.Pause(stage.Leader.Machine.Clock.ToTrue(stage.Tolerance) + stage.Random.Ms(250, 450));
        Incarnation incarnation = Forfeit(victim);
        stage.Wait(stage.Tolerance + SimTime.Seconds(1));
        all.ForEach(machine => machine.Disk.SyncMs = SimulatedDisk.Normal);
        ExpectDown(incarnation, SimTime.Seconds(3), $"{victim.Name}, which is late,");
    }

    public void Flapping(Machine victim)
    {
        (int boot, Incarnation incarnation) = (victim.Boot, Forfeit(victim));
        for (int flap = 0; flap < MaxFlaps && victim.Boot == boot && !world.Checks.Disturbances.IsDown(incarnation); flap++)
        {
            long span = stage.JustUnder(stage.Tolerance);
            victim.Pause(span);
            stage.Wait(span + (long)(span * stage.Random.Between(0.03, 0.12)));
        }

        ExpectDown(incarnation, SimTime.Seconds(3), $"{victim.Name}, which keeps falling silent,");
    }

    /// <summary>The devices are unreachable meanwhile, so nothing else ends the wait.</summary>
    public void Intervention(Machine victim)
    {
        stage.SetMaintenance(victim, isOn: true);
        List<Bmc> devices = [.. victim.Bmcs];
        devices.ForEach(bmc => bmc.Fault = BmcFault.Unreachable);
        Incarnation incarnation = Forfeit(victim);
        victim.PowerOff("disturbance");
        stage.Expect("L4", $"{victim.Name} is suspect", SimTime.Seconds(5), () =>
            Victim.Leader(world)?.Daemon!.Core.State.FindNode(victim.Id) is { IsSuspect: true });

        FenceOpen open = new() { Node = victim.Id.Value, Kind = FenceKind.Reboot, Reason = "silent", Requester = "operator" };
        FenceConfirm confirm = new() { Node = victim.Id.Value, Incarnation = incarnation.Value, Who = "operator" };
        if (stage.Random.Pick<Command?>([new() { FenceOpen = open }, new() { FenceConfirm = confirm }, null]) is { } request)
        {
            world.Checks.Facts.Confirmed(incarnation.Value);
            stage.Leader.Submit(request, static _ => { });
            ExpectDown(incarnation, Bound(victim, 0), $"after {request.KindCase}, {victim.Name}");
        }

        victim.PowerOn("by hand");
        ExpectDown(incarnation, Bound(victim, SimTime.Seconds(2.5)), $"{victim.Name}, which has rebooted,");
        devices.ForEach(bmc => bmc.Fault = BmcFault.None);
        stage.SetMaintenance(victim, isOn: false);
    }

    public void SlowElection()
    {
        Machine victim = stage.Leader.Machine;
        List<Machine> all = [.. world.Members];
        all.ForEach(machine => machine.Disk.SyncMs = (500, 550));
        Forfeit(victim);
        victim.PowerOff("disturbance");
        stage.Expect("L1", "a leader commits on slow disks", SimTime.Seconds(45), () =>
            Victim.Leader(world)?.Daemon!.Core.Log.Status.BarrierCommitted == true);
        all.ForEach(machine => machine.Disk.SyncMs = SimulatedDisk.Normal);
    }

    /// <summary>The tolerance changes by the very delay that keeps the two apart, and their clocks run alike.</summary>
    public void FenceRace(Machine victim)
    {
        (TimeSpan former, TimeSpan delay) = (stage.Settings.Timing.Tolerance, world.Plan.Quorum.TwoNodeDelay);
        Machine other = stage.Other(victim);
        other.Clock.ChangeRate(victim.Clock.Rate);
        Incarnation[] both = [Forfeit(victim), Forfeit(other)];
        stage.ChangeTolerance(former > 2 * delay && stage.Random.Chance(0.5) ? former - delay : former + delay);
        long bound = Bound(victim, SimTime.Of(former + delay) + stage.TurnOfPair);
        stage.CutOff(victim, bound);
        stage.Expect("two-node", "one side continues", bound, () => both.Any(world.Checks.Disturbances.IsDown));
        stage.Settle();
        stage.ChangeTolerance(former);
    }

    /// <summary>The victim's reboots alone would fill the window.</summary>
    public void RebootLoop(Machine victim)
    {
        // What earlier disturbances have counted expires first.
        ClusterSettings former = stage.Settings;
        TimeSpan second = TimeSpan.FromSeconds(1);
        stage.Change(former with { Fencing = former.Fencing with { Window = second, StableAfter = second } });
        stage.Wait(SimTime.Seconds(5));

        int max = 2 + stage.Random.Below(2);
        stage.Change(former with { Fencing = former.Fencing with { RebootsMax = max, WindowMax = max, Window = 600 * second } });
        foreach (Machine machine in Enumerable.Repeat(victim, max).Append(stage.Other(victim)))
        {
            stage.Settle();
            PowerOff(machine);
        }

        stage.Settle();
        PowerOff(victim);
        stage.Wait(SimTime.Seconds(3));
        stage.Expect("governor", $"{victim.Name} is fenced and left off after {max} reboots", 0, () =>
            !victim.IsOn && stage.Leader.Core.State.FindNode(victim.Id) is { State: NodeLifeState.Fenced, IsLeftOff: true });
        stage.Change(former);
        victim.PowerOn("by hand");
    }

    private Incarnation Forfeit(Machine machine)
    {
        world.Checks.Disturbances.Forfeit(machine);
        return machine.Daemon!.Core.Incarnation;
    }

    /// <summary>A wait by the slowest clock, with 300 ms for the verdict, and some rounds of any election.</summary>
    private long Bound(Machine victim, long wait)
    {
        bool elects = victim.Daemon is { Leads: true } || world.Plan.Quorum.TwoNode;
        long election = elects ? 6 * SimTime.Of(world.Plan.Timing.ElectionTimeoutMax) : 0;
        return (long)((wait + election + SimTime.Ms(300)) / SimClock.SlowestRate);
    }

    private void ExpectDown(Incarnation incarnation, long bound, string who) =>
        stage.Expect("L2", $"{who} is declared down", bound, () => world.Checks.Disturbances.IsDown(incarnation));
}
