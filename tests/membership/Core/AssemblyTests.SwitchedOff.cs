using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <content>A node that is missing because the cluster has switched it off.</content>
public sealed partial class AssemblyTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(AttemptFailures.Unreported)]
    [InlineData(AttemptFailures.TimedOut)]
    public void Fencing_continues_for_a_missing_node_that_an_attempt_may_have_switched_off(string? failure)
    {
        NodeDriver driver = AfterAttempt(failure);
        driver.Run(TimeSpan.FromSeconds(60));

        Assert.NotEmpty(driver.Orders);
        Assert.All(driver.Orders, order => Assert.Equal("n3", order.Target));
        Assert.Equal(["n2", "n3"], driver.Node.MissingNodes);
        Assert.Equal(MonotonicTime.DistantPast, driver.Node.LeaseDeadline);
    }

    [Fact]
    public void A_node_that_could_not_be_fenced_before_the_power_cut_is_waited_for()
    {
        NodeDriver driver = AfterAttempt("unreachable");
        driver.Run(TimeSpan.FromSeconds(60));

        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void It_is_waited_for_also_if_that_executor_restarted_before_the_power_cut()
    {
        NodeDriver driver = AfterAttempt("unreachable", then: elsewhere =>
        {
            elsewhere.Join(2);
            var assemble = new ClusterAssemble { Incarnations = { elsewhere.Life(1), elsewhere.Life(2) } };
            Assert.True(elsewhere.Apply(new Command { ClusterAssemble = assemble }).Accepted);
        });
        driver.Run(TimeSpan.FromSeconds(60));

        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_node_that_answers_is_not_fenced_again_while_another_is_missing()
    {
        NodeDriver driver = AfterAttempt(AttemptFailures.TimedOut);
        driver.Log.Silent.Remove(new NodeId(3));
        driver.Run(TimeSpan.FromSeconds(60));

        Assert.Empty(driver.Orders);
    }

    [Fact]
    public void A_node_that_may_be_booting_gets_the_startup_grace_before_fencing_continues()
    {
        NodeDriver driver = AfterAttempt(AttemptFailures.TimedOut);
        driver.Run(TimeSpan.FromSeconds(8));
        Assert.Empty(driver.Orders);

        driver.Run(TimeSpan.FromSeconds(3));
        Assert.Equal("n3", Assert.Single(driver.Orders).Target);
    }

    [Fact]
    public void An_attempt_since_the_cold_start_may_have_switched_its_target_off_though_it_failed()
    {
        NodeDriver driver = AfterAttempt("unreachable", sinceColdStart: true);
        driver.Run(TimeSpan.FromSeconds(11));

        Assert.Equal("n3", Assert.Single(driver.Orders).Target);
    }

    /// <summary>Node 2 tried to switch node 3 off, and both are missing. Without a failure the attempt is open.</summary>
    private static NodeDriver AfterAttempt(string? failure, bool sinceColdStart = false, Action<Elsewhere>? then = null)
    {
        NodeDriver driver = AfterPowerCut(s_waits, Attempt, timing: new() { StartupGrace = TimeSpan.FromSeconds(10) });

        // The leader has its majority without them, so only wait-for-all can hold fencing back.
        driver.Log.Configuration = new ClusterConfiguration([new(1)], learners: [new(2), new(3)]);
        return driver;

        void Attempt(Elsewhere elsewhere)
        {
            elsewhere.Down(3);
            if (sinceColdStart)
            {
                elsewhere.Join(2);
            }

            FenceOperation operation = elsewhere.Attempt(3, executor: 2);
            if (failure is not null)
            {
                elsewhere.EndAttempt(operation, failure);
            }

            then?.Invoke(elsewhere);
        }
    }
}
