using System.Collections.Concurrent;
using Cluster.Api.Planning.Supervision;
using Cluster.Consensus;

namespace Cluster.Api.Cli.Supervision;

/// <summary>Gives a unit that systemd is starting or stopping, as for an operator's restart, the time to finish.</summary>
internal sealed class PendingUnits
{
    private readonly ConcurrentDictionary<(string Service, string? Unit), MonotonicTime> _since = new();

    /// <summary>Takes the output of each action.</summary>
    /// <returns>Whether it shows a unit between two states, whose time is not used up.</returns>
    public bool IsPending(ResourceOrder order, string[] lines, MonotonicTime now)
    {
        (string, string?) key = (order.Service, order.Resource.Unit);
        if (order is { Resource.Unit: { } name, Action: ResourceAction.Probe or ResourceAction.Check })
        {
            var unit = new SystemdUnit(name, string.Join('\n', lines));
            if (IsChanging(unit) && now - _since.GetOrAdd(key, now) < TimeOf(order, unit))
            {
                return true;
            }
        }

        _since.TryRemove(key, out _);
        return false;
    }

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
