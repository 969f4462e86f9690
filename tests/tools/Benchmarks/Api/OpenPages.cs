using System.Diagnostics;
using Cluster.Benchmarks.Scale;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Api;

/// <summary>The page of each node, each in a browser of its own: one without a window takes only one address, and a page in a hidden tab asks nothing.</summary>
internal sealed class OpenPages(IReadOnlyList<NodeDefinition> nodes, string folder) : IIdleCompany
{
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(1);

    private readonly Process[] _browsers = [.. nodes.Select(node => Show(node.ApiUrl, Path.Combine(folder, $"browser-{node.Name}")))];

    /// <inheritdoc/>
    public async Task RequireAsync(BenchApi api, TimeSpan patience)
    {
        long began = Stopwatch.GetTimestamp();
        foreach ((NodeDefinition node, Process browser) in nodes.Zip(_browsers))
        {
            // Only a page that runs and is looked at follows the events.
            while (!(await api.MetricsAsync(node)).Contains("\ncluster_api_streams_open 1\n", StringComparison.Ordinal))
            {
                if (browser.HasExited || Stopwatch.GetElapsedTime(began) >= patience)
                {
                    throw new InvalidOperationException(
                        $"the page of {node.Name} should be open, but its event stream has no subscriber; try by hand: chromium {string.Join(' ', browser.StartInfo.ArgumentList)}");
                }

                await Task.Delay(s_pause);
            }
        }
    }

    public void Dispose()
    {
        foreach (Process browser in _browsers)
        {
            browser.Kill(entireProcessTree: true);
            browser.WaitForExit();
            browser.Dispose();
        }
    }

    private static Process Show(Uri page, string profile)
    {
        string[] arguments =
        [
            "--headless=new", "--disable-gpu", "--no-first-run", "--remote-debugging-port=0", $"--user-data-dir={profile}",
            "--disable-background-networking", "--disable-component-update", "--disable-sync", "--disable-quic", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
            .. Environment.IsPrivilegedProcess ? ["--no-sandbox"] : Array.Empty<string>(),
            page.AbsoluteUri,
        ];
        Process browser = Process.Start(new ProcessStartInfo("chromium", arguments) { RedirectStandardError = true, RedirectStandardOutput = true })!;
        browser.BeginOutputReadLine();
        browser.BeginErrorReadLine();
        return browser;
    }
}
