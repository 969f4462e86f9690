using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>A command that is tried gets the answer, and makes the state, that it would get and make in the log; the state that it was tried on behalf of knows nothing of it.</summary>
[CpuBound]
public sealed class TryingTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void What_is_tried_comes_out_as_what_is_done(ulong seed)
    {
        var driver = new StateDriver();
        driver.AllJoinAtNewestLevel();
        var history = new CommandHistory(seed);
        HashSet<OutcomeCode> seen = [];
        for (int round = 0; round < 600; round++)
        {
            Command command = history.Next(driver.State).Clone();
            command.Request = 0;
            byte[] before = driver.State.Save();
            ClusterState copy = driver.State.TakeImage().ToState();
            CommandOutcome tried = copy.Try(command, command.AtUnixMs);
            Assert.Equal(before, driver.State.Save());

            CommandOutcome done = driver.Apply(command);
            seen.Add(done.Code);
            Assert.Equal(done, tried);
            Assert.Equal(driver.State.Save(), copy.Save());
        }

        Assert.True(seen.Count > 3, $"only {string.Join(", ", seen)} came about");
    }

    [Fact]
    public void A_state_that_follows_the_log_is_no_place_to_try_things()
    {
        var driver = new StateDriver();
        driver.AllJoin();
        Assert.Throws<InvalidOperationException>(() => driver.State.Try(new Command { NodeLeave = new NodeLeave { Node = 1, Incarnation = driver.Life(1) } }, 0));
        Assert.Equal(NodeLifeState.Up, driver.Node(1).State);
    }
}
