using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;

namespace Cluster.Api.Page.Tests;

/// <summary>The page for each of the states that the command line and the API are tried with.</summary>
[Tier(Tier.Full)]
public sealed class BadStateTests(Browser browser)
{
    [Fact]
    public async Task Each_has_a_short_headline_and_its_cause_once()
    {
        await using ApiFixture first = await ApiFixture.StartAsync(BadStates.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, first.Address);
        await page.SeesHeadingAsync("Everything is in order.");
        foreach ((string state, BadStates.Row row) in BadStates.All)
        {
            await using ApiFixture api = await ApiFixture.StartAsync(BadStates.Make(state), anonymous: ApiRole.Viewer);
            await page.Tab.GotoAsync(api.Address.ToString());
            string headline = await page.Tab.Locator("#health").InnerTextAsync();
            string shown = await page.Tab.Locator("body").InnerTextAsync();

            Assert.True(await page.Tab.Locator(".health.good").CountAsync() == 0, $"{state} is shown as good");
            Assert.True(headline.Length <= 60, $"{state}: {headline}");
            int times = shown.ToUpperInvariant().Split(row.Text.ToUpperInvariant()).Length - 1;
            Assert.True(times == 1, $"{state}: '{row.Text}' is there {times} times:\n{shown}");
            if (row.Cause == AttentionCauses.FencingFailed)
            {
                Assert.DoesNotMatch(@"(?i)Fencing ready\s+\d+ of \d+", shown);
                Assert.Matches(@"(?i)Fencing\s+Failing", shown);
            }

            if (row.Quorum != 0)
            {
                Assert.Contains("Last known state", shown, StringComparison.Ordinal);
                Assert.Equal(0, await page.Tab.Locator("main .status.good").CountAsync());
            }

            await page.Tab.GotoAsync("about:blank");
        }
    }
}
