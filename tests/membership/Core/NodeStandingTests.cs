using Cluster.Consensus;

namespace Cluster.Membership.Tests;

/// <summary>Every state and intent of a node, with the questions that hold for it.</summary>
public sealed class NodeStandingTests
{
    [Theory]
    [InlineData("", "heard steady works")]
    [InlineData("suspect", "awaited works")]
    [InlineData("restarting", "heard awaited works")]
    [InlineData("suspect restarting", "awaited works")]
    [InlineData("draining", "heard steady")]
    [InlineData("suspect draining", "awaited")]
    [InlineData("maintained", "heard steady works spared")]
    [InlineData("maintained pending", "heard steady works")]
    [InlineData("suspect maintained", "awaited works spared silent")]
    [InlineData("suspect maintained pending", "awaited works silent")]
    [InlineData("restarting maintained draining", "heard awaited spared")]
    public void A_member_stands_by_its_flags_and_any_other_node_only_by_its_maintenance(string flags, string standing)
    {
        foreach (NodeLifeState state in Enum.GetValues<NodeLifeState>())
        {
            NodeRecord node = new(new NodeId(1), "n1")
            {
                State = state,
                SuspectIndex = Has(flags, "suspect") ? 7u : 0,
                RestartIndex = Has(flags, "restarting") ? 8u : 0,
                IsDraining = Has(flags, "draining"),
                IsMaintained = Has(flags, "maintained"),
                IsMaintenancePending = Has(flags, "pending"),
            };
            (string Word, bool Holds)[] answers =
            [
                ("heard", node.IsHeard), ("awaited", node.IsAwaited), ("steady", node.IsSteady), ("works", node.TakesWork),
                ("spared", node.IsSpared), ("silent", node.IsSilentInMaintenance),
            ];

            Assert.Equal(
                standing.Split(' ').Where(word => state == NodeLifeState.Up || word == "spared"),
                answers.Where(each => each.Holds).Select(each => each.Word));
        }
    }

    private static bool Has(string flags, string flag) => flags.Contains(flag, StringComparison.Ordinal);
}
