using System.Xml;

namespace Cluster.Fencing.Exec.Metadata;

/// <summary>An agent's description of itself: the XML that its action <c>metadata</c> prints.</summary>
/// <param name="Name">The agent's name.</param>
/// <param name="Summary">What it is, in a sentence.</param>
/// <param name="Actions">What it can be asked for.</param>
/// <param name="Parameters">What it takes, in its own order.</param>
internal sealed record AgentMetadata(
    string Name, string Summary, IReadOnlyList<AgentAction> Actions, IReadOnlyList<AgentParameter> Parameters)
{
    /// <summary>Its action <c>on</c>; null when it has none.</summary>
    public AgentAction? On => Actions.FirstOrDefault(action => action.Name == "on");

    /// <summary>Whether it can tell that the target is stopped.</summary>
    public bool CanObserve => Offers("status");

    /// <summary>Its word for the target at the device: <c>plug</c>, in older agents <c>port</c>; null when it has only one target.</summary>
    public string? PlugParameter => Find("plug") is not null ? "plug" : Find("port") is not null ? "port" : null;

    /// <summary>Its action that names the targets: with their power where it has that; null when it has none.</summary>
    public string? ListAction => Offers("list-status") ? "list-status" : Offers("list") ? "list" : null;

    /// <summary>Whether it offers an action.</summary>
    public bool Offers(string action) => Actions.Any(offered => offered.Name == action);

    /// <summary>Its parameter of a name; <c>-</c> and <c>_</c> are the same in names.</summary>
    public AgentParameter? Find(string name) =>
        Parameters.FirstOrDefault(parameter => Canonical(parameter.Name) == Canonical(name));

    /// <summary>A name in the one spelling by which names are compared.</summary>
    public static string Canonical(string name) => name.Replace('-', '_');

    /// <summary>What agents take for yes.</summary>
    public static bool IsYes(string? value) => value?.Trim().ToUpperInvariant() is "1" or "TRUE" or "YES" or "ON";

    /// <summary>Reads the XML.</summary>
    /// <exception cref="XmlException">It is no such description.</exception>
    public static AgentMetadata Parse(string xml) => MetadataReader.Read(xml);
}
