namespace Cluster.Api.Supervision;

/// <summary>Asks systemd what would start a unit on a node that does not hold its service.</summary>
internal static class UnitStarters
{
    private const int MaxDepth = 32;

    /// <summary>Follows the units that start this one, or a target's members, up to one that needs no operator.</summary>
    /// <returns>What starts it and how to stop that; null if nothing does.</returns>
    public static async Task<string?> FindAsync(SystemdUnit unit, ResourcePrograms programs)
    {
        string[] members = IsTarget(unit) ? [.. unit.Started.Where(SystemdUnit.RunsPrograms)] : [];
        if (await SystemdUnit.ReadAsync(["default.target", .. members], programs).ConfigureAwait(false)
            is not [var boot, .. var parts])
        {
            return Unanswered(unit);
        }

        // Each path begins with the unit that starts the next.
        HashSet<string> seen = [unit.Name, .. members];
        List<SystemdUnit[]> paths = [[unit], .. parts.Select(part => new[] { part })];
        for (int depth = 0; depth < MaxDepth && paths.Count > 0; depth++)
        {
            if (paths.Find(path => StartsAtBoot(path[0], boot)) is { } atBoot)
            {
                return DescribeBoot(atBoot);
            }

            // Where the unit runs, its service may have started the trigger.
            if (unit["ActiveState"] is "inactive" or "failed"
                && paths.Find(path => path[0].IsWaiting) is [var trigger, .., var started])
            {
                return $"{trigger.Name} is active, and can start a second copy of {started.Name}; "
                    + $"run 'systemctl disable --now {trigger.Name}'";
            }

            (string Name, SystemdUnit[] Path)[] next =
                [.. paths.SelectMany(path => path[0].Starters.Where(seen.Add).Select(name => (name, path)))];
            SystemdUnit[]? starters = next.Length == 0
                ? []
                : await SystemdUnit.ReadAsync([.. next.Select(each => each.Name)], programs).ConfigureAwait(false);
            if (starters is null)
            {
                return Unanswered(unit);
            }

            paths = [.. next.Zip(starters, (each, starter) => (SystemdUnit[])[starter, .. each.Path])];
        }

        return null;
    }

    /// <summary>systemd shows no starter that it has not loaded, or whose link was made since its last reload.</summary>
    private static bool StartsAtBoot(SystemdUnit unit, SystemdUnit boot) => unit.Name == boot.Name
        || Path.GetExtension(unit.Name) == ".device"
        || (unit["UnitFileState"] == "enabled" && !unit.Starters.Any());

    private static string DescribeBoot(SystemdUnit[] path)
    {
        string name = path[^1].Name;
        if (path.Length == 1)
        {
            return $"{name} is enabled, so each boot would start a second copy; run 'systemctl disable {name}'";
        }

        // The targets that make up the boot are to stay.
        SystemdUnit first = Array.Find(path, each => !IsTarget(each)) ?? path[^1];
        string remedy = first["UnitFileState"] switch
        {
            "enabled" => $"run 'systemctl disable {first.Name}'",
            "generated" => $"turn that off in the file from which {first.Name} is generated",
            _ => "remove that dependency",
        };
        string chain = $"{path[0].Name} starts {string.Join(", which starts ", path.Skip(1).Select(each => each.Name))}";
        return $"each boot would start a second copy of {name}, because {chain}; {remedy}";
    }

    private static bool IsTarget(SystemdUnit unit) => Path.GetExtension(unit.Name) == ".target";

    private static string Unanswered(SystemdUnit unit) => $"systemd does not answer what starts {unit.Name}; try again";
}
