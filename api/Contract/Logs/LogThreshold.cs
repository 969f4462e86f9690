using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The minimum severity of the events that are logged.</summary>
[JsonConverter(typeof(KebabCaseConverter<LogThreshold>))]
public enum LogThreshold
{
    /// <summary>Everything, for developers.</summary>
    Trace,

    /// <summary>What helps to find a trouble's cause; each request of the API too.</summary>
    Debug,

    /// <summary>What an operator may want to know later.</summary>
    Information,

    /// <summary>What should be looked at.</summary>
    Warning,

    /// <summary>What has failed.</summary>
    Error,

    /// <summary>What ends the daemon.</summary>
    Critical,
}
