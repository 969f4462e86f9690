namespace Cluster.Fencing.Tests;

public sealed class FenceParameterRulesTests
{
    private static readonly FenceParameter[] s_parameters =
    [
        new("address", Required: true, Secret: false, null, "Where it is."),
        new("ip", Required: false, Secret: false, null, "The older name of address.") { ReplacedBy = "address" },
        new("port", Required: false, Secret: false, "623", "UDP port.") { Type = FenceParameterType.Integer },
        new("wait", Required: false, Secret: false, null, "How long.") { Type = FenceParameterType.Duration },
        new("lanplus", Required: false, Secret: false, null, "Which protocol.") { Type = FenceParameterType.Boolean },
        new("method", Required: false, Secret: false, null, "How.") { Type = FenceParameterType.Choice, Choices = ["onoff", "cycle"] },
        new("password", Required: false, Secret: true, null, "Reference to the password."),
        new("shell", Required: false, Secret: false, null, "Not used any more.") { Deprecated = true },
    ];

    [Theory]
    [InlineData("port", "six", "a whole number")]
    [InlineData("port", "6.5", "a whole number")]
    [InlineData("wait", "soon", "a time in seconds")]
    [InlineData("lanplus", "maybe", "true or false")]
    [InlineData("method", "hammer", "onoff, cycle")]
    [InlineData("address", "a\nb", "line break")]
    [InlineData("adress", "x", "Did you mean 'address'?")]
    [InlineData("pass-word", "x", "Did you mean 'password'?")]
    [InlineData("colour", "x", "It takes: address")]
    public void A_wrong_value_is_named_with_its_parameter_and_what_to_write(string parameter, string value, string words)
    {
        var findings = Check((parameter, value), ("address", parameter == "address" ? value : "here"));
        var error = Assert.Single(findings.Errors);
        Assert.Contains("Fence device 'd'", error, StringComparison.Ordinal);
        Assert.Contains($"'{parameter}'", error, StringComparison.Ordinal);
        Assert.Contains(words, error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("port", "623")]
    [InlineData("wait", "20")]
    [InlineData("wait", "1.5")]
    [InlineData("wait", "250ms")]
    [InlineData("wait", "2m")]
    [InlineData("lanplus", "Yes")]
    [InlineData("lanplus", "0")]
    [InlineData("method", "cycle")]
    [InlineData("password", "file:pw")]
    [InlineData("password", "env:PW")]
    [InlineData("password", "credential:pw")]
    public void A_good_value_is_taken(string parameter, string value) => Assert.True(Check(("address", "here"), (parameter, value)).IsGood);

    [Fact]
    public void What_must_be_set_is_asked_for()
    {
        var error = Assert.Single(Check().Errors);
        Assert.Contains("parameter 'address' is missing. Set it: Where it is.", error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_older_name_sets_a_parameter_and_is_warned_of()
    {
        var findings = Check(("ip", "here"), ("shell", "5"));
        Assert.True(findings.IsGood);
        Assert.Collection(
            findings.Warnings,
            warning => Assert.Contains("Write 'address' instead", warning, StringComparison.Ordinal),
            warning => Assert.Contains("Leave it out", warning, StringComparison.Ordinal));
    }

    [Fact]
    public void A_secret_in_the_clear_is_refused_and_not_repeated()
    {
        var error = Assert.Single(Check(("address", "here"), ("password", "hunter2")).Errors);
        Assert.Contains("file:PATH", error, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_device_is_checked_as_its_agent_would_take_it_and_an_absent_secret_is_only_a_warning()
    {
        using var folder = new TemporaryFolder();
        var agent = new ScriptedAgent((_, _) => Task.FromResult(FenceResult.ObservedOff("off")));
        var registry = new FenceAgentRegistry([new ScriptedFactory(new Dictionary<string, ScriptedAgent> { ["d"] = agent })]);
        var device = new FenceDevice("d", "test", ["n1"], new Dictionary<string, string> { ["address"] = "x", ["password"] = "file:not-here" });
        var findings = await registry.CheckAsync(device, new SecretSource(folder.Path), CancellationToken.None);
        Assert.True(findings.IsGood, string.Join('\n', findings.Errors));
        Assert.Contains("file:not-here", Assert.Single(findings.Warnings), StringComparison.Ordinal);
        Assert.True(agent.Disposed);

        var alien = await registry.CheckAsync(device with { Agent = "teleport" }, new SecretSource(folder.Path), CancellationToken.None);
        Assert.Contains("agent 'teleport' is not known. Use one of: test.", Assert.Single(alien.Errors), StringComparison.Ordinal);
    }

    [Fact]
    public void A_program_of_a_family_is_named_with_its_plug_in()
    {
        var registry = new FenceAgentRegistry([new ScriptedFactory(new Dictionary<string, ScriptedAgent>(), open: true)]);
        var device = registry.WrittenOut(new FenceDevice("d", "test:fence_apc", ["n1"], new Dictionary<string, string> { ["x"] = "y" }));
        Assert.Equal("test", device.Agent);
        Assert.Equal(["address=fence_apc", "x=y"], device.Parameters.Select(pair => $"{pair.Key}={pair.Value}"));
    }

    [Theory]
    [InlineData("node-[0-9]+", "node-12", true)]
    [InlineData("node-[0-9]+", "node-12x", false)]
    [InlineData("a|b", "ab", false)]
    [InlineData("a|b", "b", true)]
    public void A_pattern_must_match_the_whole_name(string pattern, string name, bool matches)
    {
        var matcher = new TargetMatcher(new FenceDevice("d", "test", [], new Dictionary<string, string>()) { TargetPattern = pattern });
        Assert.Equal(matches, matcher.Names(name));
    }

    [Theory]
    [InlineData("(")]
    [InlineData(@"(a)\1")]
    [InlineData("(?=a)b")]
    public void A_pattern_that_takes_for_ever_or_is_none_is_refused(string pattern)
    {
        var device = new FenceDevice("d", "test", [], new Dictionary<string, string>()) { TargetPattern = pattern };
        Assert.Contains("linear time", Assert.Throws<FenceConfigurationException>(() => new TargetMatcher(device)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Labels_name_the_nodes_that_bear_all_of_them()
    {
        var matcher = new TargetMatcher(new FenceDevice("d", "test", [], new Dictionary<string, string>())
        {
            TargetLabels = new Dictionary<string, string> { ["rack"] = "7", ["room"] = "a" },
        });
        Assert.True(matcher.Names(new FenceNode("n1") { Labels = new Dictionary<string, string> { ["rack"] = "7", ["room"] = "a", ["x"] = "y" } }));
        Assert.False(matcher.Names(new FenceNode("n2") { Labels = new Dictionary<string, string> { ["rack"] = "7" } }));
        Assert.False(matcher.Names(new FenceNode("n3")));
    }

    private static FenceDeviceFindings Check(params (string Name, string Value)[] parameters)
    {
        var map = new Dictionary<string, string>();
        foreach (var (name, value) in parameters)
        {
            map[name] = value;
        }

        return FenceParameterRules.Check(new FenceDevice("d", "test", ["n1"], map), s_parameters, acceptsOther: false);
    }
}
