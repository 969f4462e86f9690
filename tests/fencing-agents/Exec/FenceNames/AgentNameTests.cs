namespace Cluster.Fencing.Exec.Tests.FenceNames;

/// <summary>What agents can do and what becomes of one that can't. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public sealed class AgentNameTests : IAsyncDisposable
{
    private readonly AgentRack _rack = new();

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Fact]
    public async Task A_device_whose_agent_is_not_there_fails_and_no_other_one_does__fence_missing_agent()
    {
        var missing = AgentRack.Device("true1", "fence_missing") with { Targets = ["n3"] };
        var found = await _rack.Registry.CheckAsync(missing, new SecretSource("/"), TestContext.Current.CancellationToken);
        Assert.Contains("'fence_missing', which was not found", Assert.Single(found.Errors), StringComparison.Ordinal);

        _rack.Put(missing);
        _rack.Add("true2");
        var failed = await _rack.RunAsync(FenceAction.Off, "true1");
        Assert.Equal((false, FenceEvidence.None, FenceFailure.Configuration), (failed.Succeeded, failed.Evidence, failed.Failure));
        Assert.Contains("fence_missing", failed.Detail, StringComparison.Ordinal);
        var other = await _rack.RunAsync(FenceAction.Off, "true2", target: "n2");
        Assert.Equal((true, FenceEvidence.ObservedOff), (other.Succeeded, other.Evidence));
    }

    [Fact]
    public async Task An_agent_that_cannot_reboot_cuts_off_and_lets_nobody_in_that_may_still_run__no_reboot_support()
    {
        _rack.Add("true1", actions: AgentRack.Fabric);
        var off = await _rack.RunAsync(FenceAction.Off, "true1");
        Assert.Equal((true, FenceEvidence.FabricCut), (off.Succeeded, off.Evidence));
        var on = await _rack.RunAsync(FenceAction.On, "true1", isAfterCut: true);

        Assert.True(on.Succeeded, on.Detail);
        Assert.Contains("not observed off", on.Detail, StringComparison.Ordinal);
        Assert.Equal(["off n3", "status n3"], _rack.Calls("true1"));
    }

    [Fact]
    public async Task An_agent_that_can_reboot_is_asked_for_off_and_on_and_never_for_reboot__with_reboot_support()
    {
        _rack.Add("true1");
        var off = await _rack.RunAsync(FenceAction.Off, "true1");
        var on = await _rack.RunAsync(FenceAction.On, "true1");

        Assert.Equal((true, FenceEvidence.ObservedOff, true, PowerState.On), (off.Succeeded, off.Evidence, on.Succeeded, on.Power));
        Assert.Equal(["off n3", "status n3", "on n3", "status n3"], _rack.Calls("true1"));
    }

    [Fact]
    public async Task Devices_that_let_in_at_the_join_do_not_let_in_by_a_reboot__remap_automatic()
    {
        _rack.Add("true1", actions: AgentRack.Fabric, isAutomatic: true);
        _rack.Add("true2", actions: AgentRack.Fabric, isAutomatic: true);
        _rack.Add("power");
        Assert.Equal(FenceEvidence.FabricCut, (await _rack.RunAsync(FenceAction.Off, "true1 true2 power")).Evidence);
        Assert.True((await _rack.RunAsync(FenceAction.On, "true1 true2 power", isAfterCut: true)).Succeeded);
        Assert.Equal(["off n3", "status n3"], _rack.Calls("true1"));
        Assert.Equal(["off n3", "status n3"], _rack.Calls("true2"));
        Assert.Equal(["off n3", "status n3", "on n3", "status n3"], _rack.Calls("power"));

        // The node has joined: now they must.
        Assert.True((await _rack.RunAsync(FenceAction.On, "true1 true2")).Succeeded);
        Assert.Contains("on n3", _rack.Calls("true1"));
        Assert.Contains("on n3", _rack.Calls("true2"));
    }

    [Fact]
    public async Task Either_mark_may_stand_between_the_hosts_of_a_map__host_list_delimiters()
    {
        foreach (var (name, map) in new[] { ("true1", "n1:a;n2:b;n3:c,d"), ("true2", "n1:a n2:b n3:c,d") })
        {
            _rack.Add(name, configure: device => device with { Parameters = new Dictionary<string, string>(device.Parameters) { ["hostMap"] = map } });
            Assert.True((await _rack.RunAsync(FenceAction.Off, name, target: "n2")).Succeeded);
            Assert.True((await _rack.RunAsync(FenceAction.Off, name)).Succeeded);
            Assert.Equal(["off b", "status b", "off c", "off d", "status c", "status d"], _rack.Calls(name));
        }
    }
}
