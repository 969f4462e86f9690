using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Page.Tests;

/// <summary>Whatever a daemon, a device or a program calls itself, it is text.</summary>
public sealed class HostileTests(Browser browser)
{
    private const string Markup = "<img src=x onerror=window.taken=1><script>window.taken=1</script>";

    [Fact]
    public async Task Markup_from_the_cluster_is_shown_as_it_is_written()
    {
        FakeCluster cluster = Scenes.FencingFailed();
        cluster.Nodes[1] = cluster.Nodes[1] with { Name = Markup, ApiUrl = "javascript:window.taken=1", Addresses = [Markup], Labels = new Dictionary<string, string> { [Markup] = Markup } };
        cluster.Replace(cluster.Operations[^1] with { Node = Markup, Reason = Markup, Requester = Markup });
        cluster.Groups[1] = cluster.Groups[1] with { Name = Markup, WaitsFor = [Markup], Waits = [new("member", Markup)] };
        cluster.OnInspect = LockScenes.Named(Markup);
        cluster.EmitAt(DateTimeOffset.UtcNow, new ClusterEvent { Index = 9500, Ordinal = 1, NodeDown = new NodeDownEvent { Name = Markup, Reason = Markup } });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "events");
        string[] views = ["", "nodes", $"nodes/{Markup}", "fencing", "locks", "locks/accounts", "events"];
        foreach (string view in views)
        {
            // The page's own listener runs first, and replaces the former view.
            await page.Tab.EvaluateAsync(
                "to => new Promise(done => { addEventListener('hashchange', () => done()); location.hash = to; })",
                "#/" + Uri.EscapeDataString(view).Replace("%2F", "/", StringComparison.Ordinal));
            await page.SeesAsync("onerror=window.taken=1");
            Assert.False(await page.Tab.EvaluateAsync<bool>("'taken' in window"), $"text from the cluster was run in #/{view}");
            Assert.Equal(0, await page.Tab.Locator("img, body script, [onerror], a[href^=javascript]").CountAsync());
        }
    }
}
