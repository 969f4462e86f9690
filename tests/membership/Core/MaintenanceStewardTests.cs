using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class MaintenanceStewardTests
{
    private const string Group = "locks";

    private readonly NodeDriver _driver = new();
    private readonly MemberId _member;

    public MaintenanceStewardTests()
    {
        _driver.Join(2);
        _driver.Join(3);
        _driver.Run(TimeSpan.FromSeconds(1), () => _driver.Hear(2, 3));
        GroupJoin join = new()
        {
            Group = Group,
            Node = 1,
            Incarnation = Own.Incarnation.Value,
            Nonce = 1,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            TakesInterim = true,
            Reports = true,
        };
        _driver.Commit(new() { GroupJoin = join });
        _member = _driver.Node.State.FindGroup(Group)!.Members.Single().Member.Id;
    }

    private NodeRecord Own => _driver.Node.State.FindNode(new NodeId(1))!;

    [Theory]
    [InlineData(0, 1)] // never published
    [InlineData(1, 10)] // announced a summary that does not come
    [InlineData(5, 1)] // published earlier, and withdrew its summary
    public void A_member_without_a_summary_delays_the_maintenance_for_a_bounded_time(ulong serial, int seconds)
    {
        if (serial > 0)
        {
            Summarize(serial, "");
        }

        AskForMaintenance();

        Run(seconds - 0.2);
        Assert.True(Own.IsMaintenancePending);
        Run(0.4);
        Assert.Equal((true, false), (Own.IsMaintained, Own.IsMaintenancePending));
    }

    [Fact]
    public void An_announced_summary_confirms_the_maintenance_when_it_is_committed()
    {
        Summarize(1, "");
        AskForMaintenance();
        Run(3);
        Assert.True(Own.IsMaintenancePending);

        Summarize(2, "held");
        Run(0.2);

        Assert.Equal((true, false), (Own.IsMaintained, Own.IsMaintenancePending));
    }

    private void Summarize(ulong serial, string summary) => _driver.Commit(
        new() { GroupSummarize = new() { Group = Group, Member = _member.Value, Serial = serial, Summary = summary } });

    private void AskForMaintenance() =>
        _driver.Commit(new() { NodeConfigure = new() { Node = 1, Who = "ann", Maintenance = true, AwaitsNode = true } });

    private void Run(double seconds) => _driver.Run(TimeSpan.FromSeconds(seconds), () =>
    {
        _driver.Hear(2, 3);
        _driver.Node.MemberReported(new(Group, _member, "", Reports: true, [], []) { TakesInterim = true }, _driver.Now);
    });
}
