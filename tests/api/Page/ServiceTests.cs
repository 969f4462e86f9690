using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

/// <summary>Services on the overview.</summary>
public sealed class ServiceTests(Browser browser)
{
    [Fact]
    public async Task A_viewer_sees_a_service_appear_restart_and_block_and_gets_no_buttons()
    {
        FakeCluster cluster = Scenes.Healthy();
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        Assert.Equal(0, await page.Tab.Locator("#services").CountAsync());

        // None of these changes comes with an event.
        cluster.RunWebService();
        cluster.ReportWebService("n1", ServicePhase.Starting, "the check of IPaddr2 timed out");
        await RowShowsAsync(page, "web", "Starting", "on n1 · 1 restart", "the check of IPaddr2 timed out.");

        cluster.ReportWebService("n1", ServicePhase.Blocked, "the stop of IPaddr2 failed");
        await RowShowsAsync(page, "Blocked", "on n1, the stop of IPaddr2 failed.");
        Assert.Equal(0, await page.Tab.Locator("main .button").CountAsync());
    }

    [Fact]
    public async Task An_operator_stops_starts_and_moves_a_service()
    {
        FakeCluster cluster = Scenes.WithService();
        string token = cluster.Issue("night-shift", ApiRole.Operator);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SignInAsync(token);
        await RowShowsAsync(page, "Running", "on n1", "IPaddr2");

        await page.Button("Stop web…").ClickAsync();
        await page.SeesHeadingAsync("Stop service web?");
        Assert.Equal(0, cluster.Submitted);
        await page.Button("Stop web").ClickAsync();
        await page.Button("Start web…").ClickAsync();
        Assert.False((await WebAsync(cluster)).Definition.Enabled);
        await page.Button("Start web").ClickAsync();
        await page.Button("Stop web…").WaitForAsync();

        // n3 has no supervisor.
        await page.Button("Move web…").ClickAsync();
        await page.Field("n2").CheckAsync();
        Assert.Equal(1, await page.Tab.GetByRole(AriaRole.Radio).CountAsync());
        await page.Button("Move web").ClickAsync();
        await page.Tab.Locator("dialog").WaitForAsync(new LocatorWaitForOptions { State = WaitForSelectorState.Detached });
        ServiceDocument web = await WebAsync(cluster);
        Assert.Equal("n2", web.Definition.MoveTo);
        Assert.Equal("night-shift", web.Who);
    }

    [Fact]
    public async Task Services_have_a_view_with_the_reports_of_the_nodes()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.WithService(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);

        await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Services", Exact = true }).ClickAsync();

        await page.SeesAsync("1 of 1 service running.");
        await RowShowsAsync(page, "n1 (running)", "n2 (stopped)");
    }

    [Fact]
    public async Task A_failover_ends_when_the_service_runs_again()
    {
        FakeCluster cluster = Scenes.WithService();
        DateTimeOffset at = DateTimeOffset.UtcNow.AddSeconds(-10);
        cluster.EmitAt(
            at, new() { Index = 900, Ordinal = 1, NodeDown = new() { Name = "n2", Incarnation = 5, SilentMs = 1000 } });
        cluster.EmitAt(at, new() { Index = 900, Ordinal = 2, GroupStop = new() { Group = "service:web" } });
        cluster.EmitAt(at.AddSeconds(1), new() { Index = 901, Ordinal = 1, NodeFenced = new() { Name = "n2", Incarnation = 5 } });
        cluster.EmitAt(
            at.AddSeconds(4), new() { Index = 902, Ordinal = 1, ServiceStarted = new() { Name = "web", Node = "n1" } });
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);

        await page.SeesAsync("5,000 ms from the last contact until all its services ran again");
    }

    [Fact]
    public async Task The_groups_of_services_are_not_counted_as_lock_spaces()
    {
        FakeCluster cluster = Scenes.Healthy();
        GroupDocument group = cluster.Groups[0];
        cluster.Groups = [group, group with { Name = "service:web" }, group with { Name = "services:supervisors" }];
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesAsync("1 lock space granting");
        await page.SeesAsync("1 of 1");
    }

    private static async Task<ServiceDocument> WebAsync(FakeCluster cluster) =>
        (await cluster.ReadServicesAsync(default)).Services[0];

    private static async Task RowShowsAsync(OpenPage page, params string[] texts)
    {
        foreach (string text in texts)
        {
            await page.Tab.Locator("li.service").Filter(new LocatorFilterOptions { HasText = text }).WaitForAsync();
        }
    }
}
