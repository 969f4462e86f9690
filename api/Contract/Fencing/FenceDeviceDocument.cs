using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>A fence device. Secrets are shown as their references; their values can't be read back.</summary>
public sealed record FenceDeviceDocument
{
    /// <summary>Its name.</summary>
    public required string Name { get; init; }

    /// <summary>This document's URL.</summary>
    public required string Url { get; init; }

    /// <summary>Where it is configured.</summary>
    public required FenceDeviceSource Source { get; init; }

    /// <summary>Increases with each change; 0 for a device from a daemon's configuration file.</summary>
    public required ulong Version { get; init; }

    /// <summary>Who made the newest change; absent for a device from a daemon's configuration file.</summary>
    public string? Who { get; init; }

    /// <summary>When (UTC); absent for a device from a daemon's configuration file.</summary>
    public DateTime? ChangedAt { get; init; }

    /// <summary>Its configuration.</summary>
    public required FenceDeviceSpec Device { get; init; }

    /// <summary>The nodes that it is used for now, by its own targets or by the topology.</summary>
    public required IReadOnlyList<string> UsedFor { get; init; }

    /// <summary>The nodes for which a member's last probe of it failed; absent if there is none.</summary>
    public IReadOnlyList<string>? FailsFor { get; init; }

    /// <summary>Why the answering node's daemon cannot use it; absent when it can.</summary>
    public string? Trouble { get; init; }

    /// <summary>Whether it must unfence a joining target before the target may hold anything.</summary>
    public bool UnfencesAtJoin { get; init; }
}

/// <summary>Where a fence device is configured.</summary>
[JsonConverter(typeof(KebabCaseConverter<FenceDeviceSource>))]
public enum FenceDeviceSource
{
    /// <summary>In the cluster, the same on all nodes.</summary>
    Cluster,

    /// <summary>In the configuration file of the answering node. It counts for targets that no device of the cluster names.</summary>
    File,
}

/// <summary>Fence devices.</summary>
/// <param name="Devices">The cluster's devices by name, then those in the answering node's configuration file.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record FenceDeviceList(IReadOnlyList<FenceDeviceDocument> Devices, string? Next = null);

/// <summary>The result of a change of a device, or of its dry run.</summary>
/// <param name="DryRun">True when nothing was changed.</param>
/// <param name="Created">Whether the device is new.</param>
/// <param name="Device">The device afterwards.</param>
/// <param name="Warnings">The answering node's warnings: deprecated parameters, and secrets that it cannot read.</param>
public sealed record FenceDeviceChange(bool DryRun, bool Created, FenceDeviceDocument Device, IReadOnlyList<string> Warnings);

/// <summary>The result of removing a device, or of its dry run.</summary>
/// <param name="DryRun">True when nothing was changed.</param>
/// <param name="Name">Its name.</param>
public sealed record FenceDeviceRemoval(bool DryRun, string Name);
