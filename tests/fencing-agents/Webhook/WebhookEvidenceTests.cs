using Cluster.Fencing.Tests;
using Microsoft.AspNetCore.Http;

namespace Cluster.Fencing.Webhook.Tests;

public sealed class WebhookEvidenceTests
{
    [Theory]
    [InlineData("on", "on", PowerState.On, false)]
    [InlineData("on", "off", PowerState.On, true)]
    [InlineData("off", "on", PowerState.On, true)]
    [InlineData("off", "off", PowerState.Off, false)]
    [InlineData("off", "unknown", PowerState.Unknown, false)]
    public async Task Each_plug_is_asked_for_its_power(string first, string second, PowerState power, bool hasSupplyOff)
    {
        await using var hook = await HookService.StartAsync();
        hook.Instead = async (request, http) =>
        {
            var said = (string)request["plugs"]![0]! == "a" ? first : second;
            await http.Response.WriteAsync($$"""{"id":"{{request["id"]}}","target":"n1","power":"{{said}}"}""");
            return true;
        };
        var probe = await hook.ProbeAsync("a", "b");
        Assert.Equal((power, hasSupplyOff), (probe.Power, probe.HasSupplyOff));
    }

    [Fact]
    public async Task Status_does_not_overrule_a_cut_that_keeps_failing()
    {
        await using var hook = await HookService.StartAsync(null, ("effect", "fabric"));
        hook.Distort = answer => answer["power"] = "off";
        hook.Instead = (request, http) =>
        {
            var isOrder = (string)request["action"]! == "off";
            http.Response.StatusCode = isOrder ? 500 : 200;
            return Task.FromResult(isOrder);
        };
        var off = await hook.RunAsync(FenceAction.Off, seconds: ShortDeadline.Seconds);
        Assert.Equal((false, FenceEvidence.None, true), (off.Succeeded, off.Evidence, off.IsOffUnfinished));
    }

    [Theory]
    [InlineData("power", FenceAgentKind.Power, false)]
    [InlineData("fabric", FenceAgentKind.Fabric, true)]
    public async Task A_fabric_service_unfences_at_join(string effect, FenceAgentKind kind, bool unfences)
    {
        var device = new FenceDevice("dev1", "webhook", ["n1"], new Dictionary<string, string> { ["effect"] = effect });
        var about = await new WebhookAgentFactory().DescribeAsync(device, TestContext.Current.CancellationToken);
        Assert.Equal((kind, unfences, unfences), (about.Kind, about.UnfencesAtJoin, about.OffMustFinish));
    }
}
