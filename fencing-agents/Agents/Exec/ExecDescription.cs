using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>Describes an agent, as one device configures it, in the words of the plug-in contract.</summary>
internal static class ExecDescription
{
    public static FenceAgentDescription Of(AgentProfile profile)
    {
        var metadata = profile.Metadata;
        var plugs = profile.PlugsByTarget();
        var mostPlugs = profile.TakesPlugs ? plugs.Values.Select(list => list.Count).DefaultIfEmpty(1).Max() : 1;
        var summary = profile.Traits.Refusal is { } why
            ? $"{metadata.Summary} (refused: it {why})"
            : metadata.Summary;
        var own = ExecOptions.Parameters.Where(parameter => Applies(parameter, profile));
        var agents = MetadataTranslation.Parameters(metadata).Select(parameter =>
            parameter with { TakesUnits = AgentSettings.IsSeconds(AgentMetadata.Canonical(parameter.Name), profile.Traits) });
        return new FenceAgentDescription(
            $"exec:{metadata.Name}",
            summary,
            profile.Kind,
            Actions(profile),
            [.. own, .. agents])
        {
            CanList = metadata.ListAction is not null && profile.Switches && !profile.IsOneMachine,
            UnfencesAtJoin = metadata.On is { } on
                && (profile.Kind == FenceAgentKind.Fabric || (on.Automatic && profile.Switches)),
            OnRunsOnTarget = profile.Switches && metadata.On is { OnTarget: true },
            OffMustFinish = profile.Switches && !(profile.Kind == FenceAgentKind.Power && profile.Traits.ReadsPower),
            AlreadyOff = profile.AlreadyOff,
            IsPassive = profile.Kind == FenceAgentKind.SelfFencing && !profile.Switches,
            OffTime = AgentTiming.Of(profile, FenceAction.Off, mostPlugs),
            OnTime = AgentTiming.Of(profile, FenceAction.On, mostPlugs),
            SwitchedByTarget = profile.Kind == FenceAgentKind.Veto
                ? null
                : plugs.ToDictionary(entry => entry.Key, entry => Keys(profile, entry.Value), StringComparer.Ordinal),
        };
    }

    // Two devices are the same if their parameters are. With an address, another login does not make it another device.
    private static IReadOnlyList<string> Keys(AgentProfile profile, IReadOnlyList<string> plugs)
    {
        var hasAddress = (profile.Settings["ip"] ?? profile.Settings["ipaddr"]) is not null;
        var device = string.Join('\n', profile.Settings.Values
            .Where(pair => !AgentSettings.IsTiming(pair.Key))
            .Where(pair => !(hasAddress && (ExecOptions.IsSecret(pair.Key) || pair.Key is "username" or "login")))
            .Select(pair => (Name: NewestName(profile.Metadata, pair.Key), pair.Value))
            .Select(pair => $"{pair.Name}={(pair.Name == profile.Selector ? FencePlugRules.Canonical(pair.Value) : pair.Value)}")
            .Order(StringComparer.Ordinal)
            .Prepend(profile.Options.AgentName));
        return profile.IsOneMachine ? [device] : [.. plugs.Select(plug => $"{device}\n{FencePlugRules.Canonical(plug)}")];
    }

    private static string NewestName(AgentMetadata metadata, string name) =>
        AgentMetadata.Canonical(metadata.Parameters.FirstOrDefault(parameter => parameter.Obsoletes == name)?.Name ?? name);

    // An agent that can't show that a target is stopped offers nothing.
    private static List<FenceAction> Actions(AgentProfile profile)
    {
        var metadata = profile.Metadata;
        var actions = new List<FenceAction>();
        if (profile.Traits.Refusal is null && (metadata.CanObserve || !profile.Switches))
        {
            actions.AddRange(metadata.Offers("off") ? [FenceAction.Off] : []);
            actions.AddRange(metadata.Offers("on") || !profile.Switches ? [FenceAction.On] : []);
            actions.Add(FenceAction.Status);
            actions.Add(FenceAction.Monitor);
        }

        return actions;
    }

    // The passwords among the plug-in's own are guesses for when the agent has not been asked.
    private static bool Applies(FenceParameter parameter, AgentProfile profile) => parameter switch
    {
        { Secret: true } => false,
        { Name: "plug" or "hostMap" } => profile.TakesPlugs,
        { Name: "allowMissingAsOff" } => profile.Metadata.Find("missing_as_off") is not null || profile.Traits.TakesMissingForOff,
        { Name: "alreadyOff" } => profile.Kind == FenceAgentKind.Power,
        _ => true,
    };
}
