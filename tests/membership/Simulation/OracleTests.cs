using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Tests;

/// <summary>Each exception to L7 excuses what it names, and no more.</summary>
public sealed class OracleTests
{
    private static readonly string[] s_everyCause = [.. Enum.GetValues<Excuse>().SelectMany(WaysOut.CausesOf)];
    private static readonly MachineObservation s_blocked = new("blocked") { SaysHealthy = false, Advises = s_everyCause };
    private static readonly MachineObservation s_idle = s_blocked with { Name = "idle", TakesLocks = true };
    private static readonly MachineObservation s_busy = s_idle with { Name = "busy", RunsService = true };
    private static readonly MachineObservation s_hung = new("hung") { Fault = FaultKind.Hang, FaultLasts = true };

    [Fact]
    public void Only_a_minority_may_stall()
    {
        AssertExcused(Excuse.NoMajority, s_blocked, s_hung, new("stopped") { IsStopped = true });
        AssertBreach(Breach.LocksBlocked, s_blocked, s_hung, s_blocked with { IsDrained = true });
    }

    [Fact]
    public void Advice_on_something_else_is_no_way_out()
    {
        MachineObservation stopped = new("stopped") { IsStopped = true };

        AssertBreach(Breach.NoWayOut, s_blocked with { Advises = ["fence-degraded", "service-waiting"] }, s_hung, stopped);
        AssertExcused(Excuse.NoMajority, s_blocked with { Advises = ["no-quorum"] }, s_hung, stopped);
        Assert.Empty(s_everyCause.Except(Api.Contract.AttentionCauses.All));
    }

    [Fact]
    public void One_of_two_goes_on_unless_it_has_booted_alone()
    {
        AssertExcused(Excuse.NoMajority, s_blocked with { HasBootedSinceFault = true }, s_hung);
        AssertBreach(Breach.LocksBlocked, s_blocked, s_hung);
    }

    [Fact]
    public void A_confirmed_machine_excuses_nothing() => AssertBreach(
        Breach.LocksNotFreed, s_hung with { IsInMaintenance = true, IsOwnLockStuck = true, IsConfirmed = true }, s_busy, s_idle);

    [Theory]
    [InlineData(FaultKind.LockdHang)]
    [InlineData(FaultKind.BlockedLockPort)]
    [InlineData(FaultKind.SupervisorHang)]
    public void A_machine_whose_daemon_answers_keeps_its_power(FaultKind fault) =>
        AssertBreach(Breach.WrongPowerOff, s_idle with { Fault = fault, WasPoweredOff = true }, s_busy, s_idle);

    [Theory]
    [InlineData(FaultKind.SupervisorDeath, true)]
    [InlineData(FaultKind.SupervisorHang, true)]
    [InlineData(FaultKind.LockdDeath, false)]
    public void A_machine_that_goes_down_as_its_supervisor_fails_may_be_fenced(FaultKind fault, bool passes)
    {
        MachineObservation fenced = s_idle with { Fault = fault, WentDownUnsupervised = true, WasPoweredOff = true };

        Assert.Equal(passes, Oracle.Judge(new Observation([fenced, s_busy, s_idle])).Passes);
    }

    [Fact]
    public void Maintenance_excuses_only_the_locks_of_that_node()
    {
        MachineObservation awaited = s_hung with { IsInMaintenance = true, IsOwnLockStuck = true };

        AssertExcused(Excuse.InMaintenance, awaited, s_busy, s_idle);
        AssertBreach(Breach.LocksBlocked, awaited, s_busy, s_blocked);
        AssertBreach(Breach.LocksNotFreed, awaited, s_busy, s_idle, s_idle, s_hung with { IsOwnLockStuck = true });
    }

    [Fact]
    public void Of_two_nodes_only_the_one_in_maintenance_may_wait_for_the_other()
    {
        AssertExcused(Excuse.InMaintenance, s_blocked with { IsInMaintenance = true }, s_hung);
        AssertBreach(Breach.LocksBlocked, s_blocked with { IsInMaintenance = true }, s_hung with { IsOn = false });
        AssertBreach(Breach.LocksBlocked, s_blocked, s_hung with { IsInMaintenance = true });
    }

    [Fact]
    public void An_unprepared_maintenance_excuses_other_names_only_while_its_node_is_faulty()
    {
        MachineObservation awaited = s_hung with { IsInMaintenance = true, IsUnprepared = true };

        AssertExcused(Excuse.Unprepared, awaited, s_busy, s_blocked);
        AssertBreach(Breach.LocksBlocked, awaited with { FaultLasts = false, TakesLocks = true }, s_busy, s_blocked);
    }

    [Fact]
    public void The_winner_of_a_race_must_work_even_if_the_loser_had_a_passing_fault()
    {
        MachineObservation winner = s_busy with { Fault = FaultKind.OneWayCut, FaultLasts = true };
        MachineObservation loser = s_blocked with { Fault = FaultKind.DaemonDeath, WasPoweredOff = true };

        AssertExcused(Excuse.TwoNodeRace, winner, loser);
        AssertBreach(Breach.LocksBlocked, winner with { TakesLocks = false }, loser);
        AssertBreach(Breach.LocksBlocked, winner with { FaultLasts = false }, loser);
    }

    [Fact]
    public void A_dead_device_excuses_only_a_machine_that_needs_a_fence()
    {
        MachineObservation stuck = s_idle with { Fault = FaultKind.DeadBmc, FaultLasts = true, IsOwnLockStuck = true };

        AssertExcused(Excuse.NoEvidence, stuck with { IsStopped = true }, s_busy, s_idle);
        AssertBreach(Breach.LocksNotFreed, stuck, s_busy, s_idle);
    }

    [Fact]
    public void A_service_stops_only_without_a_place()
    {
        AssertExcused(Excuse.NoPlace, s_blocked with { IsDrained = true }, s_hung);
        AssertBreach(Breach.ServiceDown, s_idle, s_hung);
    }

    [Fact]
    public void A_service_stays_without_its_condition_only_without_another_place()
    {
        AssertExcused(Excuse.NoPlace, s_busy with { LacksCondition = true }, s_hung);
        AssertBreach(Breach.ServiceDown, s_busy with { LacksCondition = true }, s_idle);
    }

    [Fact]
    public void A_sound_node_may_lose_a_race_only_to_its_one_working_peer()
    {
        MachineObservation winner = s_busy with { Fault = FaultKind.Cut, FaultLasts = true };
        MachineObservation loser = s_blocked with { WasPoweredOff = true };

        AssertExcused(Excuse.TwoNodeRace, winner, loser);
        AssertExcused(Excuse.TwoNodeRace, winner with { Fault = FaultKind.BlockedLockPort }, s_blocked);
        AssertBreach(Breach.WrongPowerOff, winner with { IsDrained = true }, loser);
        AssertBreach(Breach.WrongPowerOff, winner, loser, s_idle);
        AssertExcused(Excuse.TwoNodeRace, winner with { IsDrained = true }, loser with { WasPoweredOffBeforeWork = true });
    }

    [Fact]
    public void The_sound_end_of_a_lock_link_may_give_way_only_without_a_witness()
    {
        MachineObservation broken = s_busy with { Fault = FaultKind.BlockedLockPort, FaultLasts = true };

        AssertExcused(Excuse.TwoNodeRace, broken, s_blocked, new("stopped") { IsStopped = true });
        AssertBreach(Breach.LocksBlocked, broken, s_blocked, s_blocked with { IsArbiter = true });
    }

    [Fact]
    public void An_unproven_device_excuses_only_a_machine_that_has_lost_power()
    {
        MachineObservation dead = s_hung with { Fault = FaultKind.PowerLoss, IsOn = false, HasUnprovenDevice = true };

        AssertExcused(Excuse.UnprovenDevice, dead with { HadService = true, IsOwnLockStuck = true }, s_blocked, s_blocked);
        AssertBreach(Breach.ServiceDown, dead, s_blocked, s_blocked);
        AssertBreach(Breach.LocksBlocked, dead with { WasPoweredOff = true }, s_blocked, s_blocked);
        AssertBreach(Breach.LocksNotFreed, dead, s_busy, s_blocked with { IsOwnLockStuck = true });
        AssertBreach(Breach.LocksBlocked, dead with { HasUnprovenDevice = false }, s_blocked, s_blocked);
        AssertBreach(Breach.LocksBlocked, s_hung with { HasUnprovenDevice = true }, s_blocked, s_blocked);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_old_level_excuses_only_that_the_broken_end_of_a_lock_link_stays(bool isServing)
    {
        MachineObservation broken = s_busy with { Fault = FaultKind.BlockedLockPort, FaultLasts = true, TakesLocks = isServing };

        Assert.Equal(isServing, Oracle.Judge(new Observation([broken, s_blocked, s_blocked]) { IsAtOldLevel = true }).Passes);
    }

    [Fact]
    public void A_lockd_that_cannot_start_excuses_only_the_locks_of_its_living_clients_unless_the_level_is_old()
    {
        MachineObservation dead = s_blocked with { Fault = FaultKind.LockdDeath, FaultLasts = true, IsOwnLockStuck = true };
        MachineObservation outlived = dead with { HasOutlivedLockd = true };

        AssertExcused(Excuse.NoLockd, outlived, s_busy, s_idle);
        AssertBreach(Breach.LocksNotFreed, dead, s_busy, s_idle);
        AssertBreach(Breach.LocksBlocked, outlived, s_busy, s_blocked);
        Assert.True(Oracle.Judge(new Observation([outlived, s_busy, s_blocked]) { IsAtOldLevel = true }).Passes);
    }

    [Theory]
    [InlineData(FaultKind.Blackout, true, true)]
    [InlineData(FaultKind.Blackout, false, false)]
    [InlineData(FaultKind.PowerLoss, true, false)]
    public void Wait_for_all_excuses_only_a_cold_start(FaultKind fault, bool isSet, bool passes)
    {
        MachineObservation off = s_hung with { Fault = fault, IsOn = false };

        Assert.Equal(passes, Oracle.Judge(new Observation([off, s_blocked, s_blocked]) { WaitsForAll = isSet }).Passes);
    }

    [Fact]
    public void A_slow_link_excuses_no_lost_request_no_lock_without_a_holder_and_no_loss_of_power()
    {
        MachineObservation slow = s_busy with { Fault = FaultKind.SlowLockLink };

        AssertBreach(Breach.NoAnswer, slow with { UnansweredLock = "a" }, s_idle, s_idle);
        AssertBreach(Breach.LocksNotFreed, slow, s_idle with { OwnerlessLock = "a" }, s_idle);
        AssertBreach(Breach.WrongPowerOff, slow with { WasPoweredOff = true }, s_idle, s_idle);
        AssertExcused(
            Excuse.InMaintenance,
            slow with { OwnerlessLock = "a", SaysHealthy = false, Advises = s_everyCause },
            s_idle,
            s_hung with { IsInMaintenance = true });
    }

    [Fact]
    public void Nothing_excuses_a_second_copy_or_a_bad_answer() => Assert.Equal(
        [Breach.ServiceTwice, Breach.FalseAnswer, Breach.NoAnswer],
        Oracle.Judge(new Observation([s_hung]) { IsShutDown = true, ServiceRanTwice = true, FalseAnswer = "a", Unanswered = "b" })
            .Breaches.Select(breach => breach.Kind));

    private static void AssertExcused(Excuse rule, params MachineObservation[] machines) =>
        Assert.Equal($"excused: {Cell.Word(rule)}", Judge(machines).ToString());

    private static void AssertBreach(Breach kind, params MachineObservation[] machines) =>
        Assert.Contains(Judge(machines).Breaches, breach => breach.Kind == kind);

    private static Judgement Judge(MachineObservation[] machines) =>
        Oracle.Judge(new Observation(machines) { IsTwoNode = machines.Length == 2 });
}
