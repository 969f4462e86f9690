using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Where history entries come from.</summary>
[JsonConverter(typeof(KebabCaseConverter<HistorySource>))]
public enum HistorySource
{
    /// <summary>The replicated state, which keeps the newest events only.</summary>
    Cluster,

    /// <summary>The archive in PostgreSQL; what is too new for it comes from the cluster.</summary>
    Archive,
}
