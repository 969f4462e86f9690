using System.Collections.Concurrent;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>Gives a unit that systemd is starting or stopping, as for an operator's restart, the time to finish.</summary>
internal sealed class PendingUnits
{
    private readonly ConcurrentDictionary<(string Service, string? Unit), MonotonicTime> _since = new();

    /// <summary>Takes the output of each action.</summary>
    /// <returns>Whether it shows a unit between two states or an absent systemd, and the time for that is not used up.</returns>
    public bool IsPending(ResourceOrder order, string[] lines, MonotonicTime now)
    {
        (string, string?) key = (order.Service, order.Resource.Unit);
        if (order is { Resource.Unit: { } name, Action: ResourceAction.Probe or ResourceAction.Check })
        {
            var unit = new SystemdUnit(name, string.Join('\n', lines));
            TimeSpan? allowed = IsChanging(unit) ? TimeOf(order, unit) : IsAway(lines) ? ResourcePrograms.TimeoutOf(order) : null;
            if (allowed is not null && now - _since.GetOrAdd(key, now) < allowed)
            {
                return true;
            }
        }

        _since.TryRemove(key, out _);
        return false;
    }

    // systemd does not answer while it executes itself again, as in an upgrade of libc. That says nothing about the unit.
    private static bool IsAway(string[] lines) =>
        lines.Length > 0 && Array.TrueForAll(lines, line => line.StartsWith("Failed to ", StringComparison.Ordinal));

    // Between the two halves of a restart, a unit is inactive and has a job.
    private static bool IsChanging(SystemdUnit unit) => unit["ActiveState"] is "activating" or "deactivating" or "refreshing"
        || (unit["ActiveState"] is "inactive" or "failed" && unit["Job"] is not ("" or "0"));

    // A unit with Restart= that crashes at each start is "activating" for ever.
    private static TimeSpan TimeOf(ResourceOrder order, SystemdUnit unit) =>
        order.Action == ResourceAction.Probe || unit["SubState"].StartsWith("auto-restart", StringComparison.Ordinal)
            ? ResourcePrograms.TimeoutOf(order)
            : ResourcePrograms.TimeoutOf(order with { Action = ResourceAction.Stop })
                + ResourcePrograms.TimeoutOf(order with { Action = ResourceAction.Start });
}
