using System.Text.Json.Serialization;
using Cluster.Benchmarks.Report;

namespace Cluster.Benchmarks.Services;

/// <summary>All that was measured in one run; the JSON file is this.</summary>
internal sealed class ServicesReport
{
    /// <summary>Raised when a field changes its meaning or goes.</summary>
    public int Schema => 1;

    public required MachineReport Machine { get; init; }

    /// <summary>The version of corosync; absent without Pacemaker.</summary>
    public string? Corosync { get; init; }

    /// <summary>Pacemaker's name and version; absent without it.</summary>
    public string? Pacemaker { get; init; }

    /// <summary>keepalived's name and version; absent without it.</summary>
    public string? Keepalived { get; init; }

    /// <summary>How it was measured, in words.</summary>
    public List<string> Method { get; } = [];

    public List<ServicesRow> Failovers { get; } = [];

    public List<FlappingRow> Flapping { get; } = [];

    public List<DisturbedRow> Disturbances { get; } = [];

    public List<Verdict> Verdicts { get; } = [];
}

/// <summary>Failovers of one kind.</summary>
/// <param name="System"><c>cluster</c>, <c>pacemaker</c> or <c>keepalived</c>.</param>
/// <param name="Fault"><c>power-off</c>, <c>hang</c> or <c>cable</c>.</param>
/// <param name="Rounds">Each of them.</param>
internal sealed record ServicesRow(string System, string Fault, IReadOnlyList<FailoverRound> Rounds)
{
    public double MedianMs => (MsAt((Rounds.Count - 1) / 2) + MsAt(Rounds.Count / 2)) / 2;

    public double WorstMs => MsAt(Rounds.Count - 1);

    private double MsAt(int rank) => Rounds.Select(round => round.Ms).Order().ElementAt(rank);
}

/// <summary>One failover, in a new cluster.</summary>
/// <param name="Ms">From just before the fault to the client's first answer from another node.</param>
/// <param name="Holder">The failed node: <c>leader</c> (for Pacemaker, the DC), <c>follower</c> or VRRP's <c>master</c>.</param>
/// <param name="Exclusive">The address never answered from two nodes.</param>
/// <param name="Fenced">The failed node was off before that answer, and then rebooted. For a cable: any node was off.</param>
internal sealed record FailoverRound(double Ms, string Holder, bool Exclusive, bool Fenced);

/// <summary>A cable to the clients that flaps, in a new cluster.</summary>
/// <param name="System"><c>cluster</c> or <c>keepalived</c>.</param>
/// <param name="Moves">How often the node that answers the client has changed.</param>
/// <param name="PowerOffs">The machines that were switched off.</param>
internal sealed record FlappingRow(string System, int Moves, int PowerOffs);

/// <summary>One disturbance of a service, in a new cluster.</summary>
/// <param name="System"><c>cluster</c> or <c>pacemaker</c>.</param>
/// <param name="Disturbance">Its name, as for <c>--only</c>.</param>
/// <param name="PowerOffs">The machines that were switched off.</param>
/// <param name="DownSeconds">The time without the service.</param>
/// <param name="Recovered">The service ran again in the end.</param>
internal sealed record DisturbedRow(string System, string Disturbance, int PowerOffs, double DownSeconds, bool Recovered);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ServicesReport))]
internal sealed partial class ServicesJson : JsonSerializerContext;
