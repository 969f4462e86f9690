using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>How the answering node hears a node.</summary>
[JsonConverter(typeof(KebabCaseConverter<ContactKind>))]
public enum ContactKind
{
    /// <summary>It is not heard.</summary>
    None,

    /// <summary>It is the answering node.</summary>
    Self,

    /// <summary>Its messages arrive.</summary>
    Direct,

    /// <summary>Followers exchange no heartbeats: the leader, which renews this node's lease, keeps it as a member.</summary>
    ViaLeader,
}
