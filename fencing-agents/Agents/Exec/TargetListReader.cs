namespace Cluster.Fencing.Exec;

/// <summary>Reads what the actions <c>list</c> (plug, alias) and <c>list-status</c> (plug, alias, power) print.</summary>
internal static class TargetListReader
{
    private const int MostTargets = 10_000;
    private const string SingleTarget = "N/A";

    // What the agents' library prints for an agent that has not got round to it.
    private const string NotYet = "NOTICE:";

    public static FenceTargetList Read(AgentAnswer answer, bool withPower, string separator, bool plugIsUuid)
    {
        if (answer.OutputCut)
        {
            return new FenceTargetList([], FenceFailure.Device, "The device's list of targets is too long to be read. Name them in the configuration.");
        }

        string[] lines = answer.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (lines is [SingleTarget])
        {
            return new FenceTargetList([], FenceFailure.None, "The device has a single target, which has no name there.");
        }

        if (lines.Length > 0 && lines[0].StartsWith(NotYet, StringComparison.Ordinal))
        {
            return FenceTargetList.Unsupported;
        }

        var targets = lines.Take(MostTargets)
            .Select(line => InColumns(line, plugIsUuid) ?? Target(line, withPower, separator))
            .ToArray();
        return new FenceTargetList(
            targets, FenceFailure.None, $"The device lists {targets.Length} target{(targets.Length == 1 ? "" : "s")}.");
    }

    // fence_virt and fence_xvm print name, UUID and power, with blanks between them. The name may hold blanks too.
    private static FenceTarget? InColumns(string line, bool plugIsUuid)
    {
        if (line.Split(' ') is not [_, .., var uuid, ("on" or "off") and var state] || !Guid.TryParse(uuid, out _))
        {
            return null;
        }

        var name = line[..^(uuid.Length + state.Length + 1)].Trim();
        var power = state == "on" ? PowerState.On : PowerState.Off;
        return plugIsUuid ? new FenceTarget(uuid, name, power) : new FenceTarget(name, uuid, power);
    }

    // An alias may hold the separator itself; a plug and a power state don't.
    private static FenceTarget Target(string line, bool withPower, string separator)
    {
        var power = PowerState.Unknown;
        if (withPower && line.LastIndexOf(separator, StringComparison.Ordinal) is >= 0 and var last)
        {
            power = line[(last + separator.Length)..].Trim().ToUpperInvariant() switch
            {
                "ON" => PowerState.On,
                "OFF" => PowerState.Off,
                _ => PowerState.Unknown,
            };
            line = line[..last];
        }

        var first = line.IndexOf(separator, StringComparison.Ordinal);
        return first < 0
            ? new FenceTarget(line.Trim(), "", power)
            : new FenceTarget(line[..first].Trim(), line[(first + separator.Length)..].Trim(), power);
    }
}
