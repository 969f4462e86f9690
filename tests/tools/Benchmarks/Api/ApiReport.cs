using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;
using Cluster.Benchmarks.Scale;

namespace Cluster.Benchmarks.Api;

/// <summary>All that was measured in one run; the JSON file is this. README.md beside the project describes it.</summary>
internal sealed class ApiReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public IdleReport? Page { get; set; }

    public LoadReport? Load { get; set; }

    public FenceReport? Fence { get; set; }

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>Commits alone and beside readers.</summary>
/// <param name="Streams">Event streams.</param>
/// <param name="ReadsPerSecond">Requests a second that were answered.</param>
/// <param name="Alone">How long commits took alone.</param>
/// <param name="Beside">How long they took beside them.</param>
/// <param name="Reads">How long the requests took.</param>
internal sealed record LoadReport(int Streams, double ReadsPerSecond, Spread Alone, Spread Beside, Spread Reads);

/// <summary>From a fence order to the first packet that the BMC gets.</summary>
/// <param name="Leader">The order given on the leader's own socket.</param>
/// <param name="Follower">The order given to a follower by REST.</param>
/// <param name="LeaderWay">The first without the wait for the end of the target's lease, which differs by chance by up to the time between two renewals.</param>
/// <param name="FollowerWay">The second without it.</param>
internal sealed record FenceReport(Spread Leader, Spread Follower, Spread LeaderWay, Spread FollowerWay);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ApiReport))]
internal sealed partial class ApiReportJson : JsonSerializerContext;
