using System.Collections.Concurrent;
using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

/// <summary>The page stays true when the daemon does not answer, and costs it next to nothing when all is calm.</summary>
[Tier(Tier.Full)]
public sealed class ConnectionTests(Browser browser)
{
    [Fact]
    public async Task A_daemon_that_falls_silent_is_shown_as_such_and_the_page_goes_on_when_it_is_back()
    {
        FakeCluster cluster = Scenes.Healthy();
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n3");
        await page.Button("Fence…").WaitForAsync();
        await page.Tab.Context.SetOfflineAsync(true);
        await page.SeesAsync("n1 does not answer.");
        await page.SeesAsync("Ask another node:");
        Assert.Equal("http://127.0.0.1:7202/", await page.Tab.Locator("#link").GetByRole(AriaRole.Link, new LocatorGetByRoleOptions { Name = "n2" }).GetAttributeAsync("href"));
        Assert.Equal(0, await page.Button("Fence…").CountAsync());

        Scenes.BeginFencing(cluster);
        await page.Tab.Context.SetOfflineAsync(false);
        await page.Button("It is off: confirm…").WaitForAsync();
        Assert.Equal(0, await page.Tab.Locator("#link .banner").CountAsync());
    }

    [Fact]
    public async Task A_question_that_fails_is_told_and_asked_again()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.Tab.RouteAsync("**/v1/fencing/operations?*", route => route.FulfillAsync(new RouteFulfillOptions
        {
            Status = 503,
            ContentType = "application/problem+json",
            Body = """{"type":"urn:cluster:problem:not-live","title":"Stuck","status":503,"detail":"The loop is stuck."}""",
        }));
        await page.Tab.GotoAsync(new Uri(api.Address, "/#/nodes/n2").ToString());
        await page.SeesAsync("Some of this may be old, or missing: The loop is stuck.");

        await page.Tab.UnrouteAsync("**/v1/fencing/operations?*");
        await page.Tab.GetByText("The loop is stuck.").WaitForAsync(new LocatorWaitForOptions { State = WaitForSelectorState.Detached });
    }

    [Fact]
    public async Task While_nothing_happens_it_asks_one_small_question_every_few_seconds()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        ConcurrentQueue<string> answers = [];
        page.Tab.Response += (_, response) => answers.Enqueue($"{response.Status} {new Uri(response.Url).AbsolutePath}");
        await Task.Delay(TimeSpan.FromSeconds(15), TestContext.Current.CancellationToken);
        string[] questions = [.. answers.Where(answer => answer != "200 /v1/events")];
        Assert.InRange(questions.Length, 1, 3);
        Assert.All(questions, answer => Assert.Equal("304 /v1/cluster", answer));
        Assert.True(answers.Count - questions.Length <= 1, "more than one stream was opened");
    }

    [Fact]
    public async Task A_failed_rack_is_one_problem_and_its_nodes_can_be_selected()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(LargeClusters.Of(1000, dead: 333), anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Each of 333 nodes is down and could not be fenced.");
        await page.SeesAsync("1 more problem");
        Assert.Equal(0, await page.Button("It is off: confirm…").CountAsync());

        await page.Tab.GetByText("All 1000").ClickAsync();
        await page.Field("Name, state, role or label").FillAsync("rack=r6");
        await page.Button("Down 33").ClickAsync();
        await Assertions.Expect(page.Tab.Locator("a.node")).ToHaveCountAsync(33);
    }

    [Fact]
    public async Task Thousands_of_nodes_and_locks_are_shown_a_part_at_a_time()
    {
        FakeCluster cluster = Scenes.Healthy();
        cluster.Nodes.AddRange(Enumerable.Range(4, 3000).Select(id => FakeCluster.Node((uint)id, $"n{id}", NodeState.Up) with { Voting = false }));
        cluster.OnInspect = LockScenes.Busy(500);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes");
        await page.Button("Show 200 more of 3,003").ClickAsync();
        await page.Button("Show 200 more of 3,003").WaitForAsync();
        Assert.Equal(300, await page.Tab.Locator("a.node").CountAsync());
        await page.Field("Name, state, role or label").FillAsync("n2999");
        await page.Tab.Locator("a.node").Nth(1).WaitForAsync(new LocatorWaitForOptions { State = WaitForSelectorState.Detached });
        Assert.Equal(1, await page.Tab.Locator("a.node").CountAsync());

        await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Locks", Exact = true }).ClickAsync();
        await page.Tab.Locator("a.space").First.ClickAsync();
        await page.SeesAsync("1,500 waits");
        Assert.InRange(await page.Tab.Locator("main *").CountAsync(), 100, 2500);
    }
}
