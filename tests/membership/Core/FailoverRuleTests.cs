using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The forecast of a failover agrees with what happens. Blanks separate levels, and plus signs their agents.</summary>
public sealed class FailoverRuleTests
{
    [Theory]
    [InlineData("exec", null)]
    [InlineData("exec+ipmi", null)]
    [InlineData("exec ipmi", 2)]
    [InlineData("exec poison-pill", 2)]
    [InlineData("ipmi exec", 1)]
    public void One_of_two_nodes_uses_no_level_that_only_cuts_off(string levels, int? used)
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        NodeRecord peer = Arrange(driver, levels);
        FencePlan plan = new FencePlanner(driver.Node.State, driver.Node.Settings, new(1)).Plan(peer, FenceKind.Off);
        Assert.Equal(used is null ? FailoverObstacle.TwoNode : null, Obstacle(driver, peer));
        Assert.Equal(used, plan.Standoff?.Steps.Single().Level.Number);

        TwoNodeTests.Lose(driver);
        driver.Run(TimeSpan.FromSeconds(30));

        IEnumerable<FenceOrder> offs = driver.Orders.Where(order => order.Action == AttemptAction.SwitchOff);
        Assert.Equal(used, offs.Select(order => (int?)order.Level).Distinct().SingleOrDefault());
    }

    [Fact]
    public void A_cut_does_not_stand_in_for_a_broken_power_device()
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        NodeRecord peer = Arrange(driver, "ipmi exec");
        ulong version = driver.Node.State.Topology.FindDevice("ipmi")!.Version;
        PathState path = new() { Device = "ipmi", DeviceVersion = version, Target = "n2", Verdict = PathVerdict.PathBroken };

        driver.Commit(new() { PathReport = new() { Node = 1, Incarnation = driver.Node.Incarnation.Value, Paths = { path } } });

        Assert.Equal(FailoverObstacle.TwoNode, Obstacle(driver, peer));
    }

    [Theory]
    [InlineData("exec", Evidence.ConfirmedByHuman, null)]
    [InlineData("exec", Evidence.ObservedOff, FailoverObstacle.WeakEvidence)]
    [InlineData("watchdog", Evidence.SelfFenced, null)]
    [InlineData("watchdog", Evidence.FabricCut, FailoverObstacle.WeakEvidence)]
    [InlineData("exec ipmi", Evidence.ObservedOff, null)]
    [InlineData("manual", Evidence.ConfirmedByHuman, FailoverObstacle.Manual)]
    public void A_level_must_give_the_evidence_that_the_groups_require(string levels, Evidence required, string? expected)
    {
        var rig = new Trust.TrustRig();
        ulong incarnation = rig.State.FindNode("n2")!.Incarnation.Value;
        GroupJoin join = new() { Group = "g", Node = 2, Incarnation = incarnation, RequiredEvidence = required, Nonce = 1 };
        rig.Driver.Commit(new Command { GroupJoin = join });

        Assert.Equal(expected, Obstacle(rig.Driver, Arrange(rig.Driver, levels)));
    }

    [Theory]
    [InlineData(FenceMeans.Fabric, false)]
    [InlineData(FenceMeans.Watchdog, true)]
    [InlineData(FenceMeans.None, true)]
    public void A_cut_moves_neither_services_nor_pods(FenceMeans level, bool moves)
    {
        GroupRecord claim = new($"{ServiceNames.GroupPrefix}web", Evidence.ConfirmedByHuman);

        Assert.Equal(moves, FailoverRules.OfGroup(claim, [level]) is null);
        Assert.Equal(moves, FailoverRules.OfWorkload([level]) is null);
    }

    [Fact]
    public void A_leader_that_is_cut_off_waits_for_a_member_before_it_skips_to_power()
    {
        StateDriver driver = new();
        ClusterState state = driver.State;
        Array.ForEach([1u, 2u, 3u], node => driver.Join(node));
        ulong cut = driver.Fence(1).Id;
        driver.Down(1);
        Assert.True(driver.Start(cut, 1, 3).Accepted);
        Assert.True(driver.End(cut, 1, true, Evidence.FabricCut).Accepted);
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Fencing } });
        foreach ((int at, string name) in ((string[])["disk", "bmc"]).Index())
        {
            FenceDeviceConfig device = StateDriver.Device(name, "n2");
            (device.Level, device.UnfencesAtJoin, device.OnRunsOnTarget) = (at + 1, at == 0, at == 0);
            driver.Apply(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
        }

        driver.Down(2);
        Assert.Equal(NodeLifeState.Fenced, state.FindNode("n1")!.State);
        MembershipOptions options = new() { Self = new(1), Nodes = [], Nonce = 1, BootId = "b" };
        (SettingsInForce settings, ScriptedLog engine, Contacts contacts) = (new(options, state), new(), new());
        engine.Lead(default);
        DutyLog log = new(options.Self, engine);
        Assembly assembly = new(options, settings, state, log, contacts, new(options, settings, state), () => default, _ => true);
        LeaseGrantor grantor = new(options.Self, settings, state, log, contacts, assembly, default);
        AttemptPlanner planner = new(options.Self, options, settings, state, contacts, new(options, settings, state), grantor);
        FenceOperation operation = state.OpenOperation(new(2), state.FindNode("n2")!.Incarnation)!;

        Assert.Null(LevelAfter(TimeSpan.Zero));
        Assert.Equal(2, LevelAfter(2 * settings.Timing.Lease));

        int? LevelAfter(TimeSpan time) =>
            planner.Next(operation, planner.LevelsFor(operation), engine.Status.LeaderSince + time, default)?.Level;
    }

    private static string? Obstacle(NodeDriver driver, NodeRecord node) =>
        new FailoverForecast(driver.Node.State, driver.Node.Settings).ObstacleOf(node)?.Kind;

    private static NodeRecord Arrange(NodeDriver driver, string levels)
    {
        foreach ((int at, string level) in levels.Split(' ').Index())
        {
            foreach (string agent in level.Split('+'))
            {
                FenceDeviceConfig device = StateDriver.Device(agent, "n2");
                (device.Agent, device.Level, device.UnfencesAtJoin) = (agent, at + 1, agent == "exec");
                driver.Commit(new Command { DeviceConfigure = new DeviceConfigure { Device = device, Who = "ann" } });
            }
        }

        return driver.Node.State.FindNode("n2")!;
    }
}
