using System.Diagnostics;
using Cluster.Fencing.Tests;

namespace Cluster.Fencing.Exec.Tests.FenceNames;

/// <summary>What is known of a device before it is needed. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
[Tier(Tier.Default)]
public sealed class MonitorNameTests : IAsyncDisposable
{
    private const string MonitorFails = "[ $action = monitor ] && { echo 'no answer' >&2; exit 1; }";

    private readonly AgentRack _rack = new();

    public ValueTask DisposeAsync() => _rack.DisposeAsync();

    [Fact]
    public async Task A_device_is_asked_whether_it_can_be_reached_and_one_that_is_not_there_is_no_device__monitor()
    {
        _rack.Add("true1");
        _rack.Add("false1", "[ $action = off ] && exit 1");
        _rack.Add("false2", MonitorFails);

        Assert.True((await _rack.ProbeAsync("true1"))!.IsSound);
        // What would fail only when it is used is not seen by looking; nothing is switched to find out.
        Assert.True((await _rack.ProbeAsync("false1"))!.IsSound);
        Assert.False((await _rack.ProbeAsync("false2"))!.IsSound);
        Assert.Null(await _rack.ProbeAsync("true2"));
        Assert.Equal(["monitor n3", "status n3"], _rack.Calls("true1"));
    }

    [Fact]
    public async Task A_monitor_has_the_time_that_its_device_says__monitor_timeout()
    {
        _rack.Add("slow", "[ $action = monitor ] && sleep 60",
            configure: device => device with { StatusTimeout = ShortDeadline.Length });
        var started = Stopwatch.GetTimestamp();
        var finding = await _rack.ProbeAsync("slow");

        Assert.Equal((false, FenceFailure.TimedOut), (finding!.IsSound, finding.Probe.Failure));
        Assert.InRange(Stopwatch.GetElapsedTime(started), 0.9 * ShortDeadline.Length, TimeSpan.FromSeconds(30));
        Assert.Equal(["monitor n3"], _rack.Calls("slow"));
    }

    [Fact]
    public async Task A_monitor_that_fails_counts_at_once_and_each_time__monitor_timeout_max_retries()
    {
        _rack.Add("true1", "[ $action = status ] && [ -e $HERE/broken ] && { echo 'no answer' >&2; exit 1; }; [ \"$plug\" = break ] && touch $HERE/broken");
        Assert.True((await _rack.ProbeAsync("true1"))!.IsSound);
        await _rack.RunAsync(FenceAction.On, "true1", target: "break", deadline: TimeSpan.FromSeconds(4));

        var first = (await _rack.ProbeAsync("true1"))!;
        var second = (await _rack.ProbeAsync("true1"))!;
        var third = (await _rack.ProbeAsync("true1"))!;
        Assert.Equal([(false, 1), (false, 2), (false, 3)], new[] { first, second, third }.Select(finding => (finding.IsSound, finding.FailuresInARow)));
    }

    [Fact]
    public async Task Devices_that_list_a_node_are_its_devices__dynamic_list_query()
    {
        foreach (var name in new[] { "true1", "true2", "true3", "other" })
        {
            AddListing(name, name == "other" ? "8,n1" : "7,n3");
        }

        await _rack.Prober.RefreshListsAsync(TestContext.Current.CancellationToken);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        _rack.Prober.Know("n9", [new FenceNode("n1"), new FenceNode("n3"), new FenceNode("n9")], 1);
        var probing = _rack.Prober.RunAsync(stop.Token);
        await Eventually.Holds(() => _rack.Prober.Findings.Count == 4, "every listed path to be probed");
        await stop.CancelAsync();
        await probing;

        Assert.Equal(["true1", "true2", "true3"], _rack.Prober.Findings.Where(finding => finding.Path.Target == "n3").Select(finding => finding.Path.Device));
        Assert.All(_rack.Prober.Findings, finding => Assert.True(finding.IsSound, finding.Probe.Detail));
    }

    [Fact]
    public async Task A_node_that_only_the_device_knows_is_fenced_by_the_name_that_it_has_there__fence_dynamic_list_query()
    {
        AddListing("true1", "7,n3");
        await _rack.Prober.RefreshListsAsync(TestContext.Current.CancellationToken);
        var off = await _rack.RunAsync(FenceAction.Off, "true1");

        Assert.Equal((true, FenceEvidence.ObservedOff), (off.Succeeded, off.Evidence));
        Assert.Equal(["off 7", "status 7"], _rack.Calls("true1")[1..]);
    }

    [Fact]
    public async Task A_device_that_lists_nothing_is_asked_for_the_nodes_status__status_query()
    {
        const string KnowsOnlyN3 = "[ $action = status ] && [ $plug != n3 ] && { echo 'no such outlet' >&2; exit 1; }";
        foreach (var name in new[] { "true1", "true2", "true3" })
        {
            _rack.Add(name, KnowsOnlyN3, "off on reboot status monitor");
            var known = (await _rack.ProbeAsync(name))!;
            Assert.Equal((true, PowerState.On), (known.IsSound, known.Probe.Power));
            Assert.False((await _rack.ProbeAsync(name, "n1"))!.IsSound);
        }
    }

    private void AddListing(string name, string line) => _rack.Add(
        name, $"[ $action = list ] && {{ echo '{line}'; exit 0; }}", configure: device => device with { Targets = [], TargetsListedByDevice = true });
}
