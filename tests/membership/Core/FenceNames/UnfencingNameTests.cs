using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.FenceNames;

/// <summary>Letting a node in that devices cut off. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public class UnfencingNameTests
{
    private readonly DeviceRack _rack = new();

    private NodeRecord Target => _rack.State.FindNode("n3")!;

    [Fact]
    public void Every_device_that_lets_nodes_in_must_do_it__unfence_required_1()
    {
        _rack.Works("true1", Automatic).Works("true2", Automatic);
        FenceAndRejoin();
        Assert.True(Target.AwaitsUnfencing);
        _rack.Play(0.2);

        Assert.Equal(["on true1+true2"], _rack.Asked);
        AssertLetIn();
    }

    [Fact]
    public void One_device_that_fails_keeps_the_node_out__unfence_required_2()
    {
        _rack.Works("true1", Automatic).Fails("false2", Automatic);
        FenceAndRejoin();
        _rack.Play(4);

        Assert.True(_rack.Asked.Count > 1, "it was not tried again");
        Assert.True(Target.AwaitsUnfencing);
        Assert.Contains("has not been unfenced yet by false2, true1", JoinGroup().Detail, StringComparison.Ordinal);
    }

    [Fact]
    public void Those_of_every_level_must_do_it__unfence_required_3()
    {
        _rack.Works("true1", Automatic).Works("true2", Automatic).Arrange((1, "true1"), (2, "true2"));
        FenceAndRejoin();
        _rack.Play(0.2);

        Assert.Equal(["on true1+true2"], _rack.Asked);
        AssertLetIn();
    }

    [Fact]
    public void Those_of_every_level_must_do_it_whatever_else_the_levels_hold__unfence_required_4()
    {
        _rack.Works("true1", Automatic).Works("true2", Automatic).Works("true3", Automatic).Works("true4", Automatic)
            .Fails("false1").Fails("false2").Fails("false3").Fails("false4")
            .Arrange((1, "true1 false1"), (2, "false2 true2 false3 true3"), (3, "false4"), (4, "true4"));
        FenceAndRejoin();
        _rack.Play(0.2);

        Assert.Equal(["on true1+true2+true3+true4"], _rack.Asked);
        AssertLetIn();
    }

    [Fact]
    public void What_must_run_on_the_target_runs_there__unfence_on_target_1()
    {
        _rack.Works("true1", OnTarget);
        FenceAndRejoin();
        _rack.Fencing.Run(0.1);
        Assert.Equal(3U, _rack.Fencing.Last.Executor.Value);
        _rack.Play(0.2);

        Assert.Equal(["on true1"], _rack.Asked);
        AssertLetIn();
    }

    [Fact]
    public void What_must_run_on_the_target_runs_nowhere_when_it_is_not_there__unfence_on_target_2()
    {
        _rack.Works("true1", OnTarget);
        AssertNobodyElseDoesIt();
    }

    [Fact]
    public void What_must_run_on_the_target_runs_there_for_all_levels__unfence_on_target_3()
    {
        _rack.Works("true1", OnTarget).Works("true2", OnTarget).Arrange((1, "true1"), (2, "true2"));
        FenceAndRejoin();
        _rack.Fencing.Run(0.1);
        Assert.Equal(3U, _rack.Fencing.Last.Executor.Value);
        _rack.Play(0.2);

        Assert.Equal(["on true1+true2"], _rack.Asked);
        AssertLetIn();
    }

    [Fact]
    public void What_must_run_on_the_target_runs_nowhere_for_any_level_when_it_is_not_there__unfence_on_target_4()
    {
        _rack.Works("true1", OnTarget).Works("true2", OnTarget).Arrange((1, "true1"), (2, "true2"));
        AssertNobodyElseDoesIt();
    }

    private static void Automatic(FenceDeviceConfig device) => device.UnfencesAtJoin = true;

    private static void OnTarget(FenceDeviceConfig device) => (device.UnfencesAtJoin, device.OnRunsOnTarget) = (true, true);

    /// <summary>The former life ended by a human's word, so that no device has been asked anything yet.</summary>
    private void FenceAndRejoin()
    {
        _rack.Fencing.Down(3);
        _rack.Fencing.Driver.Commit(new Command { FenceConfirm = new FenceConfirm { Node = 3, Who = "ann" } });
        _rack.Rejoin();
    }

    /// <summary>The node joined, and is not heard of any more: it may be asked, and its silence is nobody else's turn.</summary>
    private void AssertNobodyElseDoesIt()
    {
        FenceAndRejoin();
        NodeDriver driver = _rack.Fencing.Driver;
        driver.Run(driver.Timing.LeaseBound - TimeSpan.FromMilliseconds(100), () => DetectorTests.KeepAlive(driver, 2));
        Assert.Equal((NodeLifeState.Up, true), (driver.StateOf(3), Target.AwaitsUnfencing));
        Assert.Contains("has not been unfenced yet", JoinGroup().Detail, StringComparison.Ordinal);
        driver.Run(TimeSpan.FromSeconds(5), () => DetectorTests.KeepAlive(driver, 2));

        Assert.Equal(NodeLifeState.Down, driver.StateOf(3));
        FenceOperation unfencing = _rack.State.Operations.Last(operation => operation.Kind == FenceKind.On);
        Assert.All(unfencing.Attempts, attempt => Assert.Equal((3U, false), (attempt.Executor.Value, attempt.Succeeded)));
        Assert.DoesNotContain(driver.Orders, order => order.Action == AttemptAction.SwitchOn);
    }

    private void AssertLetIn()
    {
        Assert.Equal(("unfenced", false), (_rack.Fencing.Operation.Result, Target.AwaitsUnfencing));
        Assert.True(JoinGroup().Accepted);
    }

    private CommandOutcome JoinGroup()
    {
        NodeDriver driver = _rack.Fencing.Driver;
        ulong request = driver.Node.Submit(
            new Command { GroupJoin = new GroupJoin { Group = "locks", Node = 3, Incarnation = Target.Incarnation.Value, Nonce = 77, RequiredEvidence = Evidence.FabricCut } }, driver.Now);
        driver.Settle();
        return driver.Outcomes.Single(outcome => outcome.Request == request).Outcome;
    }
}
