namespace Cluster.Fencing.Exec.Metadata;

/// <summary>A parameter that an agent takes, as it describes it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Required">Whether it must be set.</param>
/// <param name="Type">What its values look like.</param>
/// <param name="Choices">The words it may be, for <see cref="FenceParameterType.Choice"/>.</param>
/// <param name="Default">The value when it is not set; null when there is none.</param>
/// <param name="Description">One sentence.</param>
/// <param name="Deprecated">Whether it is kept for old configurations only.</param>
/// <param name="Obsoletes">The older name that it replaces; null when there is none.</param>
internal sealed record AgentParameter(
    string Name,
    bool Required,
    FenceParameterType Type,
    IReadOnlyList<string> Choices,
    string? Default,
    string Description,
    bool Deprecated,
    string? Obsoletes);
