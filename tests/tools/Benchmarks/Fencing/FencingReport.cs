using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Fencing;

/// <summary>All that was measured in one run; the JSON file is this. README.md beside the project describes it.</summary>
internal sealed class FencingReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public List<FencingRow> Fencing { get; } = [];

    public List<Verdict> Verdicts { get; } = [];

    /// <summary>The row of a tool and an action; null when it was not measured.</summary>
    public FencingRow? Find(string tool, string action) => Fencing.FirstOrDefault(row => row.Tool == tool && row.Action == action);
}

/// <summary>One action of one tool, measured several times.</summary>
/// <param name="Tool"><c>native</c>, <c>ipmitool</c> or <c>fence_ipmilan</c>; <c>ipmi_sim alone</c> for the BMC's own share of the native plug-in's time.</param>
/// <param name="Action"><c>status</c>, <c>off</c>, or <c>off at once</c> for several targets.</param>
/// <param name="Targets">How many targets.</param>
/// <param name="Ms">Each time, in milliseconds.</param>
internal sealed record FencingRow(string Tool, string Action, int Targets, IReadOnlyList<double> Ms)
{
    public double MedianMs => Ms.Order().ElementAt(Ms.Count / 2);

    public double WorstMs => Ms.Max();
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(FencingReport))]
internal sealed partial class FencingJson : JsonSerializerContext;
