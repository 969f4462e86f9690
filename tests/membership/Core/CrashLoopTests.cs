using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The controllers of a kernel's lock space on nodes 2 to 4 crash, and their successors adopt the members.</summary>
public sealed class CrashLoopTests
{
    private CutDriver _cuts = null!;
    private int _process = 100;

    private GroupRecord Group => _cuts.State.FindGroup("kernel")!;

    [Theory]
    [InlineData(true, 2, 25)]
    [InlineData(false, 2, 25)]
    [InlineData(false, 40, 4)]
    public void A_node_whose_controller_never_lasts_is_fenced(bool acknowledges, double lifetime, int spared)
    {
        Begin();

        Restart([3], spared, lifetime, acknowledges);
        Assert.Empty(_cuts.Fenced);
        Restart([3], 10, lifetime, acknowledges);

        Assert.Equal([3U], _cuts.Fenced);
        Assert.Contains("keeps restarting", Assert.Single(_cuts.State.Operations).Reason, StringComparison.Ordinal);
    }

    [Tier(Tier.Shipped)]
    [Theory]
    [InlineData(ToleranceMutations.TolerateCrashLoop)]
    public void The_mutant_waits_for_ever(ToleranceMutations mutant)
    {
        Begin(mutant);

        Restart([3], 50, lifetime: 2);

        Assert.Empty(_cuts.Fenced);
    }

    [Fact]
    public void Controllers_that_work_in_between_cost_nothing()
    {
        Begin();

        Restart([3], 10, lifetime: 12);

        Assert.Empty(_cuts.Fenced);
    }

    [Fact]
    public void A_loop_that_ends_within_the_deadline_costs_nothing_although_its_last_controller_is_slow()
    {
        Begin();

        Restart([3], 25, lifetime: 2);
        Restart([3], 1, lifetime: 50, acknowledges: false);

        Assert.Empty(_cuts.Fenced);
    }

    [Fact]
    public void A_loop_on_several_nodes_shows_no_fault_of_one_machine()
    {
        Begin();

        Restart([2, 3], 50, lifetime: 2);

        Assert.Empty(_cuts.Fenced);
    }

    [Fact]
    public void A_loop_on_several_nodes_costs_nothing_when_they_are_repaired_one_after_the_other()
    {
        Begin();

        Restart([2, 3], 50, lifetime: 2);
        Restart([3], 1, lifetime: 30);

        Assert.Empty(_cuts.Fenced);
    }

    [Fact]
    public void A_loop_that_goes_on_is_fenced_when_the_other_has_ended()
    {
        Begin();

        Restart([2, 3], 10, lifetime: 2);
        Restart([3], 60, lifetime: 2);

        Assert.Equal([3U], _cuts.Fenced);
    }

    [Fact]
    public void The_time_beside_a_suspect_node_does_not_count()
    {
        Begin();
        _cuts.Driver.Commit(new Command { NodeConfigure = new() { Node = 4, Who = "ann", Maintenance = true } });

        for (int round = 0; round < 50; round++)
        {
            Adopt(3);
            _cuts.Run(2, 2, 3, 5);
        }

        Restart([3], 5, lifetime: 2);

        Assert.Empty(_cuts.Fenced);
    }

    private void Begin(ToleranceMutations mutant = ToleranceMutations.None)
    {
        _cuts = new(mutant);
        for (uint node = 2; node <= 4; node++)
        {
            _cuts.Join("kernel", node);
        }

        _cuts.Run(1);
        Assert.Equal(FeatureLevels.Understood, _cuts.State.FeatureLevel);
    }

    private void Restart(uint[] nodes, int times, double lifetime, bool acknowledges = true)
    {
        for (int round = 0; round < times && _cuts.Fenced.Length == 0; round++)
        {
            Array.ForEach(nodes, Adopt);
            GroupMember[] members = [.. Group.Members.Select(each => each.Member)];
            foreach (GroupMember member in members.Where(each => acknowledges || !nodes.Contains(each.Node.Value)))
            {
                GroupAck ack = new() { Group = Group.Name, Generation = Group.Generation.Value, Member = member.Id.Value };
                _cuts.Driver.Commit(new Command { GroupAck = ack });
            }

            _cuts.Run(lifetime);
        }
    }

    private void Adopt(uint node)
    {
        GroupJoin join = new()
        {
            Group = Group.Name,
            KernelLockSpace = Group.Name,
            Node = node,
            Incarnation = _cuts.State.FindNode(new NodeId(node))!.Incarnation.Value,
            Adopts = true,
            FormerProcessId = MemberOn(node).ProcessId,
            ProcessId = ++_process,
            Nonce = (ulong)_process,
            RequiredEvidence = Evidence.ConfirmedByHuman,
            LateMember = LateMember.Fence,
            Reports = true,
        };
        _cuts.Driver.Commit(new Command { GroupJoin = join });
        Assert.Equal(_process, MemberOn(node).ProcessId);
    }

    private GroupMemberRecord MemberOn(uint node) => Group.Members.Single(each => each.Member.Node.Value == node);
}
