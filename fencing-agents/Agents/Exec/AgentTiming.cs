using System.Globalization;

namespace Cluster.Fencing.Exec;

/// <summary>How long an agent's own delays and timeouts make its actions.</summary>
internal static class AgentTiming
{
    /// <summary>The seconds that fence_kdump waits by default.</summary>
    public const double CrashKernelWait = 60;

    // All in seconds. An order may not use the last quarter of a deadline, up to this much: it is kept for reading back.
    private const double LongestReserve = 5;
    private const double LeastPerCall = 1;
    private const double OrdinaryWork = 15;
    private const double OrdinaryDeadline = 20;

    // The library's timeouts and their defaults, which the ordinary deadline is made for.
    private static readonly (string Name, double Ordinary)[] Timeouts =
        [("power_timeout", 20), ("login_timeout", 15), ("shell_timeout", 15)];

    /// <summary>The part of the remaining time that is kept for reading the result back.</summary>
    public static TimeSpan Reserve(TimeSpan remaining) =>
        TimeSpan.FromSeconds(Math.Min(remaining.TotalSeconds / 4, LongestReserve));

    /// <summary>
    /// How long the agent sleeps before it acts on an <c>off</c>. The library sleeps a second more than it is told.
    /// </summary>
    public static TimeSpan Delay(AgentProfile profile) =>
        TimeSpan.FromSeconds(profile.Settings.Seconds("delay") is > 0 and var delay ? delay + 1 : 0);

    /// <summary>The time of an action on a target with so many plugs.</summary>
    public static FenceActionTime Of(AgentProfile profile, FenceAction action, int plugs)
    {
        var settings = profile.Settings;
        var delay = action == FenceAction.Off ? Delay(profile).TotalSeconds : 0;
        if (!profile.Switches)
        {
            return action != FenceAction.Off ? Time(0, 0, settings, [])
                : profile.Kind == FenceAgentKind.Veto ? OfVeto(settings, delay)
                : OfCrashKernel(settings);
        }

        string[] timeouts =
        [
            .. Timeouts.Where(timeout => settings[timeout.Name] is not null || settings.Seconds(timeout.Name) > timeout.Ordinary)
                .Select(timeout => timeout.Name),
            .. profile.Traits.Timeouts.Where(name => settings[name] is not null),
        ];
        var sleeps = delay + (plugs * settings.Seconds("power_wait"));
        var waits = plugs * timeouts.Sum(name => settings.Seconds(name));
        var order = sleeps + (plugs * LeastPerCall);
        var minimum = sleeps == 0 ? 0 : Math.Min(order * 4 / 3, order + LongestReserve);
        string[] causes = delay > 0 ? ["delay", "power_wait"] : ["power_wait"];
        return Time(minimum, sleeps + waits == 0 ? 0 : sleeps + waits + OrdinaryWork, settings, causes);
    }

    /// <summary>Why an <c>off</c> can't succeed within a deadline, and what to do; null if it can.</summary>
    public static string? Complaint(AgentProfile profile, int plugs, TimeSpan deadline)
    {
        var time = Of(profile, FenceAction.Off, plugs);
        return deadline >= time.Minimum ? null : string.Create(
            CultureInfo.InvariantCulture,
            $"{profile.Options.AgentName} needs {time.Minimum.TotalSeconds:0} s to fence, because {time.Cause}, "
            + $"but an attempt has {deadline.TotalSeconds:0.#} s. Shorten the agent's wait, or set --off-timeout "
            + $"{time.Recommended.TotalSeconds:0}s (for a device in a daemon's file: raise the attempt deadline).");
    }

    // A veto runs before the other devices of its level, which need their ordinary time after it.
    private static FenceActionTime OfVeto(AgentSettings settings, double delay)
    {
        var pings = (Math.Max(settings.Seconds("ping_count") - 1, 0) * settings.Seconds("ping_interval", 1))
            + settings.Seconds("ping_timeout");
        var wait = Math.Max(delay, pings);
        var time = wait == 0 ? Time(0, 0, settings, []) : Time(wait + LeastPerCall, wait + OrdinaryDeadline, settings, ["delay"]);
        return pings > delay
            ? time with { Cause = string.Create(CultureInfo.InvariantCulture, $"its 'ping_count' pings take {pings:0} s") }
            : time;
    }

    // The default wait is shortened to fit the deadline; one that the operator has chosen is not.
    private static FenceActionTime OfCrashKernel(AgentSettings settings)
    {
        var wait = settings.Seconds("timeout", CrashKernelWait);
        return Time((settings["timeout"] is null ? 1 : wait) + LeastPerCall, wait + LongestReserve, settings, ["timeout"]);
    }

    private static FenceActionTime Time(double minimum, double recommended, AgentSettings settings, string[] causes) => new(
        TimeSpan.FromSeconds(Math.Ceiling(minimum)),
        TimeSpan.FromSeconds(Math.Ceiling(Math.Max(minimum, recommended))),
        string.Join(" and ", causes.Where(name => settings.Seconds(name) > 0)
            .Select(name => string.Create(CultureInfo.InvariantCulture, $"'{name}' is {settings.Seconds(name):0} s"))));
}
