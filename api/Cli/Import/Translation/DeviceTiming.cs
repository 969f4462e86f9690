using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>A device's delays, timeouts, tries and probes.</summary>
internal sealed class DeviceTiming
{
    public static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(1);

    private static readonly TimeSpan s_maxDelay = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly StonithDevice _device;
    private readonly Notes _notes;

    /// <param name="device">Its parameters of time are taken.</param>
    /// <param name="sleepsByDelay">Whether the agent's own <c>delay</c> is known to be a wait before it switches off.</param>
    /// <param name="cluster">For the names of nodes.</param>
    /// <param name="notes">Gets what is invalid or out of range.</param>
    public DeviceTiming(StonithDevice device, bool sleepsByDelay, ImportedCluster cluster, Notes notes)
    {
        (_device, _notes) = (device, notes);
        SettingBag parameters = device.Parameters;
        ReadDelays(sleepsByDelay ? Duration(parameters.Take("delay"), s_maxDelay) : null, cluster);

        // A reboot is an off and an on here, so the off gets the longer of the two times.
        OffTimeout = new[] { Timeout("pcmk_off_timeout", MaxTimeout), Timeout("pcmk_reboot_timeout", MaxTimeout) }.Max();
        OnTimeout = Timeout("pcmk_on_timeout", MaxTimeout);
        StatusTimeout = new[] { Timeout("pcmk_status_timeout", MaxTimeout), Timeout("pcmk_monitor_timeout", MaxTimeout) }.Max();
        Tries = new[] { Count("pcmk_off_retries", FenceDevice.MostTries), Count("pcmk_reboot_retries", FenceDevice.MostTries) }
            .Max();
        Concurrency = Count("pcmk_action_limit", FenceDevice.MostAtOnce);
        device.Operations.ForEach(ReadOperation);
    }

    public TimeSpan Delay { get; private set; }

    /// <summary>The base and the random part together; zero for no random part.</summary>
    public TimeSpan DelayMax { get; private set; }

    public Dictionary<string, TimeSpan> DelayOf { get; } = new(StringComparer.Ordinal);

    public TimeSpan? OffTimeout { get; set; }

    public TimeSpan? OnTimeout { get; }

    public TimeSpan? StatusTimeout { get; }

    public TimeSpan? ProbeEvery { get; private set; }

    public int? Tries { get; }

    public int? Concurrency { get; }

    /// <summary>The shortest and the longest delay before it acts on a node.</summary>
    public (TimeSpan Min, TimeSpan Max) DelayFor(string node)
    {
        TimeSpan least = DelayOf.GetValueOrDefault(node, Delay);
        return (least, DelayMax > least ? DelayMax : least);
    }

    private void ReadOperation(StonithOperation operation)
    {
        IEnumerable<string> dropped = [$"operation {operation.Name}"];
        if (ProbeEvery is null && operation.Name == "monitor"
            && Duration(operation.Options.Take("interval"), MaxTimeout) is { } every && every >= s_second)
        {
            ProbeEvery = every;
            dropped = operation.Options.Rest.Where(option => option.Name != "id").Select(option => $"monitor {option.Name}");
        }

        foreach (string subject in dropped)
        {
            _notes.Dropped(
                operation.Place,
                $"{subject} of {_device.Id}",
                "A fence device is not started or stopped, and only the interval of its first monitor is carried over.",
                "Set probeEvery or statusTimeout in fencing.yaml if needed.");
        }
    }

    // The fencer counts whole seconds and limits the base to the maximum. The agent sleeps after that.
    private void ReadDelays(TimeSpan? own, ImportedCluster cluster)
    {
        TimeSpan max = Duration(_device.Parameters.Take("pcmk_delay_max"), s_maxDelay) ?? TimeSpan.Zero;
        TimeSpan Total(TimeSpan? fixedPart)
        {
            TimeSpan part = max >= s_second && fixedPart > max ? max : fixedPart ?? TimeSpan.Zero;
            return TimeSpan.FromSeconds((long)Math.Min((part + (own ?? TimeSpan.Zero)).TotalSeconds, s_maxDelay.TotalSeconds));
        }

        Setting? delay = _device.Parameters.Take("pcmk_delay_base");
        bool isMap = delay is not null && delay.Value.Contains(':', StringComparison.Ordinal);
        Delay = Total(isMap ? null : Duration(delay, s_maxDelay));
        DelayMax = max >= s_second ? Total(max) : TimeSpan.Zero;
        foreach (string entry in isMap ? delay!.Value.Split([';', ' ', '\t'], StringSplitOptions.RemoveEmptyEntries) : [])
        {
            if (entry.Split(':', 2) is [string name, string value] && cluster.Find(name) is { } node)
            {
                DelayOf.TryAdd(node.Name, Total(Duration(new Setting(delay!.Name, value, delay.Place), s_maxDelay)));
            }
            else
            {
                _notes.Dropped(
                    delay!.Place,
                    $"'{entry}' in {delay.Name} of {_device.Id}",
                    "It is not NODE:DELAY with the name of a node.",
                    "Set delayOf in fencing.yaml if a node is meant.");
            }
        }
    }

    private TimeSpan? Timeout(string name, TimeSpan max) =>
        Duration(_device.Parameters.Take(name), max) is { } timeout && timeout > TimeSpan.Zero ? timeout : null;

    private TimeSpan? Duration(Setting? setting, TimeSpan max)
    {
        if (setting is null)
        {
            return null;
        }

        TimeSpan? value = PacemakerValues.Duration(setting.Value);
        string subject = $"{setting.Name} of {_device.Id}";
        if (value is null)
        {
            _notes.Dropped(setting.Place, subject, "It is no duration, such as 30s or PT2M.", "Set it in fencing.yaml.");
        }
        else if (value > max)
        {
            _notes.Changed(
                setting.Place, subject, $"It is cut to the limit of {max.TotalSeconds} s.", "Check that this suffices.");
        }

        return value > max ? max : value;
    }

    private int? Count(string name, int max)
    {
        if (_device.Parameters.Take(name) is not { } setting)
        {
            return null;
        }

        int? count = PacemakerValues.Integer(setting.Value);
        string subject = $"{name} of {_device.Id}";
        if (count is null)
        {
            _notes.Dropped(setting.Place, subject, "It is no whole number.", "Set it in fencing.yaml.");
        }
        else if (count > max)
        {
            _notes.Changed(setting.Place, subject, $"It is cut to the limit of {max}.", "Check that this suffices.");
        }

        return count is null ? null : count < 0 && name == "pcmk_action_limit" ? max : Math.Clamp(count.Value, 1, max);
    }
}
