using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>Creates a fence device, or replaces the one with that name.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record FenceDeviceRequest
{
    /// <summary>Who does it. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The expected current version; 0 if the device must not exist yet. Default: any version, unless If-Match gives one.</summary>
    public ulong? BasedOn { get; init; }

    /// <summary>The device's configuration. Required.</summary>
    public FenceDeviceSpec? Device { get; init; }
}
