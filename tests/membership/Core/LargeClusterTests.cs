using Cluster.Benchmarks.Scale.Virtual;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Whole clusters in the world of the scale benchmark. Inputs take no time, so counts are exact.</summary>
public sealed class LargeClusterTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    [Fact]
    public void A_silent_node_costs_the_same_probes_at_any_size()
    {
        Assert.InRange(ProbesInASecond(120), 1, 1.2 * ProbesInASecond(20));

        static long ProbesInASecond(uint size)
        {
            (VirtualWorld world, _) = Start(size);
            world.PowerOff(size);
            world.Run(2 * s_second);
            return Cost(world, () => world.Run(s_second));
        }
    }

    [Fact]
    public void Entries_from_every_member_cost_each_learner_a_few_messages()
    {
        const uint Size = 120;
        (VirtualWorld world, VirtualCluster cluster) = Start(Size);

        long messages = Cost(world, () =>
        {
            cluster.Commit(world.Machines.Keys.Select(id =>
                new Command { NodeConfigure = new() { Node = id, Who = "test", SetLabels = true } }));
            world.Run(TimeSpan.FromMilliseconds(60));
        });

        Assert.InRange(messages, Size, 20 * Size);
        Assert.All(world.Machines.Values, machine => Assert.Equal(cluster.State.AppliedIndex, machine.Core.State.AppliedIndex));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_node_stays_up_that_only_one_voter_or_only_half_of_the_other_members_reach(bool isVoter)
    {
        const uint Node = 40;
        (VirtualWorld world, VirtualCluster cluster) = Start(Node);
        uint voter = (world.Leader!.Id % VirtualCluster.InitialMembers) + 1;
        bool Reaches(uint other) => isVoter ? other == voter : other > 20;
        world.IsCut = (from, to) => (from == Node && !Reaches(to)) || (to == Node && !Reaches(from));

        world.Run(20 * s_second);

        Assert.Empty(cluster.FalseDowns);
        Assert.Equal(isVoter, world.Machines[Node].Core.LeaseDeadline > world.Now);
    }

    [Fact]
    public void A_node_that_no_member_reaches_is_declared_down()
    {
        (VirtualWorld world, VirtualCluster cluster) = Start(40);
        world.IsCut = static (from, to) => from == 40 || to == 40;

        world.Run(8 * s_second);

        Assert.StartsWith("n40: silent", Assert.Single(cluster.FalseDowns), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(30u, 11)]
    [InlineData(90u, 30)]
    public void A_rack_with_the_leader_is_fenced_at_once_and_its_locks_pass_on(uint size, int lost)
    {
        (VirtualWorld world, VirtualCluster cluster) = Start(size);
        cluster.AddBmcs([.. world.Machines.Keys]);
        cluster.StartLockSpaces(15);
        uint[] rack = [world.Leader!.Id, .. Enumerable.Range(0, lost - 1).Select(i => size - (uint)(2 * i))];
        Assert.Equal(lost * VirtualCluster.LocksOfAMember, cluster.QueueBehind(rack));

        Array.ForEach(rack, world.PowerOff);

        world.RunUntil("all locks are granted again", () => cluster.AreAllGranted, limitSeconds: 5);
        world.Run(8 * s_second);
        Assert.Empty(cluster.FalseDowns);
        Assert.Equal(size - lost, world.Machines.Count);
    }

    [Theory]
    [InlineData(9u)]
    [InlineData(45u)]
    public void Votes_spread_over_the_failure_domains_so_that_the_rack_of_the_initial_members_can_fail(uint size)
    {
        (VirtualWorld world, VirtualCluster cluster) = Start(size);
        cluster.AddBmcs([.. world.Machines.Keys]);
        string RackOf(uint node) => $"r{(node - 1) * 3 / size}";

        void Label(IEnumerable<uint> nodes) => cluster.Commit(nodes.Select(id => new Command
        {
            NodeConfigure = new()
            {
                Node = id,
                Who = "test",
                SetLabels = true,
                Labels = { new Label { Key = NodeLabels.FailureDomain, Value = RackOf(id) } },
            },
        }));
        TimeSpan exchange = (size * VoterSpread.LinkTimePerNode) + s_second;
        object unspread = cluster.State.Configuration;

        Label(world.Machines.Keys.Where(id => id != 1));
        world.Run(exchange);
        Assert.Same(unspread, cluster.State.Configuration);
        Label([1]);
        world.Run(4 * exchange);
        object settled = cluster.State.Configuration;
        world.Run(exchange);

        Assert.Same(settled, cluster.State.Configuration);
        Assert.Equal([2, 2, 3], cluster.State.Voters.CountBy(voter => RackOf(voter.Value)).Select(rack => rack.Value).Order());
        Array.ForEach([.. world.Machines.Keys.Where(id => RackOf(id) == "r0")], world.PowerOff);
        world.RunUntil(
            "the rack is fenced", () => cluster.State.Nodes.Count(node => node.State == NodeLifeState.Fenced) == size / 3, 5);
        Assert.Empty(cluster.FalseDowns);
    }

    [Theory]
    [InlineData(20u, 0u, 10)]
    [InlineData(50u, 0u, 20)]
    [InlineData(50u, 10u, 10)]
    public void A_runaway_stops_at_two_fifths_of_the_nodes_or_at_the_limit_that_is_set(uint size, uint limit, int fenced)
    {
        (VirtualWorld world, VirtualCluster cluster) = Start(size);
        cluster.AddBmcs([.. world.Machines.Keys]);
        Settings settings = cluster.State.Settings.Given.Clone();
        settings.Fencing = new() { WindowMax = limit };
        SettingsChange change = new() { BasedOn = cluster.State.Settings.Version, Settings = settings, Who = "test" };
        cluster.Commit([new() { SettingsChange = change }]);

        world.IsCut = static (from, to) => Math.Max(from, to) > VirtualCluster.InitialMembers;
        world.Run(12 * s_second);

        Assert.Equal(size - fenced, world.Machines.Count);
        int held = cluster.State.OpenOperations.Count(each => each.Hold == HoldCause.Window);
        Assert.Equal(size - VirtualCluster.InitialMembers - fenced, held);
    }

    [Fact]
    public void A_limit_that_is_set_to_the_default_of_small_clusters_is_stored()
    {
        Assert.Equal(10u, new ClusterSettings { Fencing = new() { WindowMax = 10 } }.ToSettings().Fencing.WindowMax);
        Assert.Null(ClusterSettings.Default.ToSettings().Fencing);
    }

    [Fact]
    public void The_best_executors_get_every_other_turn_and_all_others_theirs()
    {
        int[] turns = [.. Enumerable.Range(0, 200).Select(failed => ExecutorTurn.Of(failed, 1, 100, firstIsSound: true))];

        Assert.Equal([0, 1, 2, 3, 0, 4, 1, 5, 2], turns[..9]);
        Assert.Equal(Enumerable.Range(0, 100), turns.Distinct().Order());
    }

    private static (VirtualWorld, VirtualCluster) Start(uint size)
    {
        VirtualWorld world = new(ClusterSettings.InitialTimingOf("lan")!, seed: 1, static () => TimeSpan.Zero);
        VirtualCluster cluster = new(world);
        cluster.List(size);
        cluster.Boot(VirtualCluster.InitialMembers + 1, size);
        world.Run(s_second);
        return (world, cluster);
    }

    private static long Cost(VirtualWorld world, Action action)
    {
        Traffic before = world.Sent;
        action();
        Traffic sent = world.Sent.Since(before);
        return sent.Messages - sent.Periodic;
    }
}
