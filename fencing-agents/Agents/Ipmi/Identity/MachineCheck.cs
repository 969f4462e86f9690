namespace Cluster.Fencing.Ipmi.Identity;

/// <summary>Reads what a BMC reports of its machine, and decides whether it may stand for the target.</summary>
internal sealed class MachineCheck(IpmiConnection bmc, IpmiOptions options, string target, KnownMachine machine)
{
    // Shares of the remaining time. The inventory takes many packets, and must leave time for the action.
    private const double SmallShare = 0.25;
    private const double LargeShare = 0.75;

    private bool IsConfigured => options.Identity.Count > 0;

    private IReadOnlyList<string> Expected => IsConfigured
        ? options.Identity
        : [.. machine.Identities.Union(machine.FoundAs.Split(", ", StringSplitOptions.RemoveEmptyEntries))];

    /// <summary>Before an action. As a rule the GUID that came with the session settles it, without another packet.</summary>
    /// <returns>Why the BMC must be neither read nor switched; null when it may be.</returns>
    public async Task<FenceResult?> BeforeActionAsync()
    {
        if (!IsConfigured && machine.IsUnknown)
        {
            return null;
        }

        var seen = await bmc.ReadGuidAsync(SmallShare).ConfigureAwait(false);
        if (NeedsInventory(seen))
        {
            var isRequired = IsConfigured && Verdict(seen) != ProbeVerdict.Good;
            seen = await bmc.ReadInventoryAsync(isRequired ? LargeShare : SmallShare).ConfigureAwait(false);
        }

        return Refusal(seen);
    }

    /// <summary>For a probe: all that the BMC reports, because the prober compares it with other nodes and devices.</summary>
    public async Task<(BmcIdentity Seen, ProbeVerdict Verdict, FenceResult? Refusal)> ProbeAsync()
    {
        var seen = await bmc.ReadGuidAsync(SmallShare).ConfigureAwait(false);
        seen = await bmc.ReadInventoryAsync(NeedsInventory(seen) ? LargeShare : SmallShare).ConfigureAwait(false);
        var refusal = Refusal(seen);
        return (seen, refusal is null or { Failure: FenceFailure.WrongTarget } ? Verdict(seen) : ProbeVerdict.Unknown, refusal);
    }

    private ProbeVerdict Verdict(BmcIdentity seen) => IsConfigured ? seen.Compare(options.Identity) : seen.Judge(machine).Verdict;

    private bool NeedsInventory(BmcIdentity seen)
    {
        var byNodes = seen.Judge(machine);
        if (byNodes.OtherNode is not null)
        {
            return false;
        }

        return (Verdict(seen) != ProbeVerdict.Good && Expected.Any(BmcIdentity.MayBeSerial))
            || (byNodes.Verdict != ProbeVerdict.Good && machine.Others.Any(node => node.Identities.Any(BmcIdentity.MayBeSerial)));
    }

    // A BMC that reports nothing comparable is taken for the target's, unless 'identity' is set: a node must be fenced.
    private FenceResult? Refusal(BmcIdentity seen)
    {
        if (seen.Judge(machine).OtherNode is { } other)
        {
            return FenceResult.Failed(
                FenceFailure.WrongTarget,
                $"{bmc.Name} belongs to {other} ({seen}) and not to {target}, so no command was sent to it. Check 'address'.");
        }

        var verdict = Verdict(seen);
        if (verdict == ProbeVerdict.Good || (verdict == ProbeVerdict.Unknown && !IsConfigured))
        {
            return null;
        }

        if (!seen.IsWhole && Expected.Any(BmcIdentity.MayBeSerial))
        {
            // Many BMCs report another GUID than their system, and only the serial number settles it.
            return FenceResult.Failed(
                FenceFailure.TimedOut,
                $"{bmc.Name} reports no GUID of {target}{(seen.IsEmpty ? "" : $" but {seen}")}, and was too slow with the "
                + "inventory that holds its serial numbers, so no command was sent to it. "
                + "If that persists, set 'identity' to its GUID.");
        }

        return verdict == ProbeVerdict.Bad
            ? FenceResult.Failed(
                FenceFailure.WrongTarget,
                $"{bmc.Name} belongs to {seen} and not to {target}, which is known as {string.Join(", ", Expected)}, so no "
                + "command was sent to it. Check 'address', or set 'identity' if this BMC and its system report different GUIDs.")
            : FenceResult.Failed(
                FenceFailure.Configuration,
                $"{bmc.Name} reports {(seen.IsEmpty ? "no machine identity" : $"only {seen}")}, which cannot be compared with "
                + "'identity'. Set that to what it reports, or remove it.");
    }
}
