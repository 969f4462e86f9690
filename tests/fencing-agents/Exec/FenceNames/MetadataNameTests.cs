namespace Cluster.Fencing.Exec.Tests.FenceNames;

/// <summary>What agents say of themselves, and what devices are checked against. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public sealed class MetadataNameTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FenceAgentRegistry _registry = new([new ExecAgentFactory()]);

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_description_of_any_agent_can_be_had_by_its_name__get_metadata()
    {
        _folder.Script("fence_mine", """
            #!/bin/sh
            echo '<resource-agent name="fence_mine" shortdesc="Mine"><parameters><parameter name="ip" required="1"><content type="string"/><shortdesc>Where.</shortdesc></parameter></parameters>'
            echo '<actions><action name="off"/><action name="on"/><action name="reboot"/><action name="status"/></actions></resource-agent>'
            """);
        var about = await _registry.DescribeAsync($"exec:{_folder["fence_mine"]}", TestContext.Current.CancellationToken);

        Assert.Equal(("exec:fence_mine", "Mine", FenceAgentKind.Power), (about.Agent, about.Summary, about.Kind));
        Assert.Contains(about.Parameters, parameter => parameter is { Name: "ip", Required: true, Description: "Where." });
        var error = await Assert.ThrowsAsync<FenceConfigurationException>(() => _registry.DescribeAsync("exec:fence_nobody", TestContext.Current.CancellationToken));
        Assert.Contains("fence_nobody", error.Message, StringComparison.Ordinal);
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task The_description_of_fence_dummy_is_what_it_says__check_metadata_dummy()
    {
        Assert.SkipUnless(Programs.Installed("fence_dummy"), Programs.Missing("fence_dummy"));
        var about = await _registry.DescribeAsync("exec:fence_dummy", TestContext.Current.CancellationToken);

        Assert.Equal(("exec:fence_dummy", "Dummy fence agent", FenceAgentKind.Power, false), (about.Agent, about.Summary, about.Kind, about.UnfencesAtJoin));
        Assert.Equal([FenceAction.Off, FenceAction.On, FenceAction.Status, FenceAction.Monitor], about.Actions);
        var type = about.Parameters.Single(parameter => parameter.Name == "type");
        Assert.Equal((false, false, "file", FenceParameterType.Text), (type.Required, type.Secret, type.Default, type.Type));
        var debug = about.Parameters.Single(parameter => parameter.Name == "debug");
        Assert.Equal((true, "debug_file"), (debug.Deprecated, debug.ReplacedBy));
    }

    [Tier(Tier.Default)]
    [Fact]
    public async Task A_device_of_fence_dummy_is_checked_against_what_it_says__validate_dummy()
    {
        Assert.SkipUnless(Programs.Installed("fence_dummy"), Programs.Missing("fence_dummy"));
        Assert.Empty((await CheckAsync(("type", "file"), ("status_file", _folder["power"]))).Errors);
        Assert.Contains("'delay' is 'soon'", Assert.Single((await CheckAsync(("delay", "soon"))).Errors), StringComparison.Ordinal);
        Assert.Contains("'typ' is not known", Assert.Single((await CheckAsync(("typ", "file"))).Errors), StringComparison.Ordinal);
        Assert.Contains("'debug_file'", Assert.Single((await CheckAsync(("debug", _folder["log"]))).Warnings), StringComparison.Ordinal);
        Assert.Empty(Directory.GetFiles(_folder.Path));
    }

    private Task<FenceDeviceFindings> CheckAsync(params (string Name, string Value)[] parameters) => _registry.CheckAsync(
        new FenceDevice("dummy", "exec:fence_dummy", ["n1"], parameters.ToDictionary(parameter => parameter.Name, parameter => parameter.Value)),
        new SecretSource(_folder.Path),
        TestContext.Current.CancellationToken);
}
