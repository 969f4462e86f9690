using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>What a node can do without fails as an item of the status, and the daemon runs on.</summary>
public sealed class OptionalPartTests
{
    private const string RefusedArchive =
        """archive: { connection: "Host=127.0.0.1;Username=x;Target Session Attributes=read-write" }""";

    [Theory]
    [InlineData(RefusedArchive, "archive-failed")]
    [InlineData("""archive: { connection: "Host=127.0.0.1;Port=1;Username=x" }""", "archive-failed")]
    [InlineData("""telemetry: { endpoint: "http://127.0.0.1:1", authorization: "file:none" }""", "telemetry-failed")]
    [InlineData("hooks: { directory: ./none }", "hook-failed")]
    public async Task A_part_that_fails_is_shown_by_the_other_nodes_too(string section, string cause)
    {
        await using var nodes = new ProcessNodes(2)
        {
            Hosted = [0, 1],
            Extra = $"timing: {{ profile: wan }}\n{section}",
        };
        await nodes.StartAsync(0, 1);

        JsonElement status = await nodes.UntilAsync(0, cause, cluster => SubjectsOf(cluster, cause).Length > 0);
        string subject = SubjectsOf(status, cause)[0];

        await nodes.UntilAsync(subject == "n1" ? 1 : 0, cause, cluster => SubjectsOf(cluster, cause).Contains(subject));
    }

    [Fact]
    [Tier(Tier.Default)]
    public async Task A_hook_counts_as_failed_until_a_run_succeeds()
    {
        using var hooks = new TemporaryFolder();
        Directory.CreateDirectory(hooks["node-changed"]);
        hooks.Script("node-changed/mail", $"#!/bin/sh\ntest -e {hooks[".works"]}\n");
        await using var nodes = new ProcessNodes(1) { Hosted = [0], Extra = $"hooks: {{ directory: {hooks.Path} }}" };
        await nodes.StartAsync(0);
        await nodes.AllUpAsync(0);
        await Eventually.Holds(() => File.Exists(Path.Combine(nodes.DataOf(0), "data/hooks/node-changed:mail")), "the hook");

        (await nodes.PostAsync(0, "/v1/nodes/n1/drain", """{"who":"ada","on":true}""")).Dispose();
        await nodes.UntilAsync(0, "the failure", cluster => SubjectsOf(cluster, "hook-failed") is ["n1"]);
        await File.WriteAllTextAsync(hooks[".works"], "");
        (await nodes.PostAsync(0, "/v1/nodes/n1/drain", """{"who":"ada","on":false}""")).Dispose();

        await nodes.UntilAsync(0, "its end", cluster => SubjectsOf(cluster, "hook-failed") is []);
    }

    [Fact]
    public async Task The_api_takes_its_port_when_that_becomes_free()
    {
        await using var nodes = new ProcessNodes(1);
        using var taken = new TcpListener(IPAddress.Loopback, FreePorts.Take());
        taken.Start();
        (string file, string address) = (nodes.Configure(0), $"{taken.LocalEndpoint}");
        await File.WriteAllTextAsync(
            file, (await File.ReadAllTextAsync(file)).Replace("127.0.0.1:0", address, StringComparison.Ordinal));
        await using var daemon = new HostedDaemon(file);
        await daemon.ReadyAsync();
        await nodes.UntilAsync(0, "the item", cluster => SubjectsOf(cluster, "api-not-listening") is ["n1"]);

        taken.Stop();

        await nodes.UntilAsync(0, "its end", cluster => SubjectsOf(cluster, "api-not-listening") is []);
        using var http = new HttpClient();
        Assert.Contains("n1", await http.GetStringAsync(new Uri($"http://{address}/v1/cluster")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_check_sets_the_archive_up_as_a_start_does()
    {
        await using var nodes = new ProcessNodes(1) { Extra = RefusedArchive };
        using ClusterdProcess check = ClusterdProcess.Start("--config", nodes.Configure(0), "--check");

        (int code, string errors) = await check.EndAsync();

        Assert.Equal(2, code);
        Assert.Contains("refuses archive.connection", errors, StringComparison.Ordinal);
    }

    internal static string[] SubjectsOf(JsonElement cluster, string cause) =>
    [
        .. cluster.GetProperty("attention").EnumerateArray()
            .Where(item => item.GetProperty("cause").GetString() == cause)
            .Select(item => item.GetProperty("subject").GetString()!),
    ];
}
