using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

/// <summary>What somebody sees who was woken up.</summary>
public sealed class HealthTests(Browser browser)
{
    [Fact]
    public async Task A_node_whose_older_peers_report_no_probes_is_not_shown_as_in_order()
    {
        FakeCluster cluster = Scenes.Healthy();
        cluster.Nodes = [.. cluster.Nodes.Select(node => node with { FeatureLevel = 11 })];
        cluster.Nodes[0] = cluster.Nodes[0] with { Readiness = FenceReadiness.Unknown };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("It is unknown whether n1 could be fenced.");
    }

    [Fact]
    public async Task A_cluster_in_order_says_so_and_shows_its_last_failover()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        await page.SeesAsync("3 nodes up, 3 of 3 votes present and 2 lock spaces granting.");
        ILocator failover = page.Tab.GetByRole(AriaRole.Region, new PageGetByRoleOptions { Name = "Last failover" });
        Assert.Equal(
            ["Last contact with n3 0 ms", "Declared down: its lease is over 773 ms", "n2 begins to switch it off 777 ms", "Proven stopped: observed off 935 ms", "accounts and invoices grant again 974 ms", "n3 is back 2,413 ms"],
            await failover.GetByRole(AriaRole.Listitem).EvaluateAllAsync<string[]>("items => items.map(item => [...item.children].map(part => part.textContent).join(' ').trim())"));
    }

    [Fact]
    public async Task A_node_that_goes_down_is_seen_without_a_reload()
    {
        FakeCluster cluster = Scenes.Healthy();
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        Scenes.BeginFencing(cluster);
        await page.SeesHeadingAsync("n3 is down and is being fenced.");
        await page.SeesAsync("Lock space accounts stopped: n3 is down.");
        Assert.StartsWith("⚠", await page.Tab.TitleAsync(), StringComparison.Ordinal);
        Assert.Equal("n3 is down and is being fenced.", await page.Tab.Locator("#said").TextContentAsync());
    }

    [Fact]
    public async Task A_suspect_node_is_seen_and_its_return_leaves_a_near_miss()
    {
        FakeCluster cluster = Scenes.Healthy();
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        NodeDocument healthy = cluster.Nodes[2];

        cluster.Nodes[2] = healthy with { Maintenance = true, Suspect = new(DateTime.UtcNow, "maintenance") };
        cluster.Emit(new() { Index = 9000, NodeSuspected = new() { Name = "n3", SilentMs = 780 } });
        await page.SeesHeadingAsync("n3 is suspect and in maintenance.");
        await page.SeesAsync("n3 is suspect: silent for 780 ms.");
        await page.SeesAsync("It is off: confirm…");

        cluster.Nodes[2] = healthy with { NearMisses = [new(DateTime.UtcNow, 3400, "pause", 6000)] };
        cluster.Emit(new() { Index = 9001, NodeReturned = new() { Name = "n3" } });
        await page.SeesHeadingAsync("Everything is in order.");
        await page.Tab.GotoAsync($"{api.Address}#/nodes/n3");
        await page.SeesAsync("Silent for 3.4 s (6.0 s allowed), likely cause: pause.");
    }

    [Fact]
    public async Task Fencing_that_fails_says_why_and_what_to_do()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.FencingFailed(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesAsync("What to do:");
        await page.SeesAsync("clusterctl confirm n3 --who YOUR-NAME");
        Assert.Equal("n3 is down and could not be fenced.", await page.Tab.Locator("#health").InnerTextAsync());
        Assert.Equal(1, await page.Tab.GetByText("no answer from 10.9.1.3 within 5 s").CountAsync());
        await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Fencing", Exact = true }).ClickAsync();
        await page.SeesAsync("10.9.0.3 refused the password of user admin.");
        await page.SeesAsync("Failed; tried again");
    }

    [Fact]
    public async Task Without_quorum_nothing_is_granted_and_the_page_says_it()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.WithoutQuorum(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("n1 has no quorum.");
        await page.SeesAsync("n1 has no lease: it grants nothing");
        await page.SeesAsync("accounts and invoices wait");
        await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Nodes", Exact = true }).ClickAsync();
        await page.SeesAsync("Last known: 3 of 3 nodes up.");
        await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Locks", Exact = true }).ClickAsync();
        await page.SeesAsync("Waits for quorum.");
        Assert.Equal(0, await page.Tab.GetByText("Ready", new PageGetByTextOptions { Exact = true }).CountAsync());
    }

    [Fact]
    public async Task Locks_that_wait_for_each_other_are_drawn_and_told()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Deadlocked(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "locks/accounts");
        await page.SeesAsync("2 locks on n1 and n2 wait for each other.");
        await page.SeesAsync("n1 process 4711 (billing) wants EX on stock/42; n2 process 4712 (shop, session 3 ended) holds PR (lock 9 of member 11 → lock 4 of member 12)");
        await page.SeesAsync("n2 wants PR on orders/7431; n1 holds EX (lock 5 of member 12 → lock 3 of member 11)");
        await page.Tab.Locator("summary", new PageLocatorOptions { HasText = "stock/42" }).ClickAsync();
        await page.SeesAsync("lock 9 of member 11 n1 process 4711 (billing) holds PR, wants EX");
        Assert.Equal(2, await page.Tab.Locator("svg .lock.circle").CountAsync());
        Assert.Equal(2, await page.Tab.Locator("svg .wait.circle").CountAsync());
    }

    [Fact]
    public async Task A_kernel_lock_space_notes_what_it_omits_and_promises_no_end_of_a_deadlock()
    {
        FakeCluster cluster = Scenes.Deadlocked();
        cluster.OnInspect = (member, question) => LockScenes.Deadlock(member, question)
            .Replace("in-process", "kernel", StringComparison.Ordinal)
            .Insert(1, member == 12 ? "\"omitted\":\"the rest\"," : "");
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "locks/accounts");
        await page.SeesAsync("wait for each other. If it stays, end one of the programs.");
        await Assertions.Expect(page.Tab.GetByText("Omitted on n2: the rest.")).ToHaveCountAsync(3);
    }
}
