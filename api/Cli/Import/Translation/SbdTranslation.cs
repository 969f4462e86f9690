using Cluster.Api.Cli.Import.Sources;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Import.Translation;

/// <summary>Replaces sbd: its disks by poison pills, and Pacemaker's watchdog timeout by watchdog devices.</summary>
internal sealed class SbdTranslation
{
    /// <summary>The name by which Pacemaker's levels refer to the watchdog, with or without a resource.</summary>
    public const string WatchdogId = "watchdog";

    private const string AskForSettings = "Import again with sbd's settings: --sbd /etc/default/sbd, or /etc/sysconfig/sbd.";
    private const int MaxDisks = 3;
    private const int DefaultSeconds = 5;
    private const int MaxSeconds = 600;

    private readonly SettingBag? _sbd;
    private readonly PacemakerConfig _pacemaker;
    private readonly ImportedCluster _cluster;
    private readonly string? _watchdog;
    private readonly TimeSpan _timeout = TimeSpan.FromSeconds(DefaultSeconds);
    private readonly string[] _disks;
    private readonly Setting? _waitSetting;
    private readonly TimeSpan _margin;

    public SbdTranslation(SettingBag? sbd, PacemakerConfig pacemaker, ImportedCluster cluster)
    {
        (_sbd, _pacemaker, _cluster) = (sbd, pacemaker, cluster);
        string device = sbd?.Take("SBD_WATCHDOG_DEV")?.Value is { Length: > 0 } path ? path : "/dev/watchdog";
        bool isOff = PacemakerValues.Boolean(sbd?.Take("SBD_WATCHDOG")?.Value) == false;
        _watchdog = isOff || device == "/dev/null" || !device.StartsWith('/') ? null : device;
        if (sbd?.Take("SBD_WATCHDOG_TIMEOUT") is { Value.Length: > 0 } timeout)
        {
            _timeout = (long?)PacemakerValues.Duration(timeout.Value)?.TotalSeconds is >= 1 and <= MaxSeconds and long seconds
                ? TimeSpan.FromSeconds(seconds)
                : throw timeout.Place.Error($"SBD_WATCHDOG_TIMEOUT must be from 1 to {MaxSeconds} seconds.");
        }

        _disks = sbd?.Take("SBD_DEVICE") is { Value.Length: > 0 } disks
            ? Disks(disks) ?? throw disks.Place.Error($"SBD_DEVICE needs 1 to {MaxDisks} absolute paths, separated by ';'.")
            : pacemaker.Devices.Where(IsSbd).Select(DisksSetting).OfType<Setting>().Select(Disks).FirstOrDefault() ?? [];

        // A negative timeout stands for twice sbd's, which is less than the three times that are waited here.
        Setting? wait = pacemaker.Properties.Take("fencing-watchdog-timeout", "stonith-watchdog-timeout");
        TimeSpan? waited = PacemakerValues.Duration(wait?.Value.TrimStart('-'));
        if (wait is not null && waited is null)
        {
            cluster.Notes.Dropped(wait, "It is no duration.", "Add a device with the agent 'watchdog' for each node if needed.");
        }
        else if (waited > TimeSpan.Zero)
        {
            _waitSetting = wait;
            double beyond = wait!.Value.StartsWith('-') ? 0 : Math.Ceiling((waited.Value - (3 * _timeout)).TotalSeconds);
            _margin = TimeSpan.FromSeconds(Math.Max(beyond, 0));
        }
    }

    // Why the nodes can't arm a watchdog; null if they can.
    private string? Obstacle => _watchdog is null ? "sbd ran without a watchdog, and nothing else stops a node that hangs."
        : _cluster.IsTwoNode && _disks.Length == 0 ? "In two-node mode, watchdogs without shared disks would reset both nodes."
        : null;

    public static bool IsSbd(StonithDevice device) => device.Agent is "fence_sbd" or "external/sbd";

    public static bool IsWatchdog(StonithDevice device) => device.Agent == "fence_watchdog";

    /// <summary>The devices, and the one that Pacemaker adds by itself when it has a watchdog timeout.</summary>
    public IEnumerable<StonithDevice> WithImplicitWatchdog(List<StonithDevice> devices) =>
        _waitSetting is null || devices.Exists(device => device.Id == WatchdogId)
            ? devices
            : devices.Append(new StonithDevice(WatchdogId, "fence_watchdog", _waitSetting.Place));

    /// <summary>One device for each target, because an action occupies its device until the target has reset.</summary>
    /// <exception cref="DeviceRefusedException">The nodes could not stop themselves.</exception>
    public List<ImportedDevice> Translate(StonithDevice source, HostSelection hosts, DeviceTiming timing, Notes notes)
    {
        bool isPill = IsSbd(source);
        if ((isPill ? PillObstacle(source) ?? Obstacle : Obstacle ?? WatchdogObstacle(source)) is { } obstacle)
        {
            throw new DeviceRefusedException(
                obstacle,
                _sbd is null && _disks.Length == 0 && (isPill || Obstacle is not null)
                    ? AskForSettings
                    : "Correct that and import again, or use a power device.");
        }

        foreach (Setting other in source.Parameters.Rest)
        {
            notes.Dropped(other.Place, $"{other.Name} of {source.Id}", "sbd is not run.", "Check that it is not needed.");
        }

        return [.. hosts.Targets.Select(node =>
        {
            var device = new ImportedDevice(source, isPill ? "poison-pill" : "watchdog", timing)
            {
                Name = $"{source.Id}-{node}",
                Kind = FenceAgentKind.SelfFencing,
                Targets = [node],
            };
            if (isPill || _margin > TimeSpan.Zero)
            {
                device.Parameters[isPill ? "devices" : "margin"] = isPill ? string.Join(',', _disks) : $"{_margin.TotalSeconds}s";
            }

            return device;
        })];
    }

    /// <summary>Arms the nodes' watchdogs if sbd was in use, and gives self-fencing the time that it takes.</summary>
    public void Finish()
    {
        Notes notes = _cluster.Notes;
        List<ImportedDevice> devices = _cluster.Devices.FindAll(device => device.Agent is "poison-pill" or "watchdog");
        bool wasRunning = PacemakerValues.Boolean(_pacemaker.Properties.Take("have-watchdog")?.Value) ?? _sbd is not null;
        Place place = _sbd?.Place ?? _pacemaker.Place;
        if (devices.Count == 0 && (_sbd is null || !wasRunning || Obstacle is not null))
        {
            if (_sbd is not null || wasRunning)
            {
                string reason = _sbd is null ? "The CIB shows that sbd ran, and its settings were not given."
                    : wasRunning ? Obstacle! : "The CIB shows that sbd was not running.";
                notes.Dropped(
                    place, "sbd", reason, _sbd is null ? AskForSettings : "To arm a watchdog, add 'watchdog' to cluster.yaml.");
            }

            return;
        }

        // sbd's default is the daemon's too. Written out, it would not grow with the tolerance.
        _cluster.Watchdog = (_watchdog!, _timeout.TotalSeconds == DefaultSeconds ? null : _timeout);
        _cluster.PillDevices = _disks;
        notes.ActionNeeded(
            place,
            "sbd",
            $"The daemon takes over {_watchdog}, with a timeout of {_timeout.TotalSeconds} s"
                + (_sbd is null ? ", sbd's defaults" : "")
                + (_disks.Length == 0 ? ". Every node that loses quorum is reset." : ", and the disks, in another format."),
            _disks.Length == 0
                ? "Disable sbd on every node first."
                : "Compare the timeout with 'sbd -d DISK dump'. Disable sbd on every node, then erase the disks with "
                    + $"'clusterctl disk init --cluster {_cluster.Name} {string.Join(' ', _disks)}'.");
        if (_sbd is null)
        {
            notes.Changed(place, "sbd's settings", "They were not given, so the defaults are assumed.", AskForSettings);
        }

        GiveTime(devices);
        foreach (Setting other in _sbd?.Rest.Where(setting => setting.Value.Length > 0) ?? [])
        {
            notes.Dropped(
                other,
                "It tunes the sbd daemon, which is not run.",
                "If it names a disk, a watchdog or a timeout, check those in cluster.yaml.");
        }
    }

    private static Setting? DisksSetting(StonithDevice device) => device.Parameters.Take("devices", "sbd_device");

    // fence_sbd separates its disks by commas, and sbd by semicolons.
    private static string[]? Disks(Setting setting) =>
        setting.Value.Split([';', ','], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            is { Length: > 0 and <= MaxDisks } disks
        && disks.All(disk => disk.StartsWith('/') && !disk.Any(char.IsWhiteSpace)) && disks.Distinct().Count() == disks.Length
            ? disks
            : null;

    private string? PillObstacle(StonithDevice source) =>
        _disks.Length == 0 ? "Its disks are named neither by the device nor by SBD_DEVICE in --sbd."
        : DisksSetting(source) is { } own && Disks(own)?.ToHashSet().SetEquals(_disks) != true
            ? "Its disks are not the ones that the nodes watch."
        : null;

    private string? WatchdogObstacle(StonithDevice source) =>
        _waitSetting is null ? "Without stonith-watchdog-timeout, Pacemaker does not use it."
        : source.Id != WatchdogId ? $"Pacemaker uses fence_watchdog only under the name '{WatchdogId}'."
        : _disks.Length > 0 ? "A node that reads shared disks keeps running without quorum, so waiting proves nothing."
        : _margin.TotalSeconds > MaxSeconds ? $"stonith-watchdog-timeout is more than {MaxSeconds} s longer than needed."
        : null;

    private void GiveTime(List<ImportedDevice> devices)
    {
        if (devices.Count == 0)
        {
            return;
        }

        // More than three timeouts and a lease by the slowest clock, in every timing profile.
        TimeSpan needed = (4 * _timeout) + TimeSpan.FromSeconds(10) + (_disks.Length == 0 ? _margin : TimeSpan.Zero);
        if (_cluster.Settings.GetValueOrDefault("fencing.attemptDeadline") is not TimeSpan deadline || deadline < needed)
        {
            _cluster.Settings["fencing.attemptDeadline"] = needed;
        }

        foreach (ImportedDevice device in devices)
        {
            device.Timing.OffTimeout = device.Timing.OffTimeout < needed ? needed : device.Timing.OffTimeout;
            if (device.Agent == "poison-pill" && (device.StaysOff || _cluster.Settings.ContainsKey("fencing.onDown")))
            {
                device.Parameters["action"] = "off";
            }
        }
    }
}
