using Cluster.Fencing.Exec.Metadata;

namespace Cluster.Fencing.Exec.Catalog;

/// <summary>What the catalog knows of a <c>fence_*</c> agent with given parameters, for tools that can't run it.</summary>
public sealed class KnownAgent
{
    private readonly AgentProfile _profile;

    /// <summary>Looks an agent up. It need not be installed.</summary>
    /// <param name="name">Its name, such as <c>fence_apc_snmp</c>.</param>
    /// <param name="parameters">The parameters that a device gives it.</param>
    public KnownAgent(string name, IEnumerable<KeyValuePair<string, string>> parameters) => _profile = new AgentProfile(
        ExecOptions.Bare(name, name) with { Settings = [.. parameters] }, new AgentMetadata(name, "", [], []));

    /// <summary>What its <c>off</c> does; null if the catalog does not have it.</summary>
    public FenceAgentKind? Kind => _profile.IsKnown ? _profile.Kind : null;

    /// <summary>Why it can't prove that a node is stopped, as a sentence without its subject; null if it can.</summary>
    public string? Refusal => _profile.Traits.Refusal;

    /// <summary>The parameter that selects one machine for every call; null if there is none.</summary>
    public string? Selector => _profile.Selector;

    /// <summary>Whether it reads <c>nodename</c> in place of the plug.</summary>
    public bool ReadsNodeName => _profile.Traits.NodeNameIsPlug;

    /// <summary>Whether it reports a machine that its device does not know as off.</summary>
    public bool TakesMissingForOff => _profile.TakesMissingForOff;

    /// <summary>The parameters of which one must name the hypervisor; empty for most agents.</summary>
    public IReadOnlyList<string> HostParameters => _profile.Traits.HostParameters;

    /// <summary>Whether a parameter of this name must be a secret reference.</summary>
    public static bool IsSecret(string parameter) => ExecOptions.IsSecret(parameter);

    /// <summary>Whether agents take this value for yes.</summary>
    public static bool IsYes(string? value) => AgentMetadata.IsYes(value);
}
