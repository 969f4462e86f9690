using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The consensus engine of a cluster. It is fixed when the cluster is created.</summary>
[JsonConverter(typeof(KebabCaseConverter<EngineKind>))]
public enum EngineKind
{
    /// <summary>This project's own Raft. Daemons that name no engine run it.</summary>
    BuiltIn,

    /// <summary>The Raft of DotNext.Net.Cluster.</summary>
    Dotnext,
}
