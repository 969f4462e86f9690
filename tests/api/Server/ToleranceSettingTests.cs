using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Settings;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using Form = Cluster.Membership.Protocol.Settings;

namespace Cluster.Api.Server.Tests;

/// <summary>New clusters get their profile's tolerance, and existing ones only when their operator asks.</summary>
public sealed class ToleranceSettingTests
{
    [Theory]
    [InlineData("", "lan", 6000)]
    [InlineData("timing: wan", "wan", 10_000)]
    [InlineData("timing: vm", "vm", 30_000)]
    [InlineData("timing: fast", "fast", 0)]
    [InlineData("timing: { tolerance: 0 }", "lan", 0)]
    [InlineData("timing: { profile: vm, tolerance: 20s }", "vm", 20_000)]
    [InlineData("timing: { startupGrace: 30s }", "lan", 6000)]
    public void A_new_cluster_stores_it_and_only_the_new_profile_needs_the_new_level(string text, string profile, uint tolerance)
    {
        const string Head = "cluster: c\nnode: n1\nnodes: [{ id: 1, name: n1, address: 'n1:7100' }]\ndataDirectory: d\n";
        Form form = ConfigurationFile.Parse($"{Head}peerTls: plain\n{text}", "/etc/n1.yaml").Settings.Values.ToSettings();

        Assert.Equal((profile, tolerance), (form.Timing.Profile, form.Timing.ToleranceMs));
        uint level = FeatureLevels.NeededBy(new Command { SettingsChange = new SettingsChange { Settings = form } });
        Assert.Equal(profile == "vm", level > FeatureLevels.Baseline);
    }

    [Theory]
    [InlineData(0, """{"set":{"timing":{"profile":"wan"}}}""", 0)]
    [InlineData(0, """{"reset":["timing"]}""", 0)]
    [InlineData(0, """{"set":{"timing":{"profile":"vm"}}}""", 30_000)]
    [InlineData(0, """{"reset":["timing.tolerance"]}""", 6000)]
    [InlineData(6000, """{"set":{"timing":{"profile":"wan"}}}""", 10_000)]
    [InlineData(6000, """{"set":{"timing":{"profile":"fast"}}}""", 0)]
    [InlineData(6000, """{"set":{"timing":{"toleranceMs":0}}}""", 0)]
    [InlineData(6000, """{"set":{"timing":{"leaseMs":900}}}""", 6000)]
    [InlineData(8000, """{"set":{"timing":{"profile":"wan"}}}""", 8000)]
    [InlineData(8000, """{"reset":["timing"]}""", 6000)]
    public void It_follows_the_profile_unless_it_is_zero_or_was_set(uint present, string json, uint expected)
    {
        var nodes = new NodeNumbers([]);
        var before = new Form { Timing = new TimingSettings { Profile = "lan", ToleranceMs = present } };
        var request = JsonSerializer.Deserialize(json.Insert(1, "\"who\":\"ada\","), ApiJson.Default.SettingsChangeRequest)!;
        SettingsValues kept = SettingsKeys.Without(SettingsMap.Given(before, nodes), request.Reset ?? [], out _);
        Form wanted = SettingsMap.Form(SettingsKeys.With(kept, request.Set ?? new SettingsValues()), nodes);

        ToleranceChange.FollowProfile(request, before, wanted);

        Assert.Equal(expected, ClusterSettings.From(wanted).Timing.Tolerance.TotalMilliseconds);
        Assert.Equal(present == 0 && expected > 0, ToleranceChange.LevelOf(before, wanted) == FeatureLevels.Tolerance);
    }
}
