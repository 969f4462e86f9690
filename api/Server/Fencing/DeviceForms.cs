using Cluster.Api.Contract;
using Cluster.Fencing;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>One fence device as the API has it and as the replicated state has it. Pure.</summary>
internal static class DeviceForms
{
    /// <summary>The replicated form.</summary>
    public static FenceDeviceConfig Config(string name, FenceDeviceSpec spec)
    {
        var config = new FenceDeviceConfig
        {
            Name = name,
            Agent = spec.Agent ?? "",
            Targets = Selector(spec.Targets),
            Level = spec.Level ?? 1,
            DelayBaseMs = Ms(spec.DelayBaseMs),
            DelayMaxMs = Ms(spec.DelayMaxMs),
            Tries = (uint)(spec.Tries ?? 0),
            Concurrency = (uint)(spec.Concurrency ?? 0),
            ProbeEveryMs = Ms(spec.ProbeEveryMs),
            Disabled = spec.Disabled,
        };
        if (spec.OffTimeoutMs is { } off)
        {
            config.OffTimeoutMs = Ms(off);
        }

        if (spec.OnTimeoutMs is { } on)
        {
            config.OnTimeoutMs = Ms(on);
        }

        if (spec.StatusTimeoutMs is { } status)
        {
            config.StatusTimeoutMs = Ms(status);
        }

        foreach ((string parameter, string value) in spec.Parameters.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            config.Parameters.Add(new DeviceParameter { Name = parameter, Value = value });
        }

        foreach ((string target, IReadOnlyList<string> plugs) in spec.Plugs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            var map = new PlugMap { Target = target };
            map.Plugs.AddRange(plugs);
            config.Plugs.Add(map);
        }

        foreach ((string target, long delay) in spec.TargetDelaysMs.OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            config.TargetDelays.Add(new TargetDelay { Target = target, DelayMs = Ms(delay) });
        }

        return config;
    }

    /// <summary>The API's form. What looks like a secret and is no reference is not shown, however it came there.</summary>
    public static FenceDeviceSpec Spec(FenceDeviceConfig config) => new()
    {
        Agent = config.Agent,
        Parameters = Shown(config.Parameters.Select(parameter => KeyValuePair.Create(parameter.Name, parameter.Value))),
        Targets = Targets(config.Targets),
        Plugs = new SortedDictionary<string, IReadOnlyList<string>>(
            config.Plugs.ToDictionary(map => map.Target, map => (IReadOnlyList<string>)[.. map.Plugs]), StringComparer.Ordinal),
        Level = Math.Max(config.Level, 1),
        DelayBaseMs = Unless0(config.DelayBaseMs),
        TargetDelaysMs = new SortedDictionary<string, long>(config.TargetDelays.ToDictionary(delay => delay.Target, delay => (long)delay.DelayMs), StringComparer.Ordinal),
        DelayMaxMs = Unless0(config.DelayMaxMs),
        OffTimeoutMs = config.HasOffTimeoutMs ? config.OffTimeoutMs : null,
        OnTimeoutMs = config.HasOnTimeoutMs ? config.OnTimeoutMs : null,
        StatusTimeoutMs = config.HasStatusTimeoutMs ? config.StatusTimeoutMs : null,
        Tries = config.Tries == 0 ? null : (int)config.Tries,
        Concurrency = config.Concurrency == 0 ? null : (int)config.Concurrency,
        ProbeEveryMs = Unless0(config.ProbeEveryMs),
        Disabled = config.Disabled,
    };

    /// <summary>The API's form of a device of this daemon's own file.</summary>
    public static FenceDeviceSpec Spec(FenceDevice device) => new()
    {
        Agent = device.Agent,
        Parameters = Shown(device.Parameters),
        Targets = new FenceTargetsDocument { Names = device.Targets },
        Level = device.Level,
    };

    public static TargetSelector Selector(FenceTargetsDocument? targets)
    {
        var selector = new TargetSelector { Pattern = targets?.Pattern ?? "", ListedByDevice = targets?.ListedByDevice ?? false };
        selector.Names.AddRange((targets?.Names ?? []).Order(StringComparer.Ordinal));
        foreach ((string key, string value) in (targets?.Labels ?? new Dictionary<string, string>()).OrderBy(pair => pair.Key, StringComparer.Ordinal))
        {
            selector.Labels.Add(new Label { Key = key, Value = value });
        }

        return selector;
    }

    public static FenceTargetsDocument Targets(TargetSelector? selector) => new()
    {
        Names = [.. selector?.Names ?? []],
        Pattern = string.IsNullOrEmpty(selector?.Pattern) ? null : selector.Pattern,
        Labels = new SortedDictionary<string, string>((selector?.Labels ?? []).ToDictionary(label => label.Key, label => label.Value), StringComparer.Ordinal),
        ListedByDevice = selector?.ListedByDevice ?? false,
    };

    private static SortedDictionary<string, string> Shown(IEnumerable<KeyValuePair<string, string>> parameters)
    {
        var shown = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach ((string name, string value) in parameters)
        {
            shown[name] = SecretNames.IsLikely(name) && value.Length > 0 && !SecretSource.IsReference(value) ? "(not shown)" : value;
        }

        return shown;
    }

    private static long? Unless0(uint ms) => ms == 0 ? null : ms;

    private static uint Ms(long? ms) => (uint)Math.Clamp(ms ?? 0, 0, uint.MaxValue);
}
