using System.Globalization;
using Cluster.Fencing;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>Makes the timeouts of a device that is being added or changed cover its agent's own delays and timeouts.</summary>
/// <param name="config">The device; it is changed in place.</param>
/// <param name="attemptDeadline">The time that a device without a timeout of its own gets.</param>
internal sealed class DeviceTimeouts(FenceDeviceConfig config, TimeSpan attemptDeadline)
{
    private static readonly TimeSpan s_longest = TimeSpan.FromHours(1);

    public List<string> Errors { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>
    /// Drops the timeouts that were derived for the former version. A client that changes one parameter sends them back, and they
    /// must follow the new parameters.
    /// </summary>
    public void ForgetDerived(FenceDeviceConfig former, FenceAgentDescription about)
    {
        if (config.HasOffTimeoutMs && config.OffTimeoutMs == former.OffTimeoutMs && IsDerived(former.OffTimeoutMs, about.OffTime))
        {
            config.ClearOffTimeoutMs();
        }

        if (config.HasOnTimeoutMs && config.OnTimeoutMs == former.OnTimeoutMs && IsDerived(former.OnTimeoutMs, about.OnTime))
        {
            config.ClearOnTimeoutMs();
        }
    }

    /// <summary>
    /// Sets the timeouts that are not given and must be longer than usual, and reports those that are too short.
    /// </summary>
    public void Fit(FenceAgentDescription about)
    {
        if (Derive("off", about.OffTime, config.HasOffTimeoutMs ? config.OffTimeoutMs : null) is { } off)
        {
            config.OffTimeoutMs = off;
        }

        if (Derive("on", about.OnTime, config.HasOnTimeoutMs ? config.OnTimeoutMs : null) is { } on)
        {
            config.OnTimeoutMs = on;
        }
    }

    private static uint Milliseconds(FenceActionTime time) =>
        (uint)(time.Recommended < s_longest ? time.Recommended : s_longest).TotalMilliseconds;

    private static string Seconds(double milliseconds) => (milliseconds / 1000).ToString("0.###", CultureInfo.InvariantCulture);

    private bool IsDerived(uint milliseconds, FenceActionTime? time) =>
        time is not null && time.Recommended > attemptDeadline && milliseconds == Milliseconds(time);

    private uint? Derive(string action, FenceActionTime? time, uint? given)
    {
        if (time is null)
        {
            return null;
        }

        string cause = time.Cause.Length > 0 ? $" ({time.Cause})" : "";
        if (time.Minimum > (given is { } limit ? TimeSpan.FromMilliseconds(limit) : s_longest))
        {
            string remedy = time.Minimum > s_longest ? "" : $", or set --{action}-timeout {Seconds(Milliseconds(time))}s";
            Errors.Add($"Fence device '{config.Name}': its agent needs "
                + $"{Seconds(time.Minimum.TotalMilliseconds)} s for '{action}'{cause}, "
                + $"which is more than its timeout. Shorten the agent's wait{remedy}.");
            return null;
        }

        if (given is not null || time.Recommended <= attemptDeadline)
        {
            return null;
        }

        Warnings.Add($"Fence device '{config.Name}': its {action} timeout is set to {Seconds(Milliseconds(time))} s, "
            + $"to cover the agent's own waits and timeouts{cause}.");
        return Milliseconds(time);
    }
}
