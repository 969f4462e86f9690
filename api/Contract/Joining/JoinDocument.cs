using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Everything that an admitted machine needs to start its daemon.</summary>
public sealed record JoinDocument
{
    /// <summary>The cluster's id.</summary>
    public required string Cluster { get; init; }

    /// <summary>The node as it was admitted.</summary>
    public required NodeDocument Node { get; init; }

    /// <summary>All of the cluster's initial members, including removed ones: every node starts from the same list.</summary>
    public required IReadOnlyList<JoinPeer> Founders { get; init; }

    /// <summary>The current nodes.</summary>
    public required IReadOnlyList<JoinPeer> Peers { get; init; }

    /// <summary>Whether the links between nodes are secured.</summary>
    public required PeerLinks Links { get; init; }

    /// <summary>The cluster's consensus engine. A node that is configured with another one is refused.</summary>
    public EngineKind Engine { get; init; }

    /// <summary>The certificates of the cluster's CA, in PEM; absent with plain links.</summary>
    public string? Authority { get; init; }

    /// <summary>The node's certificate in PEM, when one was asked for and the answering node holds the CA's key.</summary>
    public string? Certificate { get; init; }

    /// <summary>What the machine needs to fence other nodes and to be fenced; absent from daemons that do not report it.</summary>
    public JoinFencing? Fencing { get; init; }
}

/// <summary>A peer's identity and addresses.</summary>
/// <param name="Id">Its node id.</param>
/// <param name="Name">Its name.</param>
/// <param name="Addresses">Its addresses, the preferred one first; empty if they are no longer known.</param>
public sealed record JoinPeer(uint Id, string Name, IReadOnlyList<string> Addresses);

/// <summary>How the links between nodes are secured.</summary>
[JsonConverter(typeof(KebabCaseConverter<PeerLinks>))]
public enum PeerLinks
{
    /// <summary>They are not: whoever reaches the peer port may speak as any node.</summary>
    Plain,

    /// <summary>By mutual TLS with certificates of the cluster's own CA.</summary>
    Tls,
}
