using Cluster.Simulation.Matrix;
using Cluster.Simulation.Raft;

namespace Cluster.Simulation;

/// <summary>Runs one seed in the kind of world that the seed decides: odd seeds have only consensus, even ones the whole membership.</summary>
internal static class SeedRun
{
    /// <summary>From here on every seed is a whole cluster whose lock managers run the real lock core.</summary>
    public const ulong FirstWithLocks = 10_000_000_000_000;

    /// <summary>From here on every seed is a whole cluster with a tolerance, and likewise among those with real locks.</summary>
    public const ulong FirstWithTolerance = FirstWithLocks / 2;

    /// <summary>From here on, with real locks and a tolerance, one lock manager serves client processes as lockd does.</summary>
    public const ulong FirstWithSessions = (2 * FirstWithLocks) + FirstWithTolerance;

    /// <summary>From here on, the nodes exchange receipts, by which they recognise a rolled-back disk.</summary>
    public const ulong FirstWithReceipts = 800_000_000;

    /// <summary>From here on, for as many seeds again, and likewise in each later range, the fence devices are slow.</summary>
    public const ulong FirstWithSlowDevices = 1_000_000_000_000;

    public static bool HasSlowDevices(ulong seed) => seed % FirstWithTolerance / FirstWithSlowDevices == 1;

    /// <summary>The seed itself if it has slow devices, or else the one of that number among those that do.</summary>
    public static ulong WithSlowDevices(ulong seed) =>
        seed - (seed % FirstWithTolerance) + FirstWithSlowDevices + (seed % FirstWithSlowDevices);

    /// <summary>Also among the seeds with a tolerance, real locks or sessions. The first rough ones hunt mutants.</summary>
    public static bool HasReceipts(ulong seed) =>
        seed % FirstWithTolerance is (>= FirstWithReceipts and < RaftPlan.FirstRoughSeed) or >= RaftPlan.FirstRoughSeed + 4000;

    public static bool HasSessions(ulong seed) => seed >= FirstWithSessions && HasTolerance(seed);

    /// <summary>The seed itself if it has sessions, or else the one of that number among those that do.</summary>
    public static ulong WithSessions(ulong seed) => HasSessions(seed) ? seed : FirstWithSessions + (seed % FirstWithTolerance);

    public static bool HasTolerance(ulong seed) => seed % FirstWithLocks >= FirstWithTolerance;

    /// <summary>The seed itself if it has a tolerance, or else the one of that number among those that do.</summary>
    public static ulong WithTolerance(ulong seed) => HasTolerance(seed) ? seed : FirstWithTolerance + seed;

    /// <summary>The seed itself if it has real locks, or else the one of that number among those that do.</summary>
    public static ulong WithLocks(ulong seed) => seed < FirstWithLocks ? FirstWithLocks + seed : seed;

    /// <param name="seed">Decides everything.</param>
    /// <param name="mutant">A mistake to make, or <see cref="Mutant.None"/>.</param>
    /// <param name="lines">How many lines of the trace to keep as text.</param>
    public static SeedResult Run(ulong seed, Mutant mutant, int lines = 0) =>
        mutant.Cell is { } cell ? CellRun.Run(cell, seed, mutant, lines, mutant.IsOfForecast).Run
        : IsConsensus(seed) ? RaftSeedRun.Run(seed, mutant, lines)
        : MembershipSeedRun.Run(seed, mutant, lines);

    /// <summary>The same world in which a mistake was made, without the mistake: what breaks here too says nothing of the mistake.</summary>
    public static SeedResult RunWithout(Mutant mutant, ulong seed) =>
        mutant.Cell is { } cell ? CellRun.Run(cell, seed, Mutant.None, checksForecast: mutant.IsOfForecast).Run
        : IsConsensus(seed) ? RaftSeedRun.Run(seed, Mutant.None, lines: 0)
        : MembershipSeedRun.Run(seed, Mutant.None, guarded: mutant.Guarded);

    /// <summary>True when the world of a seed has only consensus.</summary>
    public static bool IsConsensus(ulong seed) => seed % 2 == 1 && seed < FirstWithTolerance;
}
