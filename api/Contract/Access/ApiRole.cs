using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A caller's role in the API. Each role includes the ones before it.</summary>
[JsonConverter(typeof(KebabCaseConverter<ApiRole>))]
public enum ApiRole
{
    /// <summary>Read everything but tokens.</summary>
    Viewer = 1,

    /// <summary>Fence nodes and confirm it, drain, release what is held back.</summary>
    Operator = 2,

    /// <summary>Change nodes, settings, fence devices and tokens.</summary>
    Admin = 3,
}
