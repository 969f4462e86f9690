using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>How much a warning matters. None changes the health status.</summary>
[JsonConverter(typeof(KebabCaseConverter<WarningSeverity>))]
public enum WarningSeverity
{
    /// <summary>Nothing has to be done.</summary>
    Notice,

    /// <summary>It can lead to a failure.</summary>
    Warning,

    /// <summary>Something does not work now, or soon will not.</summary>
    Serious,
}
