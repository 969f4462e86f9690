using System.Net;
using System.Text.Json;
using Cluster.Api.Server.Fencing;
using Cluster.Api.Server.Tests.FenceNames;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>Whether a node that is to stop itself could be counted on is known before it is needed.</summary>
[Tier(Tier.Default)]
public sealed class SelfFencingReadinessTests
{
    [Fact]
    public async Task A_node_that_promised_nothing_of_a_watchdog_is_not_ready_to_be_fenced_by_it()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1, 2], Extra = "timing: wan" };
        await FencingNodes.StartAsync(nodes);
        using HttpResponseMessage put = await nodes.PutAsync(0, "/v1/fencing/devices/dog", """{"who":"ann","device":{"agent":"watchdog","targets":{"names":["n2"]}}}""");
        Assert.True(put.StatusCode == HttpStatusCode.Created, await put.Content.ReadAsStringAsync());
        JsonElement two = default;
        await Eventually.Holds(
            async () =>
            {
                two = JsonElement.Parse(await nodes.GetAsync(0, "/v1/fencing/readiness")).GetProperty("nodes")[1];
                return two.GetProperty("readiness").GetString() == "not-ready";
            },
            "n2 to be not ready",
            () => two.GetRawText());

        JsonElement path = two.GetProperty("paths")[0];
        Assert.Equal((false, "configuration"), (path.GetProperty("sound").GetBoolean(), path.GetProperty("failure").GetString()));
        Assert.Contains("did not report an armed watchdog when it joined", path.GetProperty("detail").GetString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("bmc", 20_000)]
    [InlineData("dog", 90_000)]
    [InlineData("slow", 90_000)]
    [InlineData("unused", 20_000)]
    public void An_attempt_may_take_as_long_as_the_slowest_device_of_its_level(string device, int milliseconds)
    {
        var view = new FencingView
        {
            Self = "n1",
            SelfId = 1,
            Incarnation = 11,
            IsReplicated = true,
            Devices = [.. new[] { "bmc", "dog", "slow" }.Select(name => new KnownDevice(Config(name), 7, "ann", 0))],
            Topology = KnownTopology.None,
            Targets = [new KnownTarget(new FenceNode("n2"), true, true, [new(1, ["bmc"]), new(2, ["dog", "slow"])], Membership.Protocol.Readiness.Unknown, "", [])],
            ProbeEvery = TimeSpan.FromMinutes(1),
            AttemptDeadline = TimeSpan.FromSeconds(20),
            Tries = 1,
        };
        Assert.Equal(TimeSpan.FromMilliseconds(milliseconds), FenceEngine.GrantedFor(view, device, "n2"));
    }

    [Theory]
    [InlineData("watchdog", 47)]
    [InlineData("manual", 20)]
    public async Task Only_a_wait_for_a_watchdog_gets_the_time_that_a_tolerance_adds(string agent, int seconds)
    {
        FenceAgentRegistry registry = FencePlugIns.With("c", "n1", []);
        var secrets = new SecretSource("/");
        FenceDevice ofFile = new("own", agent, ["n2"], new Dictionary<string, string>());
        await using var engine = new FenceEngine(registry, secrets, FenceDeviceSet.Create([ofFile], registry, secrets));
        var target = new KnownTarget(new FenceNode("n2"), true, false, [], default, "", []);
        var view = new FencingView
        {
            Self = "n1",
            SelfId = 1,
            Incarnation = 11,
            IsReplicated = true,
            Devices = [],
            Topology = KnownTopology.None,
            Targets = [target with { ExtraDeadline = TimeSpan.FromSeconds(27) }],
            ProbeEvery = TimeSpan.FromMinutes(1),
            Tries = 1,
        };
        engine.Know(view);
        FencingView stored = view with { Devices = [new KnownDevice(new() { Name = "stored", Agent = agent }, 7, "ann", 0)] };

        TimeSpan ordered = engine.DeadlineOf(new(default, 1, "n2", 1, AttemptAction.SwitchOff, TimeSpan.FromSeconds(47)));

        Assert.Equal(TimeSpan.FromSeconds(seconds), ordered);
        Assert.Equal(ordered, FenceEngine.GrantedFor(stored, "stored", "n2"));

        stored.Devices[0].Config.OffTimeoutMs = 25_000;
        TimeSpan granted = FenceEngine.GrantedFor(stored, "stored", "n2");
        FenceDevice timed = ReplicatedDevice.Of(stored.Devices[0].Config, 7, 1);
        Assert.Equal(seconds + 5, timed.TimeFor(FenceAction.Off, granted).TotalSeconds);
    }

    private static FenceDeviceConfig Config(string name)
    {
        FenceDeviceConfig config = new() { Name = name, Agent = "fake" };
        if (name == "slow")
        {
            config.OffTimeoutMs = 90_000;
        }

        return config;
    }
}
