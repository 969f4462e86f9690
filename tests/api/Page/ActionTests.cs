using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Page.Tests;

/// <summary>What can be done from the page, and how hard it is to do by mistake.</summary>
public sealed class ActionTests(Browser browser)
{
    [Fact]
    public async Task A_node_is_fenced_only_when_its_name_is_typed_and_the_page_shows_how_it_goes()
    {
        FakeCluster cluster = Scenes.Healthy();
        string token = cluster.Issue("night-shift", ApiRole.Operator);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n3");
        await page.SignInAsync(token);
        await page.Button("Fence…").ClickAsync();
        await page.SeesAsync("Switch off by bmc-n3 (level 1), run by n2, within 20 s.");
        await page.SeesAsync("If that fails, switch off by pdu-n3 (level 2), run by n2, within 20 s.");

        ILocator order = page.Button("Fence n3");
        await page.Field("Why").FillAsync("smoke in rack b3");
        await page.Field("Type n3 to confirm").FillAsync("n2");
        Assert.True(await order.IsDisabledAsync(), "another node's name was enough");
        await page.Field("Type n3 to confirm").PressAsync("Enter");
        Assert.Equal(0, cluster.Submitted);
        await page.Field("Type n3 to confirm").FillAsync("n3");
        await order.ClickAsync();

        await page.SeesHeadingAsync("Fencing n3");
        FenceOpen sent = Assert.Single(cluster.Commands).FenceOpen;
        Assert.Equal((3u, "smoke in rack b3", "night-shift"), (sent.Node, sent.Reason, sent.Requester));
        Assert.NotEmpty(sent.IdempotencyKey);
        Scenes.Fence(cluster, cluster.Operations[^1]);
        await page.Tab.GetByRole(AriaRole.Dialog).GetByText("Fenced: observed off").WaitForAsync();
        await page.Button("Close").ClickAsync();
        Assert.Equal(0, await page.Tab.GetByRole(AriaRole.Dialog).CountAsync());
    }

    [Fact]
    public async Task A_humans_word_is_given_for_the_life_that_was_on_the_screen()
    {
        FakeCluster cluster = Scenes.FencingFailed();
        string token = cluster.Issue("night-shift", ApiRole.Operator);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SignInAsync(token);
        await page.Button("It is off: confirm…").First.ClickAsync();
        await page.SeesAsync("If n3 still runs, data is destroyed.");
        Assert.Equal("night-shift", await page.Field("Your name").InputValueAsync());
        await page.Field("How you know").FillAsync("pulled both power cords");
        await page.Field("Type n3 to confirm").FillAsync("n3");
        await page.Button("n3 is off").ClickAsync();

        await page.SeesAsync("(confirmed-by-human by night-shift)");
        FenceConfirm sent = Assert.Single(cluster.Commands).FenceConfirm;
        Assert.Equal((3u, 13ul, "night-shift", "pulled both power cords"), (sent.Node, sent.Incarnation, sent.Who, sent.Note));
    }

    [Fact]
    public async Task One_of_two_that_lost_the_other_goes_on_alone_on_a_humans_word()
    {
        FakeCluster cluster = Scenes.WithoutQuorum();
        cluster.Nodes.RemoveAt(2);
        cluster.StandoffAnswer = "";
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n2");
        await page.Button("It is off: confirm…").ClickAsync();
        await page.Field("Your name").FillAsync("ada");
        await page.Field("How you know").FillAsync("its rack has no power");
        await page.Field("Type n2 to confirm").FillAsync("n2");
        await page.Button("n2 is off").ClickAsync();
        await page.SeesAsync("an operator's confirmation, given by ada");
    }

    [Fact]
    public async Task What_is_refused_is_said_in_the_dialog_and_nothing_typed_is_lost()
    {
        FakeCluster cluster = Scenes.Healthy();
        cluster.OnSubmit = (_, _) => Task.FromResult(new CommandOutcome(OutcomeCode.WouldLoseQuorum, 9, 0, "without n3 there would be 1 of 3 votes"));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n3");
        await page.Button("Fence…").ClickAsync();
        await page.Field("Why").FillAsync("smoke");
        await page.Field("Type n3 to confirm").FillAsync("n3");
        await page.Button("Fence n3").ClickAsync();
        await page.Tab.GetByRole(AriaRole.Alert).Filter(new LocatorFilterOptions { HasText = "without n3 there would be 1 of 3 votes" }).WaitForAsync();
        Assert.Equal("smoke", await page.Field("Why").InputValueAsync());
    }

    [Fact]
    public async Task Fencing_that_is_held_back_is_let_go_on_with_a_reason()
    {
        FakeCluster cluster = Scenes.FencingFailed();
        Scenes.HoldBack(cluster);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Operator);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.Button("Override the hold…").First.ClickAsync();
        await page.Field("Your name").FillAsync("ada");
        await page.Field("Why").FillAsync("only this one hangs");
        await page.Button("Override").ClickAsync();
        await Eventually.Holds(() => cluster.Commands.Any(command => command.FenceOverride is { Who: "ada", Reason: "only this one hangs" }), "the operation is let go on");
    }

    [Fact]
    public async Task A_node_is_taken_into_maintenance_and_out_again()
    {
        FakeCluster cluster = Scenes.Healthy();
        string token = cluster.Issue("ada", ApiRole.Admin);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n2");
        await page.SignInAsync(token);
        await page.Button("Maintenance…").ClickAsync();
        await page.Button("Begin maintenance").ClickAsync();
        await page.Button("End maintenance…").ClickAsync();
        Assert.True(cluster.Nodes[1].Maintenance);
        await page.Button("End maintenance").ClickAsync();
        await page.Button("Maintenance…").WaitForAsync();
        Assert.False(cluster.Nodes[1].Maintenance);
    }
}
