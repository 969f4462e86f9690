using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>Cuts the link between two lockds silently, in the receiver's namespace. The daemons' links stay intact.</summary>
internal static class LockLinkCut
{
    /// <summary>Drops what one lockd sends to another for this long.</summary>
    /// <returns>Whether a packet was dropped.</returns>
    public static async Task<bool> DropAsync(NodeDefinition from, NodeDefinition to, TimeSpan time)
    {
        string table = $"inet cut{Guid.NewGuid():N}";
        await NftAsync(
            to,
            $"add table {table}; add chain {table} arriving {{ type filter hook input priority 0; }}; "
            + $"add rule {table} arriving ip saddr {from.Hosts[0]} tcp sport {from.LockdPort} counter drop; "
            + $"add rule {table} arriving ip saddr {from.Hosts[0]} tcp dport {to.LockdPort} counter drop");
        await Task.Delay(time, TestContext.Current.CancellationToken);
        string rules = await NftAsync(to, $"list table {table}");
        await NftAsync(to, $"delete table {table}");
        return rules.Split("counter packets ").Skip(1).Any(count => count[0] != '0');
    }

    private static async Task<string> NftAsync(NodeDefinition node, string commands)
    {
        ProcessResult result = await ProcessRunner.RunAsync(
            "nsenter", [$"--net={node.NamespacePath}", "--", Programs.Find("nft")!, commands], Eventually.Deadline);
        Assert.True(result.ExitCode == 0, $"nft {commands}: {result.Error}");
        return result.Output;
    }
}
