using Cluster.Tests.DevCluster;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Benchmarks.Torture;

/// <summary>All that decides a round, except for the host's timing.</summary>
/// <param name="Cell">The work and the fault.</param>
/// <param name="Second">A passing fault on another machine, which overlaps the cell's.</param>
/// <param name="Engine">The consensus engine.</param>
/// <param name="Seed">Decides the delays, and how long passing faults last.</param>
public sealed record RoundPlan(Cell Cell, FaultKind Second, string Engine, int Seed)
{
    /// <summary>The values of <see cref="Second"/>. A blackout leaves no other machine.</summary>
    public static IReadOnlyList<FaultKind> SecondFaults { get; } =
        [.. Enum.GetValues<FaultKind>().Where(kind => kind != FaultKind.Blackout)];

    /// <summary>Its BMCs take time, fall silent and refuse.</summary>
    public bool HasSlowDevices { get; init; }

    /// <summary>Its machines also run the users that make resources move.</summary>
    public bool HasSlowLink => Cell.Fault == FaultKind.SlowLockLink || Second == FaultKind.SlowLockLink;

    /// <summary>The DotNext engine has no two-node mode, and one vote for each node.</summary>
    public static bool Supports(string engine, Cell cell) =>
        engine == Engines.BuiltIn || (cell.Shape != Shape.Two && cell.Work != Work.Votes);

    /// <summary>A number from <paramref name="least"/> to below <paramref name="limit"/>. Each purpose has its own.</summary>
    public int Draw(string purpose, int least, int limit)
    {
        ulong hash = Cell.Hash(purpose.Aggregate((ulong)Seed, (sum, letter) => unchecked((sum * 131) + letter)));
        return least + ((int)(hash >> 33) % (limit - least));
    }

    /// <summary>The options that select this round.</summary>
    public override string ToString() =>
        $"--cell {Cell}{(Second == FaultKind.None ? "" : $" --with {Cell.Word(Second)}")} --engine {Engine} --seed {Seed}"
        + (HasSlowDevices ? " --slow-devices" : "");
}
