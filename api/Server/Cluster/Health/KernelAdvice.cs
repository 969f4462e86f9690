using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Kernels that grant nothing although their group is ready: their recovery only begins then.</summary>
internal static class KernelAdvice
{
    public static AttentionDocument? Of(LockSpaceDocument space)
    {
        string[] waits =
        [
            .. space.Members.Where(member => member.Report is { State: "recovering" })
                .Select(member => $"{member.Node} waits for {member.Report!.WaitsFor}"),
        ];
        return waits.Length == 0 ? null : Advice.Warning(
            AttentionCauses.GroupWaiting,
            space.Name,
            $"the kernels of group {space.Name} are recovering",
            Advice.Few(waits),
            "if this lasts, open ports 21064 and 21065 between the nodes, and read dmesg; "
                + "if that does not help, fence the node that the others wait for").InProgress();
    }
}
