using Cluster.Fencing.Exec.Catalog;
using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec;

/// <summary>What an agent does for one device: its metadata, the catalog and the device's parameters, taken together.</summary>
internal sealed class AgentProfile
{
    // In any agent, a parameter of such a name selects the machine and overrides the plug.
    private static readonly string[] CommonSelectors = ["uuid", "vm", "vmid", "vmname", "vm_name", "instance_id"];

    public AgentProfile(ExecOptions options, AgentMetadata metadata)
    {
        Options = options;
        Metadata = metadata;
        var known = AgentCatalog.Find(options.Executable, metadata.Name);
        IsKnown = known is not null;
        Settings = new AgentSettings(options.Settings, metadata, known);
        Traits = AgentCatalog.Configured(known ?? new AgentTraits(options.DeclaredKind ?? Guess(metadata)), Settings);

        // A declaration may weaken what the catalog says of a power agent, and nothing else.
        Kind = options.DeclaredKind == FenceAgentKind.Fabric && Traits.Kind == FenceAgentKind.Power
            ? FenceAgentKind.Fabric : Traits.Kind;
        string[] selectors = [.. Traits.Selectors, .. CommonSelectors, .. Kind == FenceAgentKind.Fabric ? ["key"] : (string[])[]];
        Selector = Array.Find(selectors, name => Settings[name] is not null);
    }

    public ExecOptions Options { get; }

    public AgentMetadata Metadata { get; }

    public AgentSettings Settings { get; }

    public AgentTraits Traits { get; }

    /// <summary>Whether the catalog has the agent.</summary>
    public bool IsKnown { get; }

    public FenceAgentKind Kind { get; }

    /// <summary>The parameter by which the device selects one machine for every call; null if there is none.</summary>
    public string? Selector { get; }

    /// <summary>Whether its <c>off</c> acts on the target, and is read back by <c>status</c>.</summary>
    public bool Switches => Kind is FenceAgentKind.Power or FenceAgentKind.Fabric;

    /// <summary>What follows from its "off" before an order.</summary>
    public AlreadyOff AlreadyOff => ResumeGuard.Declared(Options.Source) ?? Traits.AlreadyOff;

    /// <summary>Whether the target's plugs reach the agent.</summary>
    public bool TakesPlugs => Metadata.PlugParameter is not null || Traits.NodeNameIsPlug;

    /// <summary>
    /// Whether the device is one machine, whatever target is named: a parameter selects it, the agent takes no plug, or it takes
    /// one only in place of the device's address (<c>port_as_ip</c>) and is not asked to.
    /// </summary>
    public bool IsOneMachine => Kind != FenceAgentKind.Veto
        && (Selector is not null || !TakesPlugs
            || (Metadata.Find("port_as_ip") is not null && !Traits.UsesPlug && !Settings.IsYes("port_as_ip")));

    /// <summary>Whether it reports a target that its device does not know as off. A default of yes can't be turned off.</summary>
    public bool TakesMissingForOff =>
        Traits.TakesMissingForOff || Settings.IsYes("missing_as_off")
            || AgentMetadata.IsYes(Metadata.Find("missing_as_off")?.Default);

    /// <summary>By target, its plugs, for every target that the device names or maps.</summary>
    public Dictionary<string, IReadOnlyList<string>> PlugsByTarget()
    {
        var device = Options.Source;
        return device.Targets.Union(device.Plugs.Keys).Union(Options.Plugs.Keys)
            .ToDictionary(target => target, target => PlugsOf(target, device.PlugsOf(target)), StringComparer.Ordinal);
    }

    /// <summary>What a target is called at the device: one name for each of its supplies.</summary>
    /// <param name="target">The node's name.</param>
    /// <param name="requested">The plugs that come with the request, which override the parameters.</param>
    public IReadOnlyList<string> PlugsOf(string target, IReadOnlyList<string> requested) =>
        Split(requested.Count > 0 ? requested : Options.Plugs.GetValueOrDefault(target) ?? [Options.Plug ?? target]);

    /// <summary>Splits lists of plugs: given "3,4", some agents switch and read only the first.</summary>
    public IReadOnlyList<string> Split(IEnumerable<string> plugs) =>
        [.. plugs.SelectMany(plug => plug.Split(Settings["plug_separator"] ?? ",", StringSplitOptions.TrimEntries))];

    // Only a cut has to be undone when a node joins, or can be undone by the target itself.
    private static FenceAgentKind Guess(AgentMetadata metadata) =>
        metadata.Offers("reboot") && metadata.On is not ({ Automatic: true } or { OnTarget: true })
            ? FenceAgentKind.Power
            : FenceAgentKind.Fabric;
}
