namespace Cluster.Fencing.Watchdog;

/// <summary>
/// Whether a watchdog may be petted now. What the others count on (S3): a machine whose lease is over is not petted any more, so that it is reset within a time that they can wait
/// out. Pure; used by one thread.
/// </summary>
/// <remarks>
/// <para>It may be petted in these states, and in no other:</para>
/// <para>1. <em>Nothing on the machine can hold anything</em>: the node is no member, or is one that has never had a lease in its present life, and no life of this process was lost
/// before. Whoever takes such a machine for stopped gives nothing away that is held. (Without this, a cluster that waits for all its nodes would reset those that came first.)</para>
/// <para>2. <em>Its lease holds</em>, by the clock, at this very moment. A lease that comes back in time is one that the leader granted anew, so nobody has declared this life down, and
/// nobody will before it is over again.</para>
/// <para>3. Where poison-pill devices are configured: a majority of them was read lately, and no pill was there; see <see cref="IPillGuard"/>. The others do not count on the lease of
/// such a machine, but on the pill.</para>
/// <para>And in none of them when the core does not move: leases, groups and farewells are decided there, and what was true when it stood still may not be true any more.</para>
/// <para>Once a life of this process was lost (declared down, fenced, removed, replaced), a machine without poison-pill devices is never petted again: the others wait for its reset,
/// or have done so already.</para>
/// </remarks>
/// <param name="patience">For how long the core may stand still.</param>
/// <param name="pills">Where poison pills are looked for; null for nowhere.</param>
/// <param name="mutations">Never set in production.</param>
internal sealed class PettingRule(TimeSpan patience, IPillGuard? pills, PettingMutations mutations = PettingMutations.None)
{
    private long? _beats;
    private TimeSpan _movedAt;
    private PetVerdict _last = PetVerdict.HoldsNothing;

    /// <summary>Whether a verdict lets the watchdog be petted.</summary>
    public static bool Allows(PetVerdict verdict) => verdict is PetVerdict.HasLease or PetVerdict.HoldsNothing or PetVerdict.ReadsDisks;

    /// <param name="vitals">What is true.</param>
    /// <param name="now">The time, by the clock of <see cref="WatchdogVitals.LeaseEndsAt"/>, read after the vitals.</param>
    public PetVerdict Judge(in WatchdogVitals vitals, TimeSpan now)
    {
        var moved = vitals.LoopBeats is not { } beats || beats != _beats;
        if (moved)
        {
            _beats = vitals.LoopBeats;
            _movedAt = now;
        }

        if (Mutants.IsOn(mutations, PettingMutations.PetsWhileStuck) && !moved)
        {
            return _last;
        }

        return _last = JudgeNow(vitals, now);
    }

    private PetVerdict JudgeNow(in WatchdogVitals vitals, TimeSpan now)
    {
        if (pills is { IsPoisoned: true })
        {
            return PetVerdict.Poisoned;
        }

        if (Mutants.IsOn(mutations, PettingMutations.PetsWithoutLease))
        {
            return PetVerdict.HasLease;
        }

        if (now - _movedAt > patience)
        {
            return PetVerdict.CoreStuck;
        }

        if (vitals.HoldsNothing)
        {
            return PetVerdict.HoldsNothing;
        }

        var reads = pills is not null && pills.ReadsMajority(now);
        if (vitals.LostLife)
        {
            // A later life of this process may have a lease; what the lost one held is stopped by a pill, or not at all.
            return reads ? PetVerdict.ReadsDisks : PetVerdict.LostLife;
        }

        return now < vitals.LeaseEndsAt ? PetVerdict.HasLease : reads ? PetVerdict.ReadsDisks : PetVerdict.NoLease;
    }
}
