using Cluster.Consensus;
using Cluster.Fencing.Watchdog;
using Cluster.Membership;
using Cluster.Simulation.Disks;
using Cluster.Simulation.Worlds;
using Cluster.Storage;

namespace Cluster.Simulation;

/// <summary>A deliberate mistake that the checkers must catch: a checker that has never failed proves nothing.</summary>
/// <param name="Name">How it is called on the command line.</param>
/// <param name="Promise">The promise, or the known bug, that it is about.</param>
/// <param name="Mistake">What is done wrong.</param>
internal sealed partial record Mutant(string Name, string Promise, string Mistake)
{
    /// <summary>The product as it is.</summary>
    public static readonly Mutant None = new("none", "", "");

    /// <summary>The kind of world that shows it soonest; null for any.</summary>
    public bool? InConsensus => Cell is not null ? null : NeedsTolerance ? false
        : Membership != MembershipMutations.None || Restart != RestartMutations.None || Kernel != KernelMutations.None || Forgetting != ForgettingMutations.None || Petting != PettingMutations.None || TrustsAddresses || TrustsSharedIdentities ? false : Raft != RaftMutations.None || FencerLies ? true : null;

    /// <summary>What it may break, one by one.</summary>
    public IReadOnlyList<string> Promises => Promise.Split(", ");

    /// <summary>The rules by which it counts as caught: its promises, unless it names others.</summary>
    public IReadOnlyList<string> Rules { get => field ?? Promises; init; }

    /// <summary>What the violation must contain, where one rule fails for several reasons.</summary>
    public string Symptom { get; init; } = "";

    public RaftMutations Raft { get; init; }

    public MembershipMutations Membership { get; init; }

    public PettingMutations Petting { get; init; }

    /// <summary>True for a mistake that only shows with watchdogs; null leaves them to the seed.</summary>
    public bool? Guarded => Petting == PettingMutations.None ? null : true;

    public StorageMutations Storage { get; init; }

    public DiskMutations Disk { get; init; }

    /// <summary>The class of whole clusters that shows it soonest; null for any.</summary>
    public SeedClass? World { get; init; }

    /// <summary>Which worlds of that class show it at all; null for any.</summary>
    public Func<SeedPlan, bool>? Suits { get; init; }

    /// <summary>In the consensus world: who has the other of two voters stopped vouches for it without having done so.</summary>
    public bool FencerLies { get; init; }

    /// <summary>In whole clusters: who carries out an attempt does not ask a device whose machine's it is.</summary>
    public bool TrustsAddresses { get; init; }

    /// <summary>The seeds to try it on, from <paramref name="first"/> on.</summary>
    public IEnumerable<ulong> Seeds(ulong first)
    {
        ulong end = InConsensus == true ? SeedRun.FirstWithTolerance : ulong.MaxValue;
        first = NeedsReceipts && !SeedRun.HasReceipts(first) ? SeedRun.FirstWithReceipts : first;
        first = NeedsSessions ? SeedRun.WithSessions(first) : first;
        first = NeedsTolerance ? SeedRun.WithTolerance(first) : first;
        for (ulong seed = NeedsLocks ? SeedRun.WithLocks(first) : first; seed < end; seed++)
        {
            if (Fits(seed))
            {
                yield return seed;
            }
        }
    }

    /// <summary>Whether a run with it broke what it is meant to break.</summary>
    public bool ShowsIn(SeedResult result) =>
        result.Rule is { } rule && Rules.Contains(rule) && result.What.Contains(Symptom, StringComparison.Ordinal);

    private bool Fits(ulong seed)
    {
        if (InConsensus is bool consensus && SeedRun.IsConsensus(seed) != consensus)
        {
            return false;
        }

        return World is null
            || (new SeedPlan(seed, Guarded) is var plan
                && plan.Class == World && plan.Mishap == Mishap && Suits?.Invoke(plan) != false);
    }

    public static Mutant? Find(string name)
    {
        foreach (Mutant mutant in All)
        {
            if (mutant.Name == name)
            {
                return mutant;
            }
        }

        return null;
    }
}
