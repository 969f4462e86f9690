using System.Collections.Concurrent;
using System.Globalization;
using Cluster.Consensus;

namespace Cluster.Api.Supervision;

/// <summary>
/// Finds a unit that systemd keeps restarting by its <c>Restart=</c>, and that is therefore active at nearly every check. A
/// single crash is systemd's to repair, and a worker may exit now and then by design.
/// </summary>
internal sealed class RestartingUnits
{
    private const long MaxInARow = 2;

    /// <summary>A run that lasts this long ends the row.</summary>
    private static readonly TimeSpan s_stable = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(string Service, string Unit), Reading> _last = new();

    /// <summary>Takes the output of each action. The row outlasts the supervisor's own restart of the unit.</summary>
    /// <returns>Why a check has failed; null if it has not.</returns>
    public string? Take(ResourceOrder order, string[] lines, MonotonicTime now)
    {
        string counter = new SystemdUnit("", string.Join('\n', lines))["NRestarts"];
        if (order.Resource.Unit is not { } name || !long.TryParse(counter, CultureInfo.InvariantCulture, out long count))
        {
            return null;
        }

        Reading last = _last.GetValueOrDefault((order.Service, name)) ?? new Reading(count, now, now, 0);

        // A start by anything but Restart= may reset the counter.
        long added = count >= last.Count ? count - last.Count : count;
        if (added == 0 || order.Action != ResourceAction.Check)
        {
            _last[(order.Service, name)] = last with { Count = count, ReadAt = now };
            return null;
        }

        long row = now - last.GrewAt < s_stable * added ? last.InARow + added : now - last.ReadAt < s_stable * added ? added : 1;
        _last[(order.Service, name)] = new Reading(count, now, now, row);
        return row > MaxInARow ? $"systemd has restarted it {row} times in a row; see 'journalctl -u {name}'" : null;
    }

    /// <summary>Whether the last reading has shown a restart.</summary>
    public bool HasJustRestarted(ResourceOrder order) =>
        _last.GetValueOrDefault((order.Service, order.Resource.Unit ?? "")) is { InARow: > 0 } last && last.GrewAt == last.ReadAt;

    private sealed record Reading(long Count, MonotonicTime ReadAt, MonotonicTime GrewAt, long InARow);
}
