using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>The tests of saving and folding prove something about level 11 only if their histories get there.</summary>
public sealed class TrustHistoryTests
{
    [Fact]
    public void Random_histories_reach_every_part_of_the_state_of_level_11()
    {
        SortedSet<string> missing = ["copy", "identities", "successor", "unfenced", .. Enum.GetNames<DeviceStanding>()[1..]];
        for (ulong seed = 1; seed <= 100 && missing.Count > 0; seed++)
        {
            Elsewhere replica = new(new StateDriver().State);
            CommandHistory history = new(seed);
            for (int at = 0; at < 300; at++)
            {
                replica.Apply(history.Next(replica.State));
                missing.ExceptWith(replica.State.Nodes.SelectMany(PartsOf));
            }
        }

        Assert.Empty(missing);
    }

    private static IEnumerable<string> PartsOf(NodeRecord node) =>
    [
        node.HasCopy ? "copy" : "",
        node.Identities.Count > 0 ? "identities" : "",
        node.Successor is not null ? "successor" : "",
        node.DeviceTrust.Any(trust => trust.UnfencedIncarnation != 0) ? "unfenced" : "",
        .. node.DeviceTrust.Select(trust => trust.Standing.ToString()),
    ];
}
