using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Kernel;

/// <summary>All that was measured in one run; the JSON file is this.</summary>
internal sealed class KernelReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>The guests' kernel.</summary>
    public required string GuestKernel { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public List<KernelRow> Systems { get; } = [];

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>The results of one system.</summary>
/// <param name="System"><c>cluster</c>, or <c>corosync</c> with dlm_controld.</param>
/// <param name="Timing">Its timing profile.</param>
/// <param name="PingPongPerSecond">Locks and unlocks a second of all nodes together, with one, two and three nodes.</param>
/// <param name="FailoverMs">For each kill, the time until a waiting flock was granted.</param>
/// <param name="FalseDowns">How often fencing was begun against a guest that had not been killed.</param>
/// <param name="ObservedSeconds">How long it ran, from its first mount.</param>
internal sealed record KernelRow(
    string System,
    string Timing,
    IReadOnlyList<double> PingPongPerSecond,
    IReadOnlyList<double> FailoverMs,
    int FalseDowns,
    double ObservedSeconds)
{
    public double MedianFailoverMs => FailoverMs.Order().ElementAt(FailoverMs.Count / 2);
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(KernelReport))]
internal sealed partial class KernelJson : JsonSerializerContext;
