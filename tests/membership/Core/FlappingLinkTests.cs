using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Node 4's member owes its acknowledgement, while the link between those of nodes 2 and 3 keeps failing.</summary>
public sealed class FlappingLinkTests
{
    private readonly CutDriver _cuts = new() { Acknowledges = false };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Each_failure_adds_only_its_length_to_the_deadline_of_a_late_member(bool isMutual)
    {
        Begin();

        Flap(rounds: 5, isMutual);
        Assert.Empty(_cuts.Fenced);
        Flap(rounds: 2, isMutual);

        Assert.Equal([4U], _cuts.Fenced);
    }

    [Fact]
    public void A_member_that_waited_for_the_link_has_the_whole_deadline_from_its_return()
    {
        Begin();
        _cuts.Run(55);
        _cuts.Report([4], [2], waits: true);
        _cuts.Report([2], [4]);
        _cuts.Run(2);
        Assert.DoesNotContain(WaitsFor(), wait => wait.Contains("have not acknowledged", StringComparison.Ordinal));
        _cuts.Report([2, 4], []);

        _cuts.Run(59);
        Assert.Empty(_cuts.Fenced);
        _cuts.Run(2);

        Assert.Equal([4U], _cuts.Fenced);
    }

    private IReadOnlyList<string> WaitsFor() => _cuts.Driver.Node.WaitsFor(_cuts.State.FindGroup("a")!, _cuts.Driver.Now);

    private void Begin()
    {
        _cuts.Join("a", 2, 3, 4);
        GroupRecord group = _cuts.State.FindGroup("a")!;
        foreach (GroupMember member in group.Members.Select(each => each.Member).Where(each => each.Node.Value != 4).ToArray())
        {
            GroupAck ack = new() { Group = "a", Generation = group.Generation.Value, Member = member.Id.Value };
            _cuts.Driver.Commit(new Command { GroupAck = ack });
        }
    }

    // The link works for 10 s, and is reported for 3 s.
    private void Flap(int rounds, bool isMutual)
    {
        for (int round = 0; round < rounds; round++)
        {
            _cuts.Run(10);
            _cuts.Report([2], [3]);
            _cuts.Report([3], isMutual ? [2] : []);
            _cuts.Run(3);
            _cuts.Report([2, 3], []);
        }
    }
}
