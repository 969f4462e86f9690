namespace Cluster.Fencing.Tests;

/// <summary>Names that come from elsewhere: from a device's own list, and from Pacemaker.</summary>
public sealed class ForeignNameTests
{
    [Theory]
    [InlineData("db.east db.west", "db", "")]
    [InlineData("db.east db.west", "db db.west", "")]
    [InlineData("db.east db.west", "DB.east db.west", "db.east=DB.east db.west=db.west")]
    [InlineData("db db.west", "db db.west", "db=db db.west=db.west")]
    [InlineData("db.east web.east", "db web.east.example", "db.east=db web.east=web.east.example")]
    [InlineData("DB", "db DB", "")]
    [InlineData("10.0.0.1", "10", "")]
    public void A_listed_plug_never_stands_for_a_node_that_it_may_not_be(string nodes, string plugs, string expected)
    {
        var list = new FenceTargetList(
            [.. plugs.Split(' ').Select(plug => new FenceTarget(plug, "", PowerState.On))], FenceFailure.None, "");
        var found = ListedTargets.Of(list, nodes.Split(' ').Select(name => new FenceNode(name)));
        Assert.Equal(expected, string.Join(' ', found.Select(pair => $"{pair.Key}={string.Join(',', pair.Value)}")));
    }

    [Theory]
    [InlineData("fence_ipmilan", "Write exec:fence_ipmilan to run that program, or use the built-in agent ipmi.")]
    [InlineData("fence_apc", "Write exec:fence_apc to run that program.")]
    [InlineData("external/ssh", "Write stonith:external/ssh to run that program.")]
    public void An_agent_of_Pacemaker_is_answered_with_ours(string agent, string answer) =>
        Assert.EndsWith(answer, new FenceAgentRegistry([]).Unknown(Device(agent, "x")).Text, StringComparison.Ordinal);

    [Theory]
    [InlineData("pcmk_host_list", "--targets")]
    [InlineData("pcmk_host_map", "--plug")]
    [InlineData("pcmk_delay_max", "--delay-max")]
    [InlineData("pcmk_reboot_retries", "--tries")]
    [InlineData("pcmk_off_action", "no counterpart")]
    public void A_parameter_of_Pacemaker_is_answered_with_ours_and_does_not_stop_a_program_from_loading(string name, string ours)
    {
        var loaded = FenceParameterRules.Check(Device("exec", name), [], acceptsOther: true);
        Assert.Contains(ours, Assert.Single(FenceParameterRules.Check(Device("ipmi", name), [], acceptsOther: false).Errors));
        Assert.Contains(ours, Assert.Single(loaded.Warnings));
        Assert.Empty(loaded.Errors);
    }

    [Fact]
    public void A_parameter_of_the_programs_is_answered_with_that_of_the_built_in_agent()
    {
        FenceParameter[] known = [new("user", Required: false, Secret: false, null, "")];
        Assert.Contains("Did you mean 'user'?", FenceParameterRules.Check(Device("ipmi", "login"), known, false).Errors[0]);
    }

    private static FenceDevice Device(string agent, string parameter) =>
        new("d", agent, ["n1"], new Dictionary<string, string> { [parameter] = "1" });
}
