using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>How much a problem matters. Either makes the cluster not healthy.</summary>
[JsonConverter(typeof(KebabCaseConverter<AttentionSeverity>))]
public enum AttentionSeverity
{
    /// <summary>Work goes on, but the next failure may stop it.</summary>
    Warning,

    /// <summary>Work has stopped, or is about to.</summary>
    Serious,
}
