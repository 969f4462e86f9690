namespace Cluster.Fencing;

/// <summary>Decides from a probe whose machine a device belongs to. Pure.</summary>
internal static class IdentityJudge
{
    /// <summary>
    /// What a device says it belongs to, compared with what every node says of itself: one that belongs to another node than its target is a trap, whatever else is good.
    /// </summary>
    public static FenceProbe Identified(FenceProbe probe, string target, IReadOnlyList<FenceNode> nodes)
    {
        if (probe.SeenIdentity.Length == 0)
        {
            return probe;
        }

        var own = nodes.FirstOrDefault(node => node.Name == target);
        if (own is not null && MachineIdentity.IsAmong(probe.SeenIdentity, own.Identities))
        {
            return probe with { Identity = ProbeVerdict.Good };
        }

        return nodes.FirstOrDefault(node => node.Name != target && MachineIdentity.IsAmong(probe.SeenIdentity, node.Identities)) is not { } other ? probe : probe with
        {
            Identity = ProbeVerdict.Bad,
            Failure = FenceFailure.WrongTarget,
            Detail = $"The device says that it belongs to {other.Name} ({probe.SeenIdentity}) and not to {target}: fencing {target} would stop {other.Name}. "
                + "Exchange the addresses.",
        };
    }
}
