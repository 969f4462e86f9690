using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Judges whether a systemd unit can be a resource on this node.</summary>
internal static class UnitReview
{
    private const long MarginMs = 10_000;

    /// <summary>The resource with timeouts that outlast the unit's own, where it has none.</summary>
    public static ResourceSpec Advise(SystemdUnit unit, ResourceSpec resource) => resource with
    {
        StartTimeoutMs = resource.StartTimeoutMs ?? TimeoutOf(unit, "TimeoutStartUSec", "ExecStartPre", "ExecStartPost"),
        StopTimeoutMs = resource.StopTimeoutMs ?? TimeoutOf(unit, "TimeoutStopUSec", "ExecStop", "ExecStopPost"),
    };

    /// <summary>What else starts the unit is an error, which is also added to <c>starters</c>.</summary>
    /// <returns>The unit; null if it can't be loaded.</returns>
    public static async Task<SystemdUnit?> JudgeAsync(
        string name, ResourcePrograms programs, List<string> errors, List<string> warnings, List<string>? starters = null)
    {
        if (await SystemdUnit.ReadAsync([name], programs).ConfigureAwait(false) is not [var unit]
            || unit["LoadState"] != "loaded")
        {
            errors.Add($"systemd can't load the unit {name}; check the name, or leave the node out of 'nodes'");
            return null;
        }

        if (!StopsItsMembers(unit) && MembersOf(unit) is { } members)
        {
            errors.Add($"{name} only groups other units, and stays active when they fail; name {members} instead");
        }
        else if (await UnitStarters.FindAsync(unit, programs).ConfigureAwait(false) is { } starter)
        {
            errors.Add(starter);
            starters?.Add(starter);
        }
        else if (unit.Units("TriggeredBy").Intersect(unit.Started).Except(unit.Parts).FirstOrDefault() is { } trigger)
        {
            warnings.Add($"{trigger} stays active after a stop, and can start a second copy; give it PartOf={unit.Name}");
        }
        else if (StopsItsMembers(unit))
        {
            warnings.Add($"{name} may stay active when its units fail; to have them checked, name {MembersOf(unit)} instead");
        }
        else if (unit["KillMode"] is "process" or "none")
        {
            warnings.Add($"{name} has KillMode={unit["KillMode"]}; the supervisor ends the processes that its stop leaves");
        }

        return unit;
    }

    /// <summary>
    /// systemd grants its timeout to the main process, and again to each command before and after it. A short one does not lower
    /// the default, because the job also waits for other units.
    /// </summary>
    private static long? TimeoutOf(SystemdUnit unit, string property, string before, string after)
    {
        int steps = 1 + $"{unit[before]}\n{unit[after]}".Split('\n', StringSplitOptions.RemoveEmptyEntries).Length;

        // What is no duration here is "infinity", or is written in weeks.
        long each = (long)(DurationText.Parse(unit[property])?.TotalMilliseconds ?? ServiceRules.MaxMs);
        return unit[property].Length == 0
            ? null
            : Math.Clamp((each * steps) + MarginMs, ServiceRules.DefaultTimeoutMs, ServiceRules.MaxMs);
    }

    /// <summary>Such a target is safe, because a stop waits for its parts.</summary>
    private static bool StopsItsMembers(SystemdUnit unit) => Path.GetExtension(unit.Name) == ".target"
        && unit.Started.Where(SystemdUnit.RunsPrograms).ToArray() is { Length: > 0 } started
        && !started.Except(unit.Parts).Any();

    /// <summary>The units to use in place of one that runs nothing itself; null for any other.</summary>
    private static string? MembersOf(SystemdUnit unit)
    {
        string[] members = [.. unit.Parts.Intersect(unit.Started).Where(SystemdUnit.RunsPrograms)];
        string[] related = [.. unit.Parts.Union(unit.Started).Where(SystemdUnit.RunsPrograms)];
        if (Path.GetExtension(unit.Name) == ".target")
        {
            return Listed(members) ?? Listed(related) ?? "its service units";
        }

        if (unit["Type"] != "oneshot" || unit["ExecStop"].Length + unit["ExecStopPost"].Length > 0)
        {
            return null;
        }

        // systemd knows an instance, such as Debian's postgresql@15-main, only while something refers to it.
        string stem = Path.GetFileNameWithoutExtension(unit.Name);
        bool hasTemplate = File.Exists($"{Path.GetDirectoryName(unit["FragmentPath"])}/{stem}@.service");
        bool doesNothing = unit["ExecStart"].Split('\n')
            .All(command => command.Split(' ') is [_, "path=/bin/true" or "path=/usr/bin/true" or "path=true", ..]);
        return Listed(members) ?? (doesNothing ? Listed(related) ?? (hasTemplate ? $"{stem}@INSTANCE.service" : null) : null);
    }

    private static string? Listed(string[] units) =>
        units.Length == 0 ? null : string.Join(", ", units.Order(StringComparer.Ordinal));
}
