using Cluster.Api.Contract;

namespace Cluster.Api.Planning.Tests;

public sealed class LargeQuorumQuestionTests
{
    /// <summary>Any viewer can ask for this. Allocations stand for the work, as a busy machine does not change them.</summary>
    [Theory]
    [InlineData(100, 5)]
    [InlineData(300, 100)]
    public void The_work_for_many_kinds_of_voters_is_bounded(int voters, int kinds)
    {
        QuorumSimulationRequest request = new()
        {
            Nodes = [.. Enumerable.Range(0, voters).Select(at => new SimulatedNode { Name = $"n{at}", Votes = Votes(at) })],
        };
        int Votes(int at) => (at % kinds) + 1;
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(voters, QuorumQuestion.Answer(request, null).Voters);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 400_000_000);
    }
}
