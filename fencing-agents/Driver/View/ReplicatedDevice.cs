using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Fencing.Driver;

/// <summary>Turns a device of the replicated state into the configuration that its agent is made from. Pure.</summary>
internal static class ReplicatedDevice
{
    /// <summary>Converts one device.</summary>
    /// <param name="config">The replicated form.</param>
    /// <param name="version">Its version.</param>
    /// <param name="tries">How often an action is tried, where the device sets no number.</param>
    public static FenceDevice Of(FenceDeviceConfig config, ulong version, int tries) => new(
        config.Name,
        config.Agent,
        [.. (config.Targets ?? new TargetSelector()).Names],
        config.Parameters.ToDictionary(parameter => parameter.Name, parameter => parameter.Value, StringComparer.Ordinal),
        Math.Max(config.Level, 1))
    {
        TargetPattern = config.Targets?.Pattern ?? "",
        TargetLabels = (config.Targets?.Labels ?? [])
            .ToDictionary(label => label.Key, label => label.Value, StringComparer.Ordinal),
        TargetsListedByDevice = config.Targets?.ListedByDevice ?? false,
        Plugs = config.Plugs
            .ToDictionary(map => map.Target, map => (IReadOnlyList<string>)[.. map.Plugs], StringComparer.Ordinal),

        // The wait for a watchdog depends on the target, so only the order's deadline limits it.
        OffTimeout = config.HasOffTimeoutMs && !SelfFencingDeadline.AppliesTo(config.Agent) ? Span(config.OffTimeoutMs) : null,
        OnTimeout = config.HasOnTimeoutMs ? Span(config.OnTimeoutMs) : null,
        StatusTimeout = config.HasStatusTimeoutMs ? Span(config.StatusTimeoutMs) : null,
        Tries = config.Tries == 0 ? Math.Max(tries, 1) : (int)config.Tries,
        Concurrency = config.Concurrency == 0 ? 1 : (int)config.Concurrency,
        DelayBase = Span(config.DelayBaseMs),
        DelayMax = Span(config.DelayMaxMs),
        ProbeEvery = config.ProbeEveryMs == 0 ? null : Span(config.ProbeEveryMs),
        Disabled = config.Disabled,
        Version = version,
    };

    private static TimeSpan Span(uint ms) => TimeSpan.FromMilliseconds(ms);
}
