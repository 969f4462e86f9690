using Cluster.Membership;

namespace Cluster.Api.Server.Configuration;

/// <content>What stops this node by itself.</content>
internal static partial class ConfigurationFile
{
    private const string DefaultWatchdog = "/dev/watchdog";
    private const int MostPillDevices = 3;
    private static readonly TimeSpan DefaultWatchdogTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan LongestWatchdogTimeout = TimeSpan.FromMinutes(10);

    /// <summary>Without the section there is none: a watchdog that is armed by surprise resets machines.</summary>
    private static WatchdogConfiguration? ReadWatchdog(YamlMap root, QuorumPolicy quorum, bool hasPills)
    {
        if (!root.Has("watchdog"))
        {
            return null;
        }

        if (root.Node("watchdog") is null)
        {
            root.Warn("watchdog", $"has no value, and still arms {DefaultWatchdog}; write 'watchdog: {{}}' for that, or remove the key");
        }

        YamlMap map = root.Map("watchdog");
        string device = map.Text("device") ?? DefaultWatchdog;
        TimeSpan? given = map.Duration("timeout");
        TimeSpan timeout = given ?? DefaultWatchdogTimeout;
        string? module = map.Text("module");
        map.Close();
        if (module is "" or ['-', ..] || module?.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '_' or '-') == false)
        {
            map.Error("module", "must be the name of a kernel module, such as iTCO_wdt; put its options into /etc/modprobe.d");
        }

        if (!device.StartsWith('/'))
        {
            map.Error("device", $"'{device}' is not an absolute path; write one such as {DefaultWatchdog}");
        }

        if (timeout < TimeSpan.FromSeconds(1) || timeout > LongestWatchdogTimeout || timeout.Ticks % TimeSpan.TicksPerSecond != 0)
        {
            map.Error("timeout", $"must be a whole number of seconds from 1s to {LongestWatchdogTimeout.TotalSeconds:0}s: watchdog drivers take no fractions");
        }

        if (quorum.TwoNode && !hasPills)
        {
            root.Error(
                "watchdog",
                "can't be the only thing that stops nodes where quorum.twoNode is true: when the two lose each other neither has a lease, and both would be reset; add poisonPill, "
                + "whose devices decide which one survives, or leave the watchdog out");
        }

        return new WatchdogConfiguration(device, timeout) { FollowsTolerance = given is null, Module = module };
    }

    private static PoisonPillConfiguration? ReadPoisonPill(YamlMap root, bool hasWatchdog)
    {
        if (!root.Has("poisonPill"))
        {
            return null;
        }

        YamlMap map = root.Map("poisonPill");
        IReadOnlyList<string> devices = map.Texts("devices");
        map.Close();
        if (devices.Count is 0 or > MostPillDevices || devices.Any(device => !device.StartsWith('/')) || devices.Distinct(StringComparer.Ordinal).Count() != devices.Count)
        {
            map.Error("devices", $"must name 1 to {MostPillDevices} different block devices by absolute paths, such as /dev/disk/by-id/...; three survive the loss of one, two do not");
        }

        if (!hasWatchdog)
        {
            root.Error("poisonPill", "needs 'watchdog' as well: a node that hangs reads no pill, and only a watchdog stops it then");
        }

        return new PoisonPillConfiguration(devices);
    }
}
