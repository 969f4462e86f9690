using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

/// <summary>Who sees what.</summary>
public sealed class AccessTests(Browser browser)
{
    [Fact]
    public async Task A_viewer_sees_no_button_that_he_may_not_use_and_is_told_why()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.FencingFailed(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, "nodes/n3");
        await page.SeesAsync("Read-only: your role is viewer, and actions require the operator role.");
        Assert.Equal(0, await page.Tab.Locator("main .button").CountAsync());
    }

    [Fact]
    public async Task A_wrong_token_is_refused_in_words_and_not_kept()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SignInAsync("night-shift.guess");
        await page.SeesAsync("The token is unknown to this cluster, or its secret is wrong.");
        Assert.Equal(0, await page.Tab.EvaluateAsync<int>("sessionStorage.length"));
    }

    [Fact]
    public async Task Where_nobody_may_look_without_a_token_the_page_asks_for_one()
    {
        FakeCluster cluster = Scenes.Healthy();
        string token = cluster.Issue("night-shift", ApiRole.Viewer);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: null);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SeesHeadingAsync("Who are you?");
        await page.SignInAsync(token);
        await page.SeesHeadingAsync("Everything is in order.");

        // Only for this tab.
        Assert.Equal(1, await page.Tab.EvaluateAsync<int>("sessionStorage.length"));
        Assert.DoesNotContain(token, await page.Tab.EvaluateAsync<string>("JSON.stringify(localStorage) + document.cookie"), StringComparison.Ordinal);
        await page.Button("Sign out").ClickAsync();
        await page.SeesHeadingAsync("Who are you?");
    }

    [Fact]
    public async Task A_token_that_is_withdrawn_signs_its_bearer_out_and_says_so()
    {
        FakeCluster cluster = Scenes.Healthy();
        string token = cluster.Issue("night-shift", ApiRole.Operator);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        await page.SignInAsync(token);
        await page.Button("Sign out").WaitForAsync();
        cluster.Tokens[0] = cluster.Tokens[0] with { IsRevoked = true };
        await page.SeesAsync("The token night-shift was revoked.");
        await page.SeesHeadingAsync("Everything is in order.");
    }
}
