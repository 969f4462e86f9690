using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Both of two nodes are to be fenced. If both were switched off, no node would be left to switch either on.</summary>
public sealed class TwoNodeBothDownTests
{
    [Fact]
    public void A_node_leaves_its_peer_on_while_an_order_may_still_switch_itself_off()
    {
        NodeDriver driver = BothDown();
        driver.Run(TimeSpan.FromSeconds(19));
        Assert.Empty(driver.Orders);

        driver.Run(TimeSpan.FromSeconds(30));
        Assert.Contains(driver.Orders, order => order.Target == "n2");
    }

    [Fact]
    public void The_wait_does_not_begin_again_with_each_tenure()
    {
        NodeDriver driver = BothDown();
        for (int tenure = 0; tenure < 30; tenure++)
        {
            driver.Log.Lead(driver.Now, driver.Log.Status.Term.Value + 1);
            driver.Run(TimeSpan.FromSeconds(2));
        }

        Assert.Contains(driver.Orders, order => order.Target == "n2");
    }

    [Fact]
    public void Further_attempts_on_this_node_do_not_prolong_the_wait()
    {
        NodeDriver driver = BothDown();
        FenceOperation own = driver.Node.State.OpenOperations.Single(operation => operation.Node == new NodeId(1));
        for (int round = 0; round < 6; round++)
        {
            driver.Run(TimeSpan.FromSeconds(10));
            StartOn(driver, own, Incarnation.None);
        }

        Assert.Contains(driver.Orders, order => order.Target == "n2");
    }

    [Fact]
    public void A_short_attempt_after_a_long_one_does_not_shorten_the_wait()
    {
        NodeDriver driver = BothDown(shortAttemptMs: 1_000);
        driver.Run(TimeSpan.FromSeconds(19));

        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_node_that_is_no_member_reports_that_it_does_not_fence_its_silent_peer()
    {
        NodeDriver driver = BothDown();
        TwoNodeTests.Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.Empty(driver.Orders);
        Assert.Equal(
            "n2 to come back: this node is not a member of the assembled cluster, so it does not fence n2; bring n2 back",
            driver.Node.StandoffState(driver.Now));
    }

    [Theory]
    [InlineData(AttemptFailures.TimedOut, true)]
    [InlineData("authentication", false)]
    public void A_node_that_is_no_member_fences_a_silent_peer_that_its_own_order_may_have_stopped(string failure, bool fences)
    {
        NodeDriver driver = BothDown();
        for (int step = 0; step < 500 && driver.Orders.Count == 0; step++)
        {
            driver.Run(TimeSpan.FromSeconds(0.1));
        }

        FenceOrder order = Assert.Single(driver.Orders);
        FenceAttemptEnd end = new() { Operation = order.Operation.Value, Attempt = order.Attempt, Failure = failure };
        driver.Commit(new Command { FenceAttemptEnd = end });
        Assert.Null(driver.Node.State.FindOperation(order.Operation)!.Running);
        TwoNodeTests.Lose(driver);
        driver.Run(TimeSpan.FromMinutes(1));

        Assert.Equal(fences, driver.Orders.Exists(each => each.Operation == default));
    }

    /// <summary>n2 was switching n1 off when it went down too.</summary>
    private static NodeDriver BothDown(uint shortAttemptMs = 0)
    {
        NodeDriver driver = TwoNodeTests.Pair(TwoNodeTests.Two);
        driver.Commit(new Command
        {
            // The group keeps n1 from joining again before it was switched off.
            GroupJoin = new GroupJoin
            {
                Group = "g",
                Node = 1,
                Incarnation = driver.Node.Incarnation.Value,
                RequiredEvidence = Evidence.ObservedOff,
                Nonce = 1,
            },
        });
        FenceOperation own = Down(driver, 1);
        Incarnation executor = driver.Node.State.FindNode("n2")!.Incarnation;
        StartOn(driver, own, executor);
        if (shortAttemptMs > 0)
        {
            StartOn(driver, own, executor, shortAttemptMs);
        }

        Down(driver, 2);
        return driver;
    }

    private static void StartOn(NodeDriver driver, FenceOperation own, Incarnation executor, uint deadlineMs = 0)
    {
        uint number = (uint)own.Attempts.Count + 1;
        driver.Commit(new Command
        {
            FenceAttemptStart = new FenceAttemptStart
            {
                Operation = own.Id.Value,
                Attempt = number,
                Executor = 2,
                ExecutorIncarnation = executor.Value,
                ExecutorNonce = executor == Incarnation.None ? 7UL : 0,
                Level = 1,
                Action = AttemptAction.SwitchOff,
                DeadlineMs = deadlineMs,
            },
        });
        Assert.Equal(number, (uint)own.Attempts.Count);
    }

    private static FenceOperation Down(NodeDriver driver, uint node)
    {
        Incarnation incarnation = driver.Node.State.FindNode(new NodeId(node))!.Incarnation;
        driver.Commit(new Command
        {
            NodeDown = new NodeDown { Node = node, Incarnation = incarnation.Value, Reason = "gone", FenceKind = FenceKind.Off },
        });
        return driver.Node.State.OpenOperation(new NodeId(node), incarnation)!;
    }
}
