namespace Cluster.Fencing.Exec.Metadata;

/// <summary>Says in the words of the plug-in contract what an agent says of itself.</summary>
internal static class MetadataTranslation
{
    // Set by the plug-in for each call, or without meaning in a device.
    private static readonly string[] Ours = ["action", "option", "nodename", "plug", "port", "help", "version"];

    /// <summary>An agent's parameters that a device may set.</summary>
    public static IEnumerable<FenceParameter> Parameters(AgentMetadata metadata) => metadata.Parameters
        .Where(parameter => !Ours.Contains(parameter.Name, StringComparer.Ordinal))
        .DistinctBy(parameter => parameter.Name)
        .Select(parameter => Translate(parameter, metadata.Parameters) with
        {
            Required = IsRequired(parameter, metadata.Parameters) && string.IsNullOrEmpty(parameter.Default),
            IgnoresCase = true,
        });

    /// <summary>One parameter in the contract's words.</summary>
    public static FenceParameter Translate(AgentParameter parameter, IReadOnlyList<AgentParameter> all)
    {
        return new FenceParameter(
            parameter.Name,
            IsRequired(parameter, all),
            ExecOptions.IsSecret(parameter.Name),
            parameter.Default,
            parameter.Description)
        {
            Type = parameter.Type,
            Choices = parameter.Choices,
            Deprecated = parameter.Deprecated,
            ReplacedBy = Heir(parameter, all),
        };
    }

    // Some agents demand a parameter under its older spelling and under its newer one.
    private static bool IsRequired(AgentParameter parameter, IReadOnlyList<AgentParameter> all) =>
        parameter.Required && !(parameter.Deprecated && Heir(parameter, all) is not null);

    private static string? Heir(AgentParameter parameter, IReadOnlyList<AgentParameter> all) =>
        all.FirstOrDefault(other => other.Obsoletes == parameter.Name && other.Name != parameter.Name)?.Name;
}
