using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>The examples of docs/developing/api.md, run by real curl.</summary>
[Tier(Tier.Default)]
public sealed partial class ApiPageTests
{
    /// <summary>What must stand in the output of each example.</summary>
    public static TheoryData<string, string[]> Expected => new()
    {
        { "problem", ["\"type\":\"urn:cluster:problem:unknown-node\"", "The nodes are n1, n2, n3."] },
        { "newest", ["HTTP/1.1 200 OK", "Cluster-Applied-Index: 50", "Cluster-Leader-Contact-Ms: 35", "\"name\":\"n2\""] },
        { "try", ["HTTP/1.1 202 Accepted", "Dry-Run: true", "\"reason\":\"", "\"phase\":\"seeking-evidence\""] },
        { "change", ["\"labels\":{\"rack\":\"b7\"}"] },
        { "pages", ["\"name\":\"n1\"\n\"name\":\"n2\"\n\"name\":\"n3\"\n"] },
    };

    [Fact]
    public void Every_example_of_the_page_is_run_here() =>
        Assert.Equal(Examples().Keys.Order(StringComparer.Ordinal), Expected.Select(row => row.Data.Item1).Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Expected))]
    public async Task It_prints_what_the_page_says(string example, string[] parts)
    {
        Assert.SkipUnless(File.Exists("/usr/bin/curl"), "there is no curl on this machine");
        var cluster = new FakeCluster();
        await using ApiFixture api = await ApiFixture.StartAsync(cluster);
        string script = Examples()[example].Replace("/run/cluster/api.sock", api.SocketPath, StringComparison.Ordinal);
        using Process shell = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script]) { RedirectStandardOutput = true })!;
        string output = await Eventually.Ends(shell.StandardOutput.ReadToEndAsync(), $"example {example}");
        Assert.All(parts, part => Assert.Contains(part, output, StringComparison.Ordinal));
        Assert.Equal(example == "change" ? 1 : 0, cluster.Submitted);
    }

    private static Dictionary<string, string> Examples([CallerFilePath] string file = "") => Example()
        .Matches(File.ReadAllText(Path.Combine(Path.GetDirectoryName(file)!, "../../../../docs/developing/api.md")))
        .ToDictionary(match => match.Groups["name"].Value, match => match.Groups["script"].Value);

    [GeneratedRegex("<!-- example: (?<name>[a-z-]+) -->\\n```sh\\n(?<script>.*?)```", RegexOptions.Singleline)]
    private static partial Regex Example();
}
