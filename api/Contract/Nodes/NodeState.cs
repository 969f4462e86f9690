using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The state of a node's latest incarnation.</summary>
[JsonConverter(typeof(KebabCaseConverter<NodeState>))]
public enum NodeState
{
    /// <summary>Configured, never joined.</summary>
    Absent,

    /// <summary>A member.</summary>
    Up,

    /// <summary>Declared down; not proven stopped.</summary>
    Down,

    /// <summary>Proven stopped.</summary>
    Fenced,

    /// <summary>Left gracefully.</summary>
    Left,
}
