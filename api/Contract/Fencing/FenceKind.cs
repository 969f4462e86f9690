using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The kind of a fence operation.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceKind>))]
public enum FenceKind
{
    /// <summary>Switch off, and observe that it is off.</summary>
    Off,

    /// <summary>The same, then switch on again.</summary>
    Reboot,

    /// <summary>Let it in again, or switch it on; this proves nothing.</summary>
    On,
}
