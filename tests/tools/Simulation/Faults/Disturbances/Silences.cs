using Cluster.Simulation.Holders;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Power;
using Cluster.Simulation.Worlds;

namespace Cluster.Simulation.Faults;

/// <summary>The disturbances that must cost nothing (L5).</summary>
internal sealed class Silences(World world, Stage stage)
{
    private RandomStream Random => stage.Random;

    public void Pause(Machine victim) => Endure(victim, Random.Chance(0.5) ? victim.Pause : victim.PauseProcess);

    public void Cut(Machine victim) => Endure(victim, span => stage.CutOff(victim, span, isOneWay: Random.Chance(0.4)));

    public void Crash(Machine victim) => Endure(victim, span => victim.CrashProcess(span));

    public void TwoPauses(Machine victim)
    {
        foreach (Machine machine in (Machine[])[victim, stage.Other(victim)])
        {
            long span = stage.JustUnder(stage.Tolerance);
            machine.Pause(span);
            if (Random.Chance(0.6))
            {
                // As in a live migration, its packets are dropped instead of queued.
                stage.CutOff(machine, span);
            }

            stage.Wait(span - Random.LogMs(1, 1_000));
        }
    }

    public void Series(Machine victim)
    {
        for (int round = 0; round < 7; round++)
        {
            Endure(victim, victim.Pause);
            stage.Wait(stage.Tolerance * 3 / 4);
        }
    }

    /// <summary>Time without quorum does not count, and then the latecomers have the startup grace.</summary>
    public void Outage(Machine latecomer)
    {
        // A latecomer must be heard within the grace, which takes a few heartbeats.
        long grace = Math.Max(stage.Tolerance, SimTime.Of(stage.Settings.Timing.StartupGrace) - SimTime.Ms(200));
        long late = stage.JustUnder(grace);
        long back = grace + Random.Ms(500, 3_000);
        Machine[] order = [.. world.Members.OrderBy(machine => machine == latecomer ? ulong.MaxValue : Random.Next())];
        int majority = (order.Length / 2) + 1;
        foreach (Machine machine in order[..majority])
        {
            back += Random.LogMs(1, 3_000);
            stage.CutOff(machine, back);
        }

        foreach (Machine machine in order[majority..])
        {
            stage.CutOff(machine, back + (machine == latecomer ? late : (long)Random.Between(0, late)));
        }

        stage.Wait(back + late);
    }

    public void Maintenance(Machine victim)
    {
        stage.SetMaintenance(victim, isOn: true);
        Endure(victim, victim.Pause, (2 * stage.Tolerance) + Random.Ms(5_000, 12_000));
        stage.Settle();
        stage.SetMaintenance(victim, isOn: false);
    }

    public void PausedReadsOff(Machine victim)
    {
        List<Bmc> devices = [.. victim.Bmcs];
        devices.ForEach(bmc => bmc.ReportsPausedAsOff = true);
        Endure(victim, victim.Pause);
        devices.ForEach(bmc => bmc.ReportsPausedAsOff = false);
    }

    public void UnearnedOff(Machine victim)
    {
        List<Bmc> devices = [.. victim.Bmcs];
        devices.ForEach(bmc => bmc.Fault = BmcFault.AlwaysOff);
        if (world.Plan.Devices.IsReplicated)
        {
            // Long enough for a probe, and for the node to answer after it.
            stage.Wait(SimTime.Ms((1.5 * world.Plan.Devices.ProbeEveryMs) + 1_000));
        }
        else
        {
            devices.ForEach(bmc => bmc.FileVersion++);
        }

        Endure(victim, victim.Pause);
        devices.ForEach(bmc => bmc.Fault = BmcFault.None);
    }

    public void OneSupplyOff(Machine victim)
    {
        victim.SwitchOff(victim.Bmcs[0], "a fuse", isWanted: false);
        Endure(victim, victim.Pause);
        victim.RestoreSupplies();
    }

    public void Change(Machine victim)
    {
        stage.ChangeTolerance(TolerancePlan.Draw(Random, world.Plan.Class));
        stage.Settle();
        Pause(victim);
    }

    /// <summary>Now and then a lock manager restarts meanwhile, so that its group waits for the silent node.</summary>
    private void Endure(Machine victim, Action<long> silence, long? length = null)
    {
        bool keepsLeader = !world.Plan.Quorum.TwoNode && world.Leader != victim;
        long span = length ?? stage.JustUnder(stage.Tolerance);
        silence(span);
        if (Random.Chance(0.3) && stage.Other(victim).Holders is [ToyLockHolder holder, ..])
        {
            world.Checks.Disturbances.Forfeit(holder);
            world.After(Random.LogMs(1, 1_400), () => holder.Exit("it is restarted"));
        }

        stage.Wait(span, keepsLeader ? () => RequireOthersUnfrozen(victim) : null);
    }

    private void RequireOthersUnfrozen(Machine victim)
    {
        Machine? frozen =
            world.Members.FirstOrDefault(each => each != victim && each.Daemon!.Core.LeaseDeadline <= each.Clock.Now);
        if (frozen is not null)
        {
            throw new ViolationException("L3", $"{frozen.Name} has no lease, but only the follower {victim.Name} is silent");
        }
    }
}
