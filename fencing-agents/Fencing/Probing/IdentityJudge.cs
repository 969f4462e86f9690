namespace Cluster.Fencing;

/// <summary>Decides from a probe whose machine a device belongs to. Pure.</summary>
internal static class IdentityJudge
{
    /// <summary>
    /// Compares what a device reports with what every node reports. Another node's machine fails the probe whatever the agent
    /// found. Otherwise the agent's verdict stands, because only the agent knows the device's parameters and serial numbers.
    /// </summary>
    public static FenceProbe Identified(FenceProbe probe, string target, IReadOnlyList<FenceNode> nodes)
    {
        if (probe.SeenIdentity.Length == 0)
        {
            return probe;
        }

        var own = nodes.FirstOrDefault(node => node.Name == target)?.Identities ?? [];
        var machine = new KnownMachine(own, "", [.. nodes.Where(node => node.Name != target)]);
        var judged = MachineIdentity.Judge(probe.SeenIdentity, machine);
        if (judged.OtherNode is { } other)
        {
            var remedy = own.Count == 0 || MachineIdentity.IsAmong(probe.SeenIdentity, own)
                ? $"Exchange the addresses, or set fencing.identities on {other} to values that no other machine has."
                : "Exchange the addresses.";
            return Wrong(
                probe,
                $"The device reports that it belongs to {other} ({probe.SeenIdentity}) and not to {target}: "
                    + $"fencing {target} would stop {other}. {remedy}");
        }

        if (probe.Identity != ProbeVerdict.Unknown)
        {
            return probe;
        }

        if (judged.SharesSerial)
        {
            return Wrong(
                probe,
                $"The device reports {probe.SeenIdentity}: a serial number of {target}, but another UUID. Check its address, "
                    + $"or set fencing.identities on {target} to what the device reports.");
        }

        // A plug-in may report any kind of name, so one that matches no node is no sign of a wrong machine.
        return judged.Verdict == ProbeVerdict.Good ? probe with { Identity = ProbeVerdict.Good } : probe;
    }

    private static FenceProbe Wrong(FenceProbe probe, string detail) =>
        probe with { Identity = ProbeVerdict.Bad, Failure = FenceFailure.WrongTarget, Detail = detail };
}
