using Cluster.Api.Contract;
using Cluster.Api.Page.Tests.Support;
using Deque.AxeCore.Commons;
using Deque.AxeCore.Playwright;

namespace Cluster.Api.Page.Tests;

/// <summary>Every view in light and dark: readable for everybody, and kept as a picture.</summary>
[Tier(Tier.Full)]
public sealed class LookTests(Browser browser)
{
    private static readonly Dictionary<string, Func<FakeCluster>> s_scenes = new()
    {
        ["healthy"] = Scenes.Healthy,
        ["fencing"] = Scenes.BeingFenced,
        ["failed"] = Scenes.FencingFailed,
        ["no-quorum"] = Scenes.WithoutQuorum,
        ["deadlock"] = Scenes.Deadlocked,
        ["large"] = () => LargeClusters.Of(1000, dead: 333),
        ["service"] = Scenes.WithService,
    };

    /// <summary>A name for the picture, the scene, the view, and a heading or text that shows that it is complete.</summary>
    public static TheoryData<string, string, string, string> Views => new()
    {
        { "overview", "healthy", "", "Last failover" },
        { "overview-fencing", "fencing", "", "Last failover" },
        { "overview-failed", "failed", "", "Last failover" },
        { "overview-no-quorum", "no-quorum", "", "Last failover" },
        { "overview-service", "service", "", "1 restart" },
        { "nodes", "failed", "nodes", "majority" },
        { "node", "failed", "nodes/n3", "bmc-n3" },
        { "fencing", "failed", "fencing", "refused the password" },
        { "locks", "deadlock", "locks", "held" },
        { "space", "deadlock", "locks/accounts", "Deadlock" },
        { "large-overview", "large", "", "Each of 333 nodes" },
        { "large-nodes", "large", "nodes", "Down 333" },
        { "large-fencing", "large", "fencing", "Not ready 333" },
        { "large-locks", "large", "locks", "330 more" },
        { "events", "failed", "events", "is down" },
    };

    [Theory]
    [MemberData(nameof(Views))]
    public async Task A_view_has_no_serious_barrier_in_light_and_dark_and_fits_a_phone(string picture, string scene, string view, string shown)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(s_scenes[scene](), anonymous: ApiRole.Operator);
        foreach (ColorScheme colours in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, view, colours);
            await page.SeesAsync(shown);
            await KeepAsync(page, $"{picture}-{colours}");
            await AssertOpenToAllAsync(page);

            await page.Tab.SetViewportSizeAsync(360, 740);
            await KeepAsync(page, $"{picture}-phone-{colours}");
            if (colours == ColorScheme.Light)
            {
                // The colours are the same as before; places and sizes are not.
                await AssertOpenToAllAsync(page);
            }

            Assert.True(
                await page.Tab.EvaluateAsync<bool>("document.documentElement.scrollWidth <= innerWidth"),
                $"{picture} is {await page.Tab.EvaluateAsync<int>("document.documentElement.scrollWidth")} px wide on a phone of 360");
        }
    }

    [Theory]
    [InlineData("fence", "nodes/n3", "Fence…", "run by n2")]
    [InlineData("confirm", "nodes/n3", "It is off: confirm…", "data is destroyed")]
    [InlineData("sign-in", "", "Sign in", "clusterctl token issue")]
    public async Task A_dialog_has_no_serious_barrier_either(string picture, string view, string button, string shown)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.FencingFailed(), anonymous: ApiRole.Operator);
        foreach (ColorScheme colours in new[] { ColorScheme.Light, ColorScheme.Dark })
        {
            await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address, view, colours);
            await page.Button(button).First.ClickAsync();
            await page.SeesAsync(shown);
            await KeepAsync(page, $"dialog-{picture}-{colours}");
            await AssertOpenToAllAsync(page);
        }
    }

    [Fact]
    public async Task The_reader_chooses_the_colours_and_finds_them_again()
    {
        await using ApiFixture api = await ApiFixture.StartAsync(Scenes.Healthy(), anonymous: ApiRole.Viewer);
        await using OpenPage page = await OpenPage.OpenAsync(browser, api.Address);
        const string Ground = "getComputedStyle(document.body).backgroundColor";
        await page.Button("Use dark colours").ClickAsync();
        string dark = await page.Tab.EvaluateAsync<string>(Ground);
        await page.Tab.ReloadAsync();
        Assert.Equal(dark, await page.Tab.EvaluateAsync<string>(Ground));
        await page.Button("Use light colours").ClickAsync();
        Assert.NotEqual(dark, await page.Tab.EvaluateAsync<string>(Ground));
    }

    private static async Task KeepAsync(OpenPage page, string name) => await page.Tab.ScreenshotAsync(new PageScreenshotOptions
    {
        Path = Path.Combine(Browser.Pictures, $"{name.ToLowerInvariant()}.png"),
        FullPage = !name.StartsWith("dialog", StringComparison.Ordinal),
    });

    private static async Task AssertOpenToAllAsync(OpenPage page)
    {
        AxeResult found = await page.Tab.RunAxe();
        Assert.NotEmpty(found.Passes);
        Assert.Empty(found.Violations.Where(each => each.Impact is "serious" or "critical").Select(each =>
            $"{each.Id}: {each.Help}: {string.Join("; ", each.Nodes.Select(node => $"{node.Html} {string.Join(", ", node.Any.Select(check => check.Message))}"))}"));
    }
}
