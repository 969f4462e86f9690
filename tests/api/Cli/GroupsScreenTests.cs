using Cluster.Api.Cli.Output;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Tests;

public sealed class GroupsScreenTests
{
    [Theory]
    [InlineData(null, "quorum", true)]
    [InlineData(null, "quorum1 to come back", false)]
    [InlineData("quorum", "reworded", true)]
    [InlineData("two-node", "quorum", false)]
    public void The_text_of_a_wait_counts_only_without_a_kind(string? kind, string text, bool isQuorum) =>
        Assert.Equal(isQuorum, GroupsScreen.WaitsForQuorum(new GroupDocument
        {
            Name = "locks",
            Url = "/v1/groups/locks",
            State = GroupState.Ready,
            Generation = 3,
            RequiredEvidence = Evidence.ObservedOff,
            Members = [],
            Departed = [],
            WaitsFor = [text],
            Waits = kind is null ? null : [new(kind, text)],
        }));
}
