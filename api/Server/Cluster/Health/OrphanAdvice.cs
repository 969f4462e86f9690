using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Orphans that keep requests waiting. No timeout ends such a wait, so it needs an operator.</summary>
internal static class OrphanAdvice
{
    public static AttentionDocument? Of(string space, LockWaitDocument[] waits) =>
        waits.Length == 0 ? null : Item(space, [.. waits.OrderBy(wait => wait.Resource, StringComparer.Ordinal)]);

    private static AttentionDocument Item(string space, LockWaitDocument[] waits) => Advice.Warning(
        AttentionCauses.OrphanBlocks,
        space,
        $"an orphan blocks a request in lock space {space}",
        Advice.Few([.. waits.Select(Describe).Distinct()]),
        "make sure that the work of that process has ended, then: "
            + $"clusterctl purge-orphans {space} --node {waits[0].HolderNode} --process {waits[0].HolderProcess!.Id}");

    private static string Describe(LockWaitDocument wait) =>
        $"'{wait.Resource}' was left by process {wait.HolderProcess!.Id} on {wait.HolderNode}";
}
