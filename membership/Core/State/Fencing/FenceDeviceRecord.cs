using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A fence device as an operator configured it. Read it; only <see cref="ClusterState"/> changes it.</summary>
public sealed class FenceDeviceRecord
{
    internal FenceDeviceRecord(FenceDeviceConfig config, ulong version, string who, long changedAtUnixMs)
    {
        Config = config;
        Version = version;
        Who = who;
        ChangedAtUnixMs = changedAtUnixMs;
        Matcher = new TargetMatcher(config.Targets ?? new TargetSelector());
    }

    /// <summary>Its name.</summary>
    public string Name => Config.Name;

    /// <summary>As it was given. Shared: do not change it.</summary>
    public FenceDeviceConfig Config { get; }

    /// <summary>The log index of its last change.</summary>
    public ulong Version { get; }

    /// <summary>Who made that change.</summary>
    public string Who { get; }

    /// <summary>Wall clock of that change, Unix milliseconds, for people.</summary>
    public long ChangedAtUnixMs { get; }

    /// <summary>The nodes, by name and ordered by it, that it has reported off while they ran on: it is not used for them before it is configured anew.</summary>
    public IReadOnlyList<string> Disproved { get; internal init; } = [];

    /// <summary>Which level it makes of a target that no topology names.</summary>
    public int Level => Math.Max(Config.Level, 1);

    /// <summary>What a target is called at the device; empty: as its name.</summary>
    public IReadOnlyList<string> PlugsOf(string target)
    {
        foreach (PlugMap map in Config.Plugs)
        {
            if (map.Target == target)
            {
                return map.Plugs;
            }
        }

        return [];
    }

    internal bool IsDisprovedFor(string target) => Disproved.Contains(target);

    /// <summary>The same for a new machine under that name.</summary>
    internal FenceDeviceRecord Forgiven(string target) => new(Config, Version, Who, ChangedAtUnixMs) { Disproved = [.. Disproved.Where(name => name != target)] };

    internal FenceDeviceRecord DisprovedFor(string target) =>
        new(Config, Version, Who, ChangedAtUnixMs) { Disproved = [.. Disproved.Append(target).Order(StringComparer.Ordinal)] };

    internal TargetMatcher Matcher { get; }
}
