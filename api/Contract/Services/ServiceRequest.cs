using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Defines a service, or changes the one with that name.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record ServiceRequest
{
    /// <summary>Who does it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The service. Required.</summary>
    public ServiceSpec? Service { get; init; }

    /// <summary>Changes the resources of a service that may be running. What only the former ones would stop is left.</summary>
    public bool? Force { get; init; }
}

/// <summary>The outcome of defining a service.</summary>
/// <param name="DryRun">Whether it was only tried.</param>
/// <param name="Created">Whether the service is new.</param>
/// <param name="Changed">False if it was defined like this already.</param>
/// <param name="Service">The service afterwards.</param>
/// <param name="Warnings">What was accepted, but may not be meant.</param>
public sealed record ServiceChange(
    bool DryRun, bool Created, bool Changed, ServiceDocument Service, IReadOnlyList<string> Warnings)
{
    /// <summary>The parameters by which the service's agents tell their resources apart. Absent before 0.9.0.</summary>
    public IReadOnlyList<UniqueParameter>? Unique { get; init; }

    /// <summary>What the nodes stop, start or move for this change. Each step begins with its verb.</summary>
    public IReadOnlyList<string>? Plan { get; init; }
}

/// <summary>The outcome of removing a service.</summary>
/// <param name="DryRun">Whether it was only tried.</param>
/// <param name="Name">The service.</param>
public sealed record ServiceRemoval(bool DryRun, string Name);
