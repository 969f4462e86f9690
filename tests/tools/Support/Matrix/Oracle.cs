namespace Cluster.Tests.Support.Matrix;

/// <summary>L7 from the user's side. Excuses follow from what was done to the machines, not from the status.</summary>
public static class Oracle
{
    /// <summary>How soon after the work and the fault everything must work again, with the default timing.</summary>
    public static TimeSpan Limit { get; } = TimeSpan.FromSeconds(120);

    /// <summary>Judges one moment. A harness observes until it passes and stays so, or is final, or the limit is over.</summary>
    public static Judgement Judge(Observation seen)
    {
        List<(Breach Kind, string Text)> breaches = [];
        List<Excuse> excuses = [];
        IReadOnlyList<MachineObservation> all = seen.Machines;
        Note(seen.ServiceRanTwice, Breach.ServiceTwice, "the service ran on two machines");
        Note(seen.FalseAnswer is not null, Breach.FalseAnswer, $"{seen.FalseAnswer}");
        foreach (MachineObservation machine in all.Where(each => each.WasPoweredOff))
        {
            // A loser stays behind the cut, even if a fault of its own has passed.
            Excuse? race = LostRace(seen, machine) ? Excuse.TwoNodeRace : null;
            bool counts = !MayLosePower(machine) || (race is not null && !machine.FaultLasts);
            Note(counts, Breach.WrongPowerOff, $"{machine.Name} was powered off", race);
        }

        Note(seen.Unanswered is not null, Breach.NoAnswer, $"{seen.Unanswered} has not ended");
        if (seen.IsShutDown)
        {
            return new Judgement(breaches, excuses);
        }

        // The winner of a race goes on in place of the loser, whichever of them has the broken cable.
        // A new node can't join across that cable either.
        if (excuses.Contains(Excuse.TwoNodeRace) && all.Any(each => each.FaultLasts))
        {
            all = [.. all.Select(each => each with { Fault = FaultKind.Cut, FaultLasts = each.WasPoweredOff || each.HasNoVote })];
        }

        Excuse? outage = Outage(all, seen.IsTwoNode) ?? ColdWait(seen);
        Excuse? halt = all.Select(each => seen.IsAtOldLevel && each.HasOutlivedLockd ? Excuse.OldLevel : Halt(each))
            .FirstOrDefault(excuse => excuse is not null);
        Excuse? wait = all.Where(each => each.HadService || !IsUnproven(each)).Select(Wait)
            .FirstOrDefault(excuse => excuse is not null);

        // Any machine may hold or master a name that all use.
        Excuse? shared = all.Select(each => Wait(each) ?? (each.HasOutlivedLockd ? Excuse.NoLockd : null))
            .FirstOrDefault(excuse => excuse is not null);
        bool hasBrokenEndWon = all.Any(each => each is { Fault: FaultKind.BlockedLockPort, FaultLasts: true, TakesLocks: true });
        Excuse? tie = !hasBrokenEndWon ? null
            : all.Count(each => !each.IsAbsent) == 2 ? Excuse.TwoNodeRace
            : seen.IsAtOldLevel ? Excuse.OldLevel
            : null;
        MachineObservation[] workers = [.. all.Where(each => each.IsOnDuty && each.IsSound)];
        bool hasLockers = workers.Any(each => !each.IsLockdStopped);
        bool hasPlace = workers.Any(each => !each.LacksCondition);
        bool isServed = all.Any(each => each.RunsService);
        foreach (MachineObservation machine in workers.Where(each => !each.IsLockdStopped))
        {
            Note(!machine.TakesLocks, Breach.LocksBlocked, $"{machine.Name} can't take unused names", outage ?? halt ?? tie);
            Note(machine.UnansweredLock is not null, Breach.NoAnswer,
                $"the request of {machine.Name} for {machine.UnansweredLock} has no answer", outage ?? shared ?? tie);
            Note(machine.OwnerlessLock is not null, Breach.LocksNotFreed,
                $"the lock {machine.OwnerlessLock} has outlived its holder, and {machine.Name} waits", outage ?? shared ?? tie);
        }

        foreach (MachineObservation machine in all.Where(each => each.IsOwnLockStuck))
        {
            // A lock space that waits takes no lock from a sound holder, but hands none on.
            bool hasLostIt = machine.HasBootedSinceFault || machine.Fault != FaultKind.None
                || (seen.IsTwoNode && all.Any(each => each.IsAbsent));
            Excuse? excuse = outage ?? Wait(machine) ?? (machine.HasOutlivedLockd ? Excuse.NoLockd : hasLostIt ? halt : null);
            Note(hasLockers, Breach.LocksNotFreed, $"the lock of {machine.Name} is stuck", excuse);
        }

        Note(!isServed, Breach.ServiceDown, "the service runs nowhere", outage ?? (hasPlace ? wait : Excuse.NoPlace));

        // Without a supervisor, a service runs on unchecked.
        bool isMisplaced = all.Any(each => each is { RunsService: true, LacksCondition: true }
            and not { Fault: FaultKind.SupervisorDeath, FaultLasts: true });
        Note(isMisplaced, Breach.ServiceDown, "the service lacks its condition", outage ?? (hasPlace ? null : Excuse.NoPlace));

        MachineObservation[] asked = [.. all.Where(each => !each.IsAbsent && each.SaysHealthy is not null)];
        bool works = isServed && !(hasLockers && all.Any(each => each.IsOwnLockStuck))
            && all.All(each => each.TakesLocks || !each.IsOnDuty || each.IsLockdStopped);
        if (asked.Length > 0)
        {
            Note(!works && asked.All(each => each.SaysHealthy == true), Breach.FalselyHealthy, "all nodes say healthy");
            foreach (Excuse excuse in excuses.Distinct().Where(each => each != Excuse.TwoNodeRace).ToArray())
            {
                bool isAdvised = asked.Any(each => each.Advises.Intersect(WaysOut.CausesOf(excuse)).Any());
                Note(!isAdvised, Breach.NoWayOut, $"no status says what to do about {Cell.Word(excuse)}");
            }
        }

        return new Judgement(breaches, [.. excuses.Distinct()]);

        void Note(bool isWrong, Breach kind, string text, Excuse? excuse = null)
        {
            if (isWrong && excuse is { } rule)
            {
                excuses.Add(rule);
            }
            else if (isWrong)
            {
                breaches.Add((kind, text));
            }
        }
    }

    /// <summary>L8: a machine whose daemon answers keeps its power, unless no supervisor is left to finish a stop.</summary>
    private static bool MayLosePower(MachineObservation machine) => machine.IsFenceRequested
        || machine is { Fault: FaultKind.SupervisorDeath, FaultLasts: true }
        || machine is { Fault: FaultKind.SupervisorDeath or FaultKind.SupervisorHang, WentDownUnsupervised: true }
        || machine.Fault is FaultKind.PowerLoss or FaultKind.Blackout or FaultKind.Hang or FaultKind.Cut or FaultKind.OneWayCut
            or FaultKind.HungDisk or FaultKind.DaemonDeath or FaultKind.DaemonHang;

    private static bool LostRace(Observation seen, MachineObservation loser) =>
        (seen.IsTwoNode || loser.WasPoweredOffAsOneOfTwo) && seen.Machines.Concat(seen.Removed).Any(winner =>
            winner is { Fault: FaultKind.Cut or FaultKind.OneWayCut } and ({ WasPoweredOff: false } or { IsFenceRequested: true })
            && (loser.IsDrained || loser.WasPoweredOffBeforeWork || winner.HadSilentDevice
                || !(winner.IsDrained || winner.IsInMaintenance)));

    /// <summary>Why nothing at all has to work. One of two nodes is a majority once the other is known to be stopped.</summary>
    private static Excuse? Outage(IReadOnlyList<MachineObservation> all, bool isTwoNode)
    {
        MachineObservation[] voters = [.. all.Where(each => !each.HasNoVote)];
        MachineObservation[] present = [.. voters.Where(each => !each.IsAbsent && (each.IsOn || !each.IsFenceRequested))];
        if (isTwoNode && present is [{ HasBootedSinceFault: false } survivor])
        {
            // A new daemon can't know what a peer did that it has never heard.
            if (survivor.Fault is FaultKind.DaemonDeath or FaultKind.DaemonHang
                && voters.Any(each => each is { IsFenceRequested: true, IsOn: false }))
            {
                return Excuse.NoMajority;
            }

            bool mayPeerRun = voters.Any(each => each.IsAbsent && each.IsOn);
            return survivor.IsInMaintenance && mayPeerRun ? Excuse.InMaintenance
                : all.Select(Wait).FirstOrDefault(rule => rule == Excuse.NoEvidence);
        }

        return 2 * present.Sum(each => each.Votes) <= voters.Sum(each => each.Votes) ? Excuse.NoMajority : null;
    }

    private static Excuse? ColdWait(Observation seen) =>
        seen.WaitsForAll && seen.Machines.Any(each =>
            each is { Fault: FaultKind.Blackout, FaultLasts: true, IsOn: false, IsStopped: false, HasNoVote: false })
            ? Excuse.WaitForAll
            : null;

    private static bool IsUnproven(MachineObservation machine) =>
        machine is { HasUnprovenDevice: true, IsConfirmed: false, IsOn: false, IsAbsent: true, IsArbiter: false }
        && (!machine.WasPoweredOff || machine.WasRedefinedDuringFence);

    /// <summary>Why the whole lock space may wait for a machine.</summary>
    private static Excuse? Halt(MachineObservation machine) => Wait(machine) switch
    {
        Excuse.UnprovenDevice => Excuse.UnprovenDevice,
        Excuse.InMaintenance when machine.IsUnprepared => Excuse.Unprepared,
        _ => null,
    };

    /// <summary>Why what a machine held may stay blocked.</summary>
    private static Excuse? Wait(MachineObservation machine) => machine switch
    {
        { IsConfirmed: true } => null,
        { IsInMaintenance: true } when machine.IsAbsent || !machine.IsSound => Excuse.InMaintenance,
        { Fault: FaultKind.DeadBmc, FaultLasts: true } when machine.IsAbsent || machine.IsFenceRequested => Excuse.NoEvidence,
        _ when IsUnproven(machine) => Excuse.UnprovenDevice,
        _ => null,
    };
}
