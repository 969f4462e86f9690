using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>The governor's limits on a lone node of two; see <see cref="TwoNodeTests"/>.</summary>
public sealed class TwoNodeLimitsTests
{
    private static readonly TimeSpan s_window = TimeSpan.FromSeconds(60);

    [Fact]
    public void While_as_many_as_may_were_switched_off_within_the_window_the_peer_is_not_and_once_it_is_over_it_is()
    {
        NodeDriver driver = SwitchedOffOnce();
        Lose(driver);
        driver.Run(s_window - TimeSpan.FromSeconds(5));

        Assert.Empty(OwnOrders(driver));
        Assert.Contains("the limit on automatic fencing within 60 s is reached", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
        Assert.Contains("confirm that", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);

        RunUntilOrdered(driver);

        Assert.Equal(2U, Assert.Single(OwnOrders(driver)).Attempt);
        driver.Node.AttemptFinished(default, 2, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Assert.Equal((2, NodeLifeState.Fenced), (driver.Log.WentAlone.Count, driver.StateOf(2)));
    }

    [Fact]
    public void A_humans_word_is_not_held_back_by_the_window()
    {
        NodeDriver driver = SwitchedOffOnce();
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(5));
        Assert.Equal("", driver.Confirm(2, Incarnation.None));
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal((2, NodeLifeState.Fenced), (driver.Log.WentAlone.Count, driver.StateOf(2)));
        Assert.Empty(OwnOrders(driver));
    }

    [Fact]
    public void What_an_operator_asked_for_is_not_held_back_by_the_window()
    {
        NodeDriver driver = SwitchedOffOnce();
        driver.Commit(new Command { FenceOpen = new FenceOpen { Node = 2, Kind = FenceKind.Off, Reason = "sick", Requester = "ann" } });
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(5));

        Assert.Single(OwnOrders(driver));
    }

    [Fact]
    public void What_becomes_known_before_the_agent_is_called_holds_it_back_too()
    {
        NodeDriver driver = Governed(new FencePolicy { Window = s_window, WindowMax = 1 });
        driver.Log.IsSyncing = false;
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(3));
        Assert.Single(driver.Log.Noted);

        // Another one, of which the other leader and this node had the entry, but this one did not know that it was committed.
        Return(driver, 3);
        Down(driver, 3);
        driver.Commit(new Command
        {
            FenceAttemptStart = new FenceAttemptStart
            {
                Operation = driver.Node.State.Operations.Last().Id.Value,
                Attempt = 1,
                Executor = 2,
                ExecutorIncarnation = driver.Node.State.FindNode("n2")!.Incarnation.Value,
                ExecutorNonce = 102,
                Level = 1,
                Action = AttemptAction.SwitchOff,
            },
        });
        Assert.Single(driver.Node.State.FencesInWindow);
        driver.Log.Sync();
        driver.Run(TimeSpan.FromSeconds(5));

        Assert.True(driver.Log.Noted[^1].IsNone);
        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_peer_whose_operation_has_failed_as_often_as_it_may_waits_for_an_operator()
    {
        NodeDriver driver = Governed(new FencePolicy { AttemptsMax = 1 });
        Down(driver, 2);
        driver.Run(TimeSpan.FromSeconds(0.3));
        FenceOperation operation = Assert.Single(driver.Node.State.Operations);
        driver.Node.AttemptFinished(operation.Id, 1, new AttemptOutcome(false, Evidence.None, "unreachable", "no answer", "bmc", default), driver.Now);
        driver.Run(TimeSpan.FromSeconds(5));
        Assert.Equal(HoldCause.Attempts, operation.Hold);
        Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.Empty(OwnOrders(driver));
        Assert.Contains($"operation {operation.Id.Value} is held back", driver.Node.StandoffState(driver.Now), StringComparison.Ordinal);
    }

    [Fact]
    public void An_operation_that_the_window_held_back_is_let_go_on_before_what_was_done_is_recorded()
    {
        NodeDriver driver = SwitchedOffOnce();
        Down(driver, 2);
        driver.Run(TimeSpan.FromSeconds(0.5));
        FenceOperation operation = driver.Node.State.Operations.Last();
        Assert.Equal((HoldCause.Window, 0), (operation.Hold, operation.Attempts.Count));
        Lose(driver);
        driver.Run(s_window - TimeSpan.FromSeconds(5));
        RunUntilOrdered(driver);

        driver.Node.AttemptFinished(default, Assert.Single(OwnOrders(driver)).Attempt, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));

        Assert.Equal((HoldCause.None, Evidence.ObservedOff), (operation.Hold, operation.Evidence));
        ClusterEvent.KindOneofCase[] told =
        [
            .. driver.Events.Select(each => each.KindCase).Where(kind =>
                kind is ClusterEvent.KindOneofCase.FenceHeldBack or ClusterEvent.KindOneofCase.FenceReleased or ClusterEvent.KindOneofCase.FenceAttemptStarted),
        ];
        Assert.Equal([ClusterEvent.KindOneofCase.FenceHeldBack, ClusterEvent.KindOneofCase.FenceReleased, ClusterEvent.KindOneofCase.FenceAttemptStarted], told);
    }

    [Fact]
    public void What_was_done_and_is_not_recorded_yet_counts_in_the_window_of_others()
    {
        NodeDriver driver = Governed(new FencePolicy { Window = s_window, WindowMax = 1 });
        Return(driver, 3);
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(3));
        Down(driver, 3);
        driver.Node.AttemptFinished(default, 1, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(3));

        Assert.True(Assert.Single(driver.Proposed, command => command.FenceAttemptStart?.Action == AttemptAction.SwitchOff).FenceAttemptStart.IntentWasLocal);
        Assert.Equal(HoldCause.Window, Assert.Single(driver.Node.State.OpenOperations, open => open.Node == new NodeId(3)).Hold);
    }

    /// <summary>n2 fell silent once, was switched off, and is back; one in a window may be.</summary>
    private static NodeDriver SwitchedOffOnce()
    {
        NodeDriver driver = Governed(new FencePolicy { Window = s_window, WindowMax = 1, OnDown = FenceKind.Off });
        Lose(driver);
        driver.Run(TimeSpan.FromSeconds(2));
        driver.Node.AttemptFinished(default, 1, TwoNodeTests.Off, driver.Now);
        driver.Run(TimeSpan.FromSeconds(0.3));
        Return(driver, 2);
        driver.Log.Silent.Remove(new NodeId(2));
        driver.Run(TimeSpan.FromSeconds(0.3), () => driver.Hear(2));
        Assert.Equal("voters 1 2, learners 3", driver.Log.Configuration.ToString());
        Assert.Single(driver.Node.State.FencesInWindow);
        driver.Orders.Clear();
        driver.Events.Clear();
        return driver;
    }

    private static NodeDriver Governed(FencePolicy fencing)
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        ClusterSettings before = driver.Node.State.Settings.Values;
        driver.Commit(new Command
        {
            SettingsChange = new SettingsChange
            {
                BasedOn = driver.Node.State.Settings.Version,
                Who = "ann",
                Settings = (before with { Quorum = TwoNodeTests.Two, Fencing = fencing }).ToSettings(),
            },
        });
        Assert.Equal("ann", driver.Node.State.Settings.Who);
        return driver;
    }

    /// <summary>After the window, the order waits for the node's next turn.</summary>
    private static void RunUntilOrdered(NodeDriver driver)
    {
        for (int second = 0; second < 60 && !OwnOrders(driver).Any(); second++)
        {
            driver.Run(TimeSpan.FromSeconds(1));
        }
    }

    private static void Lose(NodeDriver driver) => TwoNodeTests.Lose(driver);

    private static void Return(NodeDriver driver, uint node) => driver.Commit(new Command
    {
        NodeJoin = new NodeJoin { Node = node, Name = $"n{node}", Nonce = 900 + node, BootId = "again", FeatureLevel = FeatureLevels.Understood },
    });

    private static void Down(NodeDriver driver, uint node) => driver.Commit(new Command
    {
        NodeDown = new NodeDown
        {
            Node = node, Incarnation = driver.Node.State.FindNode(new NodeId(node))!.Incarnation.Value, Reason = "gone", FenceKind = FenceKind.Off,
        },
    });

    private static IEnumerable<FenceOrder> OwnOrders(NodeDriver driver) => driver.Orders.Where(order => order.Operation == default);
}
