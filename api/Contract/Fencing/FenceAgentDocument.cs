using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The metadata of a fencing plug-in, or of one of its programs.</summary>
public sealed record FenceAgentDocument
{
    /// <summary>The name by which devices refer to it.</summary>
    public required string Agent { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>One sentence.</summary>
    public required string Summary { get; init; }

    /// <summary>How it stops its targets.</summary>
    public required FenceAgentMeans Means { get; init; }

    /// <summary>The actions that it supports: off, on, status, monitor.</summary>
    public required IReadOnlyList<string> Actions { get; init; }

    /// <summary>Its device parameters, in display order.</summary>
    public required IReadOnlyList<FenceParameterDocument> Parameters { get; init; }

    /// <summary>Whether a device may set unlisted parameters, because each of the plug-in's programs has its own: query the program.</summary>
    public bool AcceptsOtherParameters { get; init; }

    /// <summary>Whether it can list its device's targets.</summary>
    public bool CanList { get; init; }

    /// <summary>Whether a joining node must be unfenced before it may hold anything.</summary>
    public bool UnfencesAtJoin { get; init; }

    /// <summary>Whether unfencing must run on the target itself.</summary>
    public bool OnRunsOnTarget { get; init; }
}

/// <summary>A parameter of a fencing plug-in.</summary>
public sealed record FenceParameterDocument
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>The format of its values.</summary>
    public required FenceParameterForm Form { get; init; }

    /// <summary>One sentence.</summary>
    public required string Description { get; init; }

    /// <summary>Whether a device must set it.</summary>
    public bool Required { get; init; }

    /// <summary>Whether it is a secret, to be given as a reference.</summary>
    public bool Secret { get; init; }

    /// <summary>The value when it is not set; absent for none.</summary>
    public string? Default { get; init; }

    /// <summary>The allowed values; empty if it is not a choice.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether it is kept for old configurations only.</summary>
    public bool Deprecated { get; init; }

    /// <summary>The parameter that replaces it; absent if there is none.</summary>
    public string? ReplacedBy { get; init; }
}

/// <summary>The format of a parameter's values.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceParameterForm>))]
public enum FenceParameterForm
{
    /// <summary>Any text on one line.</summary>
    Text,

    /// <summary>A whole number.</summary>
    Integer,

    /// <summary>A time in seconds, or with its unit.</summary>
    Duration,

    /// <summary>True or false.</summary>
    Boolean,

    /// <summary>One of a few words.</summary>
    Choice,
}

/// <summary>How an agent stops its targets.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceAgentMeans>))]
public enum FenceAgentMeans
{
    /// <summary>It switches power.</summary>
    Power,

    /// <summary>It cuts the target off from shared storage or the network.</summary>
    Fabric,

    /// <summary>The target stops itself, and the others wait it out.</summary>
    SelfFencing,

    /// <summary>A person does it.</summary>
    Human,

    /// <summary>It stops nothing. It runs before the other devices of its level, and can fail the level.</summary>
    Veto,
}

/// <summary>The fencing plug-ins of the answering node's daemon.</summary>
/// <param name="Agents">Ordered by name.</param>
public sealed record FenceAgentList(IReadOnlyList<FenceAgentDocument> Agents);
