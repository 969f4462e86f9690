using System.Text.Json;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Tests;

/// <summary>Asks one daemon for its health in every way that the command line has.</summary>
internal static class Surfaces
{
    public static async Task<string> RunAsync(string endpoint, int exitCode, params string[] args)
    {
        var terminal = new Terminal(endpoint) { Width = 1000 };
        int code = await terminal.RunAsync(args);
        Assert.True(code == exitCode, $"{string.Join(' ', args)} exited with {code}:\n{terminal.Out}{terminal.Error}");
        return terminal.Out;
    }

    /// <summary>The REST document, which <c>status --json</c> prints as it came.</summary>
    public static async Task<ClusterDocument?> ReadAsync(string endpoint)
    {
        var terminal = new Terminal(endpoint);
        return await terminal.RunAsync("status", "--json") is 0 or 4
            ? JsonSerializer.Deserialize(terminal.Out, ApiJson.Default.ClusterDocument)
            : null;
    }

    public static async Task AssertAllNameAsync(string endpoint, string cause, string text, int quorumCode, int readinessCode)
    {
        ClusterDocument? cluster = await ReadAsync(endpoint);
        Assert.NotNull(cluster);
        Assert.False(cluster.Healthy);
        Assert.Contains(cluster.Attention, item => item.Cause == cause && item.Problem.Contains(text, StringComparison.Ordinal));
        Assert.All(cluster.Attention, item => Assert.InRange(item.Headline!.Length, 10, 60));

        foreach ((string command, int code) in new[] { ("status", 4), ("quorum", quorumCode), ("readiness", readinessCode) })
        {
            string shown = await RunAsync(endpoint, code, command);
            Assert.Contains("needs attention", shown, StringComparison.Ordinal);
            Assert.Contains(text, shown, StringComparison.Ordinal);
        }

        Assert.Contains(text, await RunAsync(endpoint, 4, "doctor"), StringComparison.Ordinal);
        using JsonDocument doctor = JsonDocument.Parse(await RunAsync(endpoint, 4, "doctor", "--json"));
        Assert.False(doctor.RootElement.GetProperty("healthy").GetBoolean());
        Assert.Contains(
            doctor.RootElement.GetProperty("findings").EnumerateArray(),
            finding => finding.TryGetProperty("cause", out JsonElement code) && code.GetString() == cause);
    }
}
