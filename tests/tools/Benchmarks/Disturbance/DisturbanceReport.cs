using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Disturbance;

/// <summary>All that was measured in one run; the JSON file is this.</summary>
internal sealed class DisturbanceReport
{
    /// <summary>Raised when a field changes its meaning or is removed.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>The version of corosync; absent without it.</summary>
    public string? Corosync { get; init; }

    /// <summary>The tolerance that our daemons reported.</summary>
    public long? ToleranceMs { get; set; }

    public required IReadOnlyList<string> Method { get; init; }

    public List<DisturbanceRow> Rows { get; } = [];

    public RandomRow? Random { get; set; }

    public List<FailoverRow> Failovers { get; } = [];

    /// <summary>What could not be measured, and why. It is missing from the results.</summary>
    public List<string> Failures { get; } = [];

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>What disturbances have cost the healthy nodes.</summary>
/// <param name="LostNodes">Ours: declared down or powered off. corosync: missing from a quorate membership.</param>
/// <param name="LostLocks">Held locks that were lost; corosync has none.</param>
/// <param name="Stall">What was still missing a minute later; absent if the cluster recovered.</param>
internal sealed record Cost(int LostNodes, int LostLocks, string? Stall)
{
    public bool Survived => LostNodes == 0 && LostLocks == 0 && Stall is null;

    public Cost Plus(Cost other) => new(LostNodes + other.LostNodes, LostLocks + other.LostLocks, Stall ?? other.Stall);

    public override string ToString() => Survived ? "survives"
        : $"LOSES {LostNodes} node(s){(LostLocks > 0 ? $", {LostLocks} locks" : "")}"
            + (Stall is null ? "" : $"; STALLS: {Stall}");
}

/// <summary>One disturbance of one system.</summary>
/// <param name="Part">Its name for <c>--only</c>.</param>
/// <param name="Disturbance">What was done.</param>
/// <param name="System"><c>cluster</c> or <c>corosync</c>.</param>
/// <param name="Cost">Absent if the row does not apply to the system.</param>
/// <param name="Effect">The measurement which shows that the disturbance took effect, or why the row does not apply.</param>
internal sealed record DisturbanceRow(string Part, string Disturbance, string System, Cost? Cost, string Effect);

/// <summary>The random pauses and link cuts.</summary>
/// <param name="Seed">Repeats the choices.</param>
/// <param name="Planned">How many were to be made. A cluster that stalls gets no further ones.</param>
/// <param name="Rounds">Those that were made.</param>
internal sealed record RandomRow(int Seed, int Planned, IReadOnlyList<DisturbanceRow> Rounds)
{
    public Cost Cost => Rounds.Aggregate(new Cost(0, 0, null), (sum, round) => sum.Plus(round.Cost!));
}

/// <summary>The failures of a follower.</summary>
/// <param name="Fault"><c>power-off</c> or <c>hang</c>.</param>
/// <param name="System"><c>cluster</c> or <c>corosync</c>.</param>
/// <param name="Ms">Ours: until both managers have granted its locks. corosync: until a survivor reports it missing.</param>
internal sealed record FailoverRow(string Fault, string System, IReadOnlyList<double> Ms)
{
    public const string PowerOff = "power-off";
    public const string Hang = "hang";

    public double WorstMs => Ms.Max();
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(DisturbanceReport))]
internal sealed partial class DisturbanceJson : JsonSerializerContext;
