using System.Text.Json;
using Cluster.Api.Server.Tests.Support;
using FeatureLevels = Cluster.Membership.FeatureLevels;

namespace Cluster.Api.Cli.Tests;

/// <summary>An operator's commands on real daemons, of which one is paused.</summary>
[Tier(Tier.Full)]
public sealed class RealSuspicionTests : IAsyncLifetime
{
    private readonly ProcessNodes _nodes = new(3) { Extra = "timing: { tolerance: 5m }" };

    public async ValueTask InitializeAsync()
    {
        await _nodes.StartAsync(0, 1, 2);
        await _nodes.AllUpAsync(0);
        await _nodes.UntilAsync(0, "the level", now => now.GetProperty("featureLevel").GetUInt32() >= FeatureLevels.Tolerance);
        await _nodes.UntilAsync(
            2, "a lease", now => now.GetProperty("quorum").GetProperty("lease").GetProperty("held").GetBoolean());
    }

    public ValueTask DisposeAsync() => _nodes.DisposeAsync();

    [Fact]
    public async Task A_pause_leaves_a_near_miss_that_outlasts_the_incarnation()
    {
        await PauseAsync();
        Assert.Matches("(?s)n3 +suspect .*for 300 s", await RunAsync(4, "status"));

        _nodes[2].Resume();
        await UntilAsync("n3 is back", node => !node.TryGetProperty("suspect", out _));
        Assert.Matches("(?s)node-suspected +node=n3.*node-returned +node=n3.*cause=pause", await RunAsync(0, "events"));

        await PauseAsync();
        await RunAsync(0, "fence", "n3", "--reason", "hung", "--yes");
        await UntilAsync("n3 is down", node => node.GetProperty("state").GetString() == "down");
        Assert.Matches(@"near miss .* \(300 s allowed\), likely cause: pause", await RunAsync(0, "nodes", "show", "n3"));
    }

    [Fact]
    public async Task A_node_in_maintenance_is_waited_for_until_it_is_confirmed()
    {
        await RunAsync(0, "maintenance", "n3", "--who", "ann");
        await PauseAsync();
        await RunAsync(0, "confirm", "n3", "--who", "ann", "--dry-run");
        Assert.Contains("n3 is suspect and in maintenance", await RunAsync(4, "status"), StringComparison.Ordinal);

        using JsonDocument answer = JsonDocument.Parse(await RunAsync(0, "confirm", "n3", "--who", "ann", "--yes", "--json"));

        Assert.Equal("confirmed-by-human", answer.RootElement.GetProperty("evidence").GetString());
    }

    private Task<JsonElement> PauseAsync()
    {
        _nodes[2].Pause();
        return UntilAsync("n3 is suspect", node => node.TryGetProperty("suspect", out _));
    }

    private Task<JsonElement> UntilAsync(string what, Func<JsonElement, bool> fits) => _nodes.UntilAsync(
        0, what, now => now.GetProperty("nodes")[2] is var n3 && !n3.GetProperty("stale").GetBoolean() && fits(n3));

    private Task<string> RunAsync(int code, params string[] args) => Surfaces.RunAsync($"unix:{_nodes.SocketOf(0)}", code, args);
}
