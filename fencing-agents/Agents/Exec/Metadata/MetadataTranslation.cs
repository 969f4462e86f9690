namespace Cluster.Fencing.Exec.Metadata;

/// <summary>Says in the words of the plug-in contract what an agent says of itself.</summary>
internal static class MetadataTranslation
{
    // Set by the plug-in for each call, or without meaning in a device.
    private static readonly string[] Ours = ["action", "option", "nodename", "plug", "port", "help", "version"];

    /// <summary>The description of one agent under the plug-in <c>exec</c>.</summary>
    /// <param name="metadata">What the agent says.</param>
    /// <param name="own">The plug-in's own parameters.</param>
    public static FenceAgentDescription Describe(AgentMetadata metadata, IReadOnlyList<FenceParameter> own)
    {
        var on = metadata.Actions.FirstOrDefault(action => action.Name == "on");
        return new FenceAgentDescription(
            $"exec:{metadata.Name}",
            metadata.Summary,
            metadata.IsFabric ? FenceAgentKind.Fabric : FenceAgentKind.Power,
            Actions(metadata),
            [.. own.Where(parameter => Applies(parameter, metadata)), .. Parameters(metadata)])
        {
            CanList = metadata.ListAction is not null && !metadata.IsSingleTarget([]),
            UnfencesAtJoin = on is { Automatic: true },
            OnRunsOnTarget = on is { OnTarget: true },
        };
    }

    /// <summary>An agent's parameters that a device may set.</summary>
    public static IEnumerable<FenceParameter> Parameters(AgentMetadata metadata) => metadata.Parameters
        .Where(parameter => !Ours.Contains(parameter.Name, StringComparer.Ordinal))
        .DistinctBy(parameter => parameter.Name)
        .Select(parameter => Translate(parameter, metadata.Parameters));

    /// <summary>One parameter in the contract's words.</summary>
    public static FenceParameter Translate(AgentParameter parameter, IReadOnlyList<AgentParameter> all)
    {
        var heir = all.FirstOrDefault(other => other.Obsoletes == parameter.Name && other.Name != parameter.Name)?.Name;

        // Some agents demand a parameter under its older spelling and under its newer one.
        return new FenceParameter(
            parameter.Name,
            parameter.Required && !(parameter.Deprecated && heir is not null),
            ExecOptions.IsSecret(parameter.Name),
            parameter.Default,
            parameter.Description)
        {
            Type = parameter.Type,
            Choices = parameter.Choices,
            Deprecated = parameter.Deprecated,
            ReplacedBy = heir,
        };
    }

    // Without a status nothing could show that a target is stopped, so "off" is not offered then.
    private static List<FenceAction> Actions(AgentMetadata metadata)
    {
        var actions = new List<FenceAction>();
        if (metadata.CanObserve)
        {
            actions.AddRange(metadata.Offers("off") ? [FenceAction.Off] : []);
            actions.AddRange(metadata.Offers("on") ? [FenceAction.On] : []);
            actions.Add(FenceAction.Status);
            actions.Add(FenceAction.Monitor);
        }

        return actions;
    }

    // The passwords among the plug-in's own are guesses for when the agent has not been asked.
    private static bool Applies(FenceParameter parameter, AgentMetadata metadata) => parameter switch
    {
        { Secret: true } => false,
        { Name: "plug" or "hostMap" } => metadata.PlugParameter is not null,
        { Name: "allowMissingAsOff" } => metadata.Find("missing_as_off") is not null,
        _ => true,
    };
}
