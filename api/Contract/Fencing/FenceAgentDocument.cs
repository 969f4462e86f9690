using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A fencing plug-in, or a program of a family, as it describes itself.</summary>
public sealed record FenceAgentDocument
{
    /// <summary>The word that devices use for it.</summary>
    public required string Agent { get; init; }

    /// <summary>Where this document is found.</summary>
    public required string Url { get; init; }

    /// <summary>One sentence.</summary>
    public required string Summary { get; init; }

    /// <summary>By what means it stops its targets.</summary>
    public required FenceAgentMeans Means { get; init; }

    /// <summary>What it can be asked for: off, on, status, monitor.</summary>
    public required IReadOnlyList<string> Actions { get; init; }

    /// <summary>What a device sets, in the order in which people should read it.</summary>
    public required IReadOnlyList<FenceParameterDocument> Parameters { get; init; }

    /// <summary>Whether a device may set parameters that are not listed, because each member of a family brings its own: ask for the member.</summary>
    public bool AcceptsOtherParameters { get; init; }

    /// <summary>Whether it can name the targets that its device knows.</summary>
    public bool CanList { get; init; }

    /// <summary>Whether a joining node must be let in again before it may hold anything.</summary>
    public bool UnfencesAtJoin { get; init; }

    /// <summary>Whether letting in must be carried out by the target itself.</summary>
    public bool OnRunsOnTarget { get; init; }
}

/// <summary>A parameter of a fencing plug-in.</summary>
public sealed record FenceParameterDocument
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>What its values look like.</summary>
    public required FenceParameterForm Form { get; init; }

    /// <summary>One sentence.</summary>
    public required string Description { get; init; }

    /// <summary>Whether a device must set it.</summary>
    public bool Required { get; init; }

    /// <summary>Whether it is a secret, to be given as a reference.</summary>
    public bool Secret { get; init; }

    /// <summary>The value when it is not set; absent for none.</summary>
    public string? Default { get; init; }

    /// <summary>The words that it may be; empty when it is no choice.</summary>
    public IReadOnlyList<string> Choices { get; init; } = [];

    /// <summary>Whether it is kept for old configurations only.</summary>
    public bool Deprecated { get; init; }

    /// <summary>What to write instead; absent for nothing.</summary>
    public string? ReplacedBy { get; init; }
}

/// <summary>What the values of a parameter look like.</summary>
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

/// <summary>By what means an agent stops its targets.</summary>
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
/// <param name="Agents">By word.</param>
public sealed record FenceAgentList(IReadOnlyList<FenceAgentDocument> Agents);
