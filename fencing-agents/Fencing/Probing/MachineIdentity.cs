namespace Cluster.Fencing;

/// <summary>
/// Compares what a node reports of its machine with what a device reports, by one rule for all agents. A placeholder, or a value
/// that several nodes report, identifies nothing. A UUID matches in any case, with or without hyphens, and in the byte orders of
/// RFC 4122, SMBIOS (DMTF DSP0134, 7.2.1) and IPMI. Pure.
/// </summary>
public static class MachineIdentity
{
    private const int MinLength = 4;

    /// <summary>The text without blanks around it; empty when it is a placeholder or too short to tell machines apart.</summary>
    public static string Meaningful(string? text)
    {
        var trimmed = text?.Trim() ?? "";
        return trimmed.Count(char.IsLetterOrDigit) < MinLength || IsPlaceholder(trimmed) ? "" : trimmed;
    }

    /// <summary>
    /// Whether the text is what firmware reports when nothing was programmed: nothing, filler words, one repeated character,
    /// or a vendor's template UUID in any byte order.
    /// </summary>
    public static bool IsPlaceholder(string? text) => Placeholders.Contains(text ?? "");

    /// <summary>Whether two texts name the same machine.</summary>
    public static bool AreSame(string one, string other) =>
        Meaningful(one).Length > 0
        && Meaningful(other).Length > 0
        && IdentitySpelling.All(one).Contains(IdentitySpelling.Plain(other), StringComparer.Ordinal);

    /// <summary>Whether what a device reports, possibly several values, contains one of the known values.</summary>
    /// <param name="seen">What the device reports.</param>
    /// <param name="known">What a node reports of its machine.</param>
    public static bool IsAmong(string seen, IReadOnlyList<string> known)
    {
        ArgumentNullException.ThrowIfNull(seen);
        return known.Any(new MachineReport(seen).States);
    }

    /// <summary>The same nodes in the same order, without placeholders and without values that several of them report.</summary>
    public static IReadOnlyList<FenceNode> WithoutShared(IReadOnlyList<FenceNode> nodes)
    {
        ArgumentNullException.ThrowIfNull(nodes);
        var reporters = nodes
            .SelectMany((node, at) => node.Identities.Select(value => (Value: IdentitySpelling.Plain(value), At: at)))
            .ToLookup(each => each.Value, each => each.At, StringComparer.Ordinal);
        return [.. nodes.Select((node, at) => node with { Identities = [.. node.Identities.Where(value => IsOwn(value, at))] })];

        bool IsOwn(string value, int at) =>
            Meaningful(value).Length > 0 && IdentitySpelling.All(value).All(form => reporters[form].All(node => node == at));
    }

    /// <summary>
    /// Decides whose machine a device reports. A match with another node's own identity always wins. Otherwise it is the
    /// target's if it has the target's UUID, agrees with <see cref="KnownMachine.FoundAs"/>, or has a serial number of the
    /// target that nothing contradicts: a neighbour in the same chassis may have that number too, and need not have reported it.
    /// </summary>
    /// <param name="seen">What the device reports, as in <see cref="FenceProbe.SeenIdentity"/>.</param>
    /// <param name="machine">What is known of the target and of the other nodes.</param>
    /// <param name="boardSerials">
    /// Those serial numbers in <paramref name="seen"/> that the agent knows to be the machine's own and not its enclosure's.
    /// A match with one of them counts even if the UUIDs differ.
    /// </param>
    public static IdentityVerdict Judge(string seen, KnownMachine machine, IReadOnlyList<string>? boardSerials = null)
    {
        ArgumentNullException.ThrowIfNull(seen);
        ArgumentNullException.ThrowIfNull(machine);
        var (report, found) = (new MachineReport(seen), new MachineReport(machine.FoundAs));
        var isAsFound = report.AgreesWith(found);
        var nodes = WithoutShared([new FenceNode("") { Identities = machine.Identities }, .. machine.Others]);
        bool IsReported(string value) => report.States(value) || (isAsFound && found.States(value));
        if (nodes.Skip(1).FirstOrDefault(node => node.Identities.Any(IsReported)) is { } other)
        {
            return new IdentityVerdict(ProbeVerdict.Bad, other.Name);
        }

        return isAsFound ? new IdentityVerdict(ProbeVerdict.Good) : Compare(report, nodes[0].Identities, found, boardSerials ?? []);
    }

    private static IdentityVerdict Compare(
        MachineReport report, IReadOnlyList<string> own, MachineReport found, IReadOnlyList<string> boardSerials)
    {
        string[] uuids = [.. own.Where(value => IdentitySpelling.Uuid(value) is not null)];
        string[] serials = [.. own.Except(uuids, StringComparer.Ordinal)];
        if (uuids.Any(report.States) || serials.Any(serial => boardSerials.Any(board => AreSame(board, serial))))
        {
            return new IdentityVerdict(ProbeVerdict.Good);
        }

        var hasOtherUuid = (report.HasUuid && uuids.Length > 0) || report.HasOtherUuidThan(found);
        if (serials.Any(report.States))
        {
            var isNeighbour = hasOtherUuid || (boardSerials.Count > 0 && !serials.All(report.States));
            return new IdentityVerdict(isNeighbour ? ProbeVerdict.Bad : ProbeVerdict.Good, sharesSerial: isNeighbour);
        }

        var differs = hasOtherUuid || (report.HasSerial && (serials.Length > 0 || found.HasSerial));
        return new IdentityVerdict(differs ? ProbeVerdict.Bad : ProbeVerdict.Unknown);
    }
}
