using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class CommandNoteTests
{
    [Theory]
    [InlineData(FeatureLevels.Tolerance, 0)]
    [InlineData(FeatureLevels.Notes, 1)]
    public void Notes_leave_no_trace_in_the_state_while_an_older_release_may_be_a_member(uint level, int events)
    {
        (StateDriver plain, StateDriver noted) = (At(level), At(level));
        Assert.True(plain.Apply(Write(0)).Accepted);
        Assert.True(noted.Apply(Write(0, Started())).Accepted);

        Assert.Equal(events, noted.TakeEvents().Count);
        Assert.Equal(events == 0, SavedState.Parser.ParseFrom(plain.State.Save()).Equals(
            SavedState.Parser.ParseFrom(noted.State.Save())));
    }

    [Fact]
    public void A_refused_command_is_not_recorded()
    {
        StateDriver driver = At(FeatureLevels.Notes);
        Assert.False(driver.Apply(Write(7, Started())).Accepted);
        Assert.Empty(driver.TakeEvents());
    }

    [Fact]
    public void A_note_can_not_report_a_node_as_fenced()
    {
        StateDriver driver = At(FeatureLevels.Notes);
        Assert.True(driver.Apply(Write(0, new ClusterEvent { NodeFenced = new() { Node = 2 } })).Accepted);
        Assert.Empty(driver.TakeEvents());
    }

    private static ClusterEvent Started() => new() { ServiceStarted = new() { Name = "web", Node = "n1" } };

    private static Command Write(ulong basedOn, params ClusterEvent[] notes) =>
        new() { ServiceWrite = new() { Name = "web", BasedOn = basedOn, Value = "{}", Who = "ann" }, Notes = { notes } };

    private static StateDriver At(uint level)
    {
        StateDriver driver = new();
        for (uint node = 1; node <= 3; node++)
        {
            NodeJoin join = new() { Node = node, Name = $"n{node}", Nonce = node, BootId = "b1", FeatureLevel = level };
            driver.Apply(new Command { NodeJoin = join });
        }

        Assert.True(driver.Apply(new Command { FeatureRaise = new() { Level = level } }).Accepted);
        driver.TakeEvents();
        return driver;
    }
}
