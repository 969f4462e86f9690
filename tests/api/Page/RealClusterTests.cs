using Cluster.Api.Page.Tests.Support;
using Cluster.Tests.DevCluster;

namespace Cluster.Api.Page.Tests;

/// <summary>The page of real daemons, whose BMCs really kill and start their nodes.</summary>
public sealed class RealClusterTests(Browser browser)
{
    /// <summary>A long lease outlasts a stall too, and unlike a tolerance it leaves no near miss on the page.</summary>
    private const string Timing = "{ profile: wan, startupGrace: 10s }";

    [Fact]
    public async Task A_node_that_hangs_is_seen_to_be_fenced_and_to_come_back()
    {
        string folder = Directory.CreateTempSubdirectory("cluster-page-").FullName;
        try
        {
            LocalClusterOptions options =
                new() { Folder = folder, WithLockd = false, Timing = Timing, Tolerance = TimeSpan.Zero };
            await using LocalCluster cluster = await LocalCluster.StartAsync(options, TestContext.Current.CancellationToken);
            await using OpenPage page = await OpenAsync(cluster.Nodes[0]);
            await page.SeesHeadingAsync("Everything is in order.");
            cluster.Nodes[2].Power.Hang();
            await page.SeesAsync("Proven stopped: observed off");
            await page.SeesAsync("n3 is back");
            await page.SeesHeadingAsync("Everything is in order.");

            await page.Tab.GetByRole(AriaRole.Link, new PageGetByRoleOptions { Name = "Fencing", Exact = true }).ClickAsync();
            await page.SeesAsync("Fenced and switched on again");

            // The daemon that serves the page hangs itself: the page says so, and names others.
            // It hangs with n3, so that n2 can't fence it: once it has booted again, the page takes its links away.
            cluster.Nodes[0].Power.Hang();
            cluster.Nodes[2].Power.Hang();
            await page.SeesAsync("n1 does not answer.");
            await page.Tab.Locator("#link").GetByRole(AriaRole.Link, new LocatorGetByRoleOptions { Name = "n2" }).ClickAsync();
            await page.SeesAsync("Live from n2");
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }

    /// <summary>As soon as the daemon listens.</summary>
    private async Task<OpenPage> OpenAsync(NodeDefinition node)
    {
        using HttpClient client = new();
        await Eventually.Holds(
            async () =>
            {
                try
                {
                    using HttpResponseMessage answer = await client.GetAsync(new Uri(node.ApiUrl, "/healthz/ready"));
                    return answer.IsSuccessStatusCode;
                }
                catch (HttpRequestException)
                {
                    return false;
                }
            },
            $"{node.Name} is a member");
        return await OpenPage.OpenAsync(browser, node.ApiUrl);
    }
}
