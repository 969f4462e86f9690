namespace Cluster.Api.Contract;

/// <summary>A node was added to the list of nodes; its daemon may join from now on.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Id">Its node id.</param>
/// <param name="Addresses"><c>host:port</c> of each of its peer endpoints, the preferred one first.</param>
/// <param name="Votes">Its vote weight once it is a voter.</param>
/// <param name="Arbiter">It votes but runs no lock manager.</param>
/// <param name="Labels">Its labels.</param>
/// <param name="Who">Who added it; absent if not given.</param>
public sealed record NodeAddedData(
    string Node,
    uint Id,
    IReadOnlyList<string> Addresses,
    uint Votes,
    bool Arbiter,
    IReadOnlyDictionary<string, string> Labels,
    string? Who) : EventData;

/// <summary>A node was removed from the list of nodes. Its id is never reused.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Id">Its node id.</param>
/// <param name="Who">Who removed it; absent if not given.</param>
public sealed record NodeRemovedData(string Node, uint Id, string? Who) : EventData;

/// <summary>A node's properties after a change.</summary>
/// <param name="Node">Its name.</param>
/// <param name="Id">Its node id.</param>
/// <param name="Addresses"><c>host:port</c> of each of its peer endpoints, the preferred one first; empty if only the nodes' configuration files have them.</param>
/// <param name="Votes">Its vote weight while it is a voter.</param>
/// <param name="Maintenance">It is not powered off automatically.</param>
/// <param name="Draining">Lock managers on it are asked to leave their groups, and none may join.</param>
/// <param name="Arbiter">It votes but runs no lock manager.</param>
/// <param name="Labels">Its labels.</param>
/// <param name="Who">Who changed it; absent if not given.</param>
public sealed record NodeChangedData(
    string Node,
    uint Id,
    IReadOnlyList<string> Addresses,
    uint Votes,
    bool Maintenance,
    bool Draining,
    bool Arbiter,
    IReadOnlyDictionary<string, string> Labels,
    string? Who) : EventData;
