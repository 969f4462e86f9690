using System.Text.Json.Serialization;

namespace Cluster.Api.Contract;

/// <summary>The cluster-wide settings, as applied on the answering node.</summary>
public sealed record SettingsDocument
{
    /// <summary>Increases by one with each change. 0: the cluster has no settings yet, and each daemon uses its own configuration.</summary>
    public required ulong Version { get; init; }

    /// <summary>Who made the newest change; absent at version 0.</summary>
    public string? Who { get; init; }

    /// <summary>When (UTC); absent at version 0.</summary>
    public DateTime? ChangedAt { get; init; }

    /// <summary>All effective values.</summary>
    public required SettingsValues Values { get; init; }

    /// <summary>The explicitly set values; the rest are defaults of the profile and the release.</summary>
    public required SettingsValues Given { get; init; }

    /// <summary>The settings in the answering node's configuration file that are not in force; absent if there are none.</summary>
    public IReadOnlyList<SettingDifference>? FileDifferences { get; init; }
}

/// <summary>A setting that a configuration file has, as read at the daemon's start, and that the cluster does not go by.</summary>
/// <param name="Key">Its name, e.g. <c>timing.leaseMs</c>.</param>
/// <param name="InFile">The value in the file.</param>
/// <param name="InForce">The value in force; absent if there is none.</param>
/// <param name="Place">The file and the line, e.g. <c>/etc/cluster/clusterd.yaml:12</c>.</param>
public sealed record SettingDifference(string Key, string InFile, string? InForce, string Place);

/// <summary>Changes the settings. The resulting settings are validated as a whole.</summary>
[JsonUnmappedMemberHandling(JsonUnmappedMemberHandling.Disallow)]
public sealed record SettingsChangeRequest
{
    /// <summary>Who changes them. Required, at most 128 characters.</summary>
    public string? Who { get; init; }

    /// <summary>The expected current version; refused if another change came first. Default: any version, unless If-Match gives one.</summary>
    public ulong? BasedOn { get; init; }

    /// <summary>The values to set.</summary>
    public SettingsValues? Set { get; init; }

    /// <summary>The keys to reset to the profile's or the release's default: <c>timing.leaseMs</c>, or a whole section such as <c>timing</c>.</summary>
    public IReadOnlyList<string>? Reset { get; init; }
}

/// <summary>The result of a change of settings, or of its dry run.</summary>
/// <param name="DryRun">True when nothing was changed.</param>
/// <param name="Changes">The values that changed; empty if none did.</param>
/// <param name="Settings">The settings afterwards.</param>
public sealed record SettingsChangeDocument(bool DryRun, IReadOnlyList<SettingChange> Changes, SettingsDocument Settings);

/// <summary>A changed value.</summary>
/// <param name="Key">Its name, e.g. <c>timing.leaseMs</c>.</param>
/// <param name="From">The old value; absent if there was none.</param>
/// <param name="To">The new value; absent if there is none.</param>
public sealed record SettingChange(string Key, string? From, string? To);

/// <summary>The retained changes of settings.</summary>
/// <param name="Changes">Oldest first.</param>
/// <param name="Next">Pass this as <c>cursor</c> for the next page; absent on the last page.</param>
public sealed record SettingsHistory(IReadOnlyList<SettingsHistoryEntry> Changes, string? Next = null);

/// <summary>One change of settings.</summary>
/// <param name="Version">The version that it made.</param>
/// <param name="Who">Who made it.</param>
/// <param name="At">When (UTC).</param>
/// <param name="Changes">The values that changed; for the oldest retained change, those that differ from the release's defaults.</param>
public sealed record SettingsHistoryEntry(ulong Version, string Who, DateTime At, IReadOnlyList<SettingChange> Changes);
