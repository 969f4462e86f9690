using System.Diagnostics;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Api;

/// <summary>Asks a daemon at a fixed rate what operators, their pages and Prometheus ask; a request that is late does not hold the next one up.</summary>
internal sealed class RequestLoad : IDisposable
{
    private static readonly string[] s_paths = ["/v1/cluster", "/v1/nodes", "/v1/fencing/readiness", "/v1/groups", "/v1/fencing/operations", "/v1/events?limit=50", "/v1/quorum", "/metrics"];
    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(10) };
    private readonly CancellationTokenSource _end = new();
    private readonly Task<(List<double> Ms, double Seconds)> _running;

    public RequestLoad(NodeDefinition node, int perSecond)
    {
        _http.BaseAddress = node.ApiUrl;
        _running = Task.Run(() => RunAsync(perSecond));
    }

    /// <summary>Ends it.</summary>
    /// <returns>How long each request took from the instant it was due, in milliseconds, and for how many seconds this went on.</returns>
    /// <exception cref="HttpRequestException">One was refused.</exception>
    public async Task<(List<double> Ms, double Seconds)> EndAsync()
    {
        await _end.CancelAsync();
        return await _running;
    }

    public void Dispose()
    {
        _end.Cancel();
        _end.Dispose();
        _http.Dispose();
    }

    private async Task<(List<double> Ms, double Seconds)> RunAsync(int perSecond)
    {
        List<Task<double>> asked = [];
        long began = Stopwatch.GetTimestamp();
        while (!_end.IsCancellationRequested)
        {
            for (int due = (int)(Stopwatch.GetElapsedTime(began).TotalSeconds * perSecond); asked.Count <= due;)
            {
                asked.Add(AskAsync(s_paths[asked.Count % s_paths.Length], began + (long)((double)asked.Count / perSecond * Stopwatch.Frequency)));
            }

            await Task.Delay(1);
        }

        double seconds = Stopwatch.GetElapsedTime(began).TotalSeconds;
        return ([.. await Task.WhenAll(asked)], seconds);
    }

    private async Task<double> AskAsync(string path, long due)
    {
        using HttpResponseMessage answer = await _http.GetAsync(new Uri(path, UriKind.Relative));
        answer.EnsureSuccessStatusCode();
        return Stopwatch.GetElapsedTime(due).TotalMilliseconds;
    }
}
