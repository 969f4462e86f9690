using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests;

/// <summary>The whole daemon, as one node of a cluster of one and of three, over the real runtime and disk.</summary>
[Tier(Tier.Default)]
public sealed class DaemonTests
{
    [Fact]
    public async Task A_node_joins_serves_over_both_ways_and_leaves_in_order()
    {
        await using var nodes = new ProcessNodes(1);
        await using var daemon = new HostedDaemon(nodes.Configure(0));
        using var byTcp = new HttpClient { BaseAddress = await daemon.ReadyAsync() };
        await ServedAsync(nodes, 0, "/healthz/ready");

        // A machine that stalls may lose the lead for a moment; a single node finds it again.
        await Eventually.Holds(
            async () =>
            {
                JsonElement cluster = await GetAsync(nodes, 0, "/v1/cluster");
                JsonElement quorum = cluster.GetProperty("quorum");
                return cluster.GetProperty("healthy").GetBoolean()
                    && quorum.GetProperty("lease").GetProperty("held").GetBoolean()
                    && quorum.GetProperty("role").GetString() == "leader";
            },
            "the only node leads, is healthy and holds its lease");
        JsonElement page = JsonElement.Parse(await byTcp.GetStringAsync("/v1/events"));
        Assert.Equal("cluster.node-up", page.GetProperty("events")[0].GetProperty("type").GetString());
        daemon.Terminate();
        await daemon.LeftAsync();
        Assert.False(File.Exists(nodes.SocketOf(0)), "the socket is removed");
    }

    [Fact]
    public async Task Fencing_the_last_quorate_majority_is_refused_on_every_node()
    {
        await using var nodes = new ProcessNodes(1) { Hosted = [0] };
        await nodes.StartAsync(0);
        await ServedAsync(nodes, 0, "/healthz/ready");
        await ApiFixture.AssertProblemAsync(
            await nodes.PostAsync(0, "/v1/nodes/n1/fence", """{"reason":"test"}"""), 409, "would-lose-quorum");
    }

    [Fact]
    public async Task A_write_on_any_node_reaches_the_leader_and_every_node_tells_the_same()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1, 2], Extra = ProcessNodes.WanWithoutTolerance };
        await nodes.StartAsync(0, 1, 2);
        for (int at = 0; at < 3; at++)
        {
            await ServedAsync(nodes, at, "/healthz/ready");
        }

        JsonElement quorum = await GetAsync(nodes, 0, "/v1/quorum");
        string leader = quorum.GetProperty("leader").GetString()!;
        string[] followers = [.. new[] { "n1", "n2", "n3" }.Where(name => name != leader)];
        int through = followers[0][1] - '1';
        using HttpResponseMessage response = await nodes.PostAsync(through, $"/v1/nodes/{followers[1]}/fence", """{"reason":"test"}""");
        Assert.Equal(HttpStatusCode.Accepted, response.StatusCode);
        string url = response.Headers.Location!.ToString();
        foreach (int at in new[] { through, leader[1] - '1' })
        {
            await ServedAsync(nodes, at, url);
        }

        // Its daemon lives and joins anew; what counts is that this life was ended, and that every node tells it alike.
        string[] told = [await DownAsync(nodes, through, followers[1]), await DownAsync(nodes, leader[1] - '1', followers[1])];
        Assert.Equal(told[0], told[1]);
    }

    [Tier(Tier.Full)]
    [Fact]
    public async Task A_humans_word_for_a_crashed_node_that_no_device_can_stop_is_recorded()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1], Extra = ProcessNodes.WanWithoutTolerance };
        await nodes.StartAsync(0, 1);
        using (ClusterdProcess third = ClusterdProcess.Start("--config", nodes.Configure(2), "--log-level", "error"))
        {
            await third.ReadyAsync();
            await Eventually.Holds(
                async () => (await GetAsync(nodes, 0, "/v1/nodes/n3")).GetProperty("state").GetString() == "up",
                "n3 is up");
            third.Crash();
        }

        await Eventually.Holds(
            async () => (await GetAsync(nodes, 0, "/v1/nodes/n3")).GetProperty("state").GetString() == "down",
            "n3 is down");
        await Eventually.Holds(
            async () => (await GetAsync(nodes, 0, "/v1/cluster"))
                .GetProperty("attention").GetRawText().Contains("clusterctl confirm n3", StringComparison.Ordinal),
            "the advice is to confirm");
        using HttpResponseMessage response = await nodes.PostAsync(1, "/v1/nodes/n3/confirm-fenced", """{"who":"Ada","node":"n3"}""");
        Assert.Equal(HttpStatusCode.OK, response.StatusCode);
        JsonElement node = await ApiFixture.JsonAsync(response);
        Assert.Equal("fenced", node.GetProperty("state").GetString());
        Assert.Equal("confirmed-by-human", node.GetProperty("evidence").GetString());
        Assert.Equal("Ada", node.GetProperty("confirmedBy").GetString());
    }

    [Fact]
    public async Task Without_a_majority_a_write_is_refused()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0] };
        await nodes.StartAsync(0);
        await ApiFixture.AssertProblemAsync(await nodes.SendAsync(0, HttpMethod.Get, "/healthz/ready"), 503, "not-ready");
        using HttpResponseMessage response = await nodes.PostAsync(0, "/v1/nodes/n2/fence", """{"reason":"test"}""");
        await ApiFixture.AssertProblemAsync(response, 503, "no-quorum");
    }

    [Fact]
    public async Task The_program_says_ready_and_ends_in_order_when_it_is_asked_to()
    {
        await using var nodes = new ProcessNodes(1);
        using ClusterdProcess process = ClusterdProcess.Start("--config", nodes.Configure(0));
        await process.ReadyAsync();
        Assert.Equal(
            UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite,
            File.GetUnixFileMode(nodes.SocketOf(0)));
        process.Terminate();
        (int code, string log) = await process.EndAsync();
        Assert.True(code == 0, log);
        Assert.False(File.Exists(nodes.SocketOf(0)), "the socket is removed");
    }

    [Theory]
    [InlineData("--config", "/nowhere/n1.yaml")]
    [InlineData("--conf", "/nowhere/n1.yaml")]
    public async Task Wrong_usage_and_configuration_end_the_program_with_2_and_no_stack_trace(params string[] args)
    {
        using ClusterdProcess process = ClusterdProcess.Start(args);
        (int code, string error) = await process.EndAsync();
        Assert.Equal(2, code);
        Assert.NotEmpty(error);
        Assert.DoesNotContain("   at ", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_that_only_archive_and_collector_need_keeps_no_node_down()
    {
        await using var nodes = new ProcessNodes(1);
        string file = nodes.Configure(0);
        await File.AppendAllTextAsync(
            file,
            """

            archive: { connection: "Host=127.0.0.1;Port=1;Username=x", password: "file:no-password" }
            telemetry: { endpoint: "http://127.0.0.1:1", authorization: "file:no-token" }
            """);
        using (ClusterdProcess check = ClusterdProcess.Start("--config", file, "--check"))
        {
            (int refused, string errors) = await check.EndAsync();
            Assert.Equal(2, refused);
            Assert.Contains("archive.password: The secret file:no-password cannot be read", errors, StringComparison.Ordinal);
            Assert.Contains("telemetry.authorization: The secret file:no-token cannot be read", errors, StringComparison.Ordinal);
        }

        using ClusterdProcess process = ClusterdProcess.Start("--config", file, "--log-level", "warning");
        await process.ReadyAsync();
        process.Terminate();
        (int code, string log) = await process.EndAsync();
        Assert.True(code == 0, log);
        Assert.Contains("archive.password: The secret file:no-password cannot be read", log, StringComparison.Ordinal);
        Assert.Contains("telemetry.authorization: The secret file:no-token cannot be read", log, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_that_fails_after_it_has_joined_leaves_and_is_not_fenced()
    {
        await using var nodes = new ProcessNodes(3) { Hosted = [0, 1], Extra = ProcessNodes.WanWithoutTolerance };
        await nodes.StartAsync(0, 1);
        await using Daemon third = Daemon.Create(ConfigurationFile.Load(nodes.Configure(2)));

        // As when it is to say that it serves, and nobody reads its output any more.
        await Assert.ThrowsAsync<IOException>(() => third.RunAsync(
            _ =>
            {
                WaitUntil(async () => await StateAsync() == "up", "n3 is up");
                throw new IOException("broken pipe");
            },
            new TaskCompletionSource().Task,
            default));

        await Eventually.Holds(async () => await StateAsync() != "up", "n3 is up no more");
        Assert.Equal("left", await StateAsync());
        Assert.Equal(0, (await GetAsync(nodes, 0, "/v1/fencing/operations")).GetProperty("operations").GetArrayLength());

        async Task<string?> StateAsync() => (await GetAsync(nodes, 0, "/v1/nodes/n3")).GetProperty("state").GetString();
    }

    [Fact]
    public async Task A_fence_device_that_is_configured_wrongly_is_named_with_its_line()
    {
        await using var nodes = new ProcessNodes(1);
        string file = nodes.Configure(0);
        int lines = (await File.ReadAllTextAsync(file)).Split('\n').Length;
        await File.AppendAllTextAsync(file, "\nfencing:\n  devices:\n    - { name: bmc, agent: nonesuch, targets: [n1] }\n");
        string message = Assert.Throws<ConfigurationException>(() => Daemon.Create(ConfigurationFile.Load(file))).Message;
        Assert.StartsWith($"{file}:{lines + 3}: fencing.devices: Fence device 'bmc'", message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_socket_on_which_somebody_listens_is_left_alone()
    {
        string folder = Directory.CreateTempSubdirectory("sock-").FullName;
        string path = Path.Combine(folder, "a.sock");
        using (var listener = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            listener.Bind(new UnixDomainSocketEndPoint(path));
            listener.Listen();
            string message = Assert.Throws<IOException>(() => ListenSockets.SocketFileAt(path).Prepare()).Message;
            Assert.Contains("another process listens", message, StringComparison.Ordinal);
            Assert.True(File.Exists(path));
        }

        await File.WriteAllTextAsync(Path.Combine(folder, "text"), "not a socket");
        Assert.Throws<IOException>(() => ListenSockets.SocketFileAt(Path.Combine(folder, "text")).Prepare());
        Directory.Delete(folder, recursive: true);
    }

    private static void WaitUntil(Func<Task<bool>> holds, string what) => Task.Run(() => Eventually.Holds(holds, what)).GetAwaiter().GetResult();

    private static async Task<string> DownAsync(ProcessNodes nodes, int at, string name)
    {
        string? id = null;
        await Eventually.Holds(
            async () =>
            {
                JsonElement page = await GetAsync(nodes, at, "/v1/events");
                id = page.GetProperty("events").EnumerateArray()
                    .Where(each => each.GetProperty("type").GetString() == "cluster.node-down")
                    .Where(each => each.GetProperty("subject").GetString() == $"nodes/{name}")
                    .Select(each => each.GetProperty("id").GetString())
                    .FirstOrDefault();
                return id is not null;
            },
            $"node {at + 1} tells that {name} is down");
        return id!;
    }

    private static async Task<JsonElement> GetAsync(ProcessNodes nodes, int at, string path) =>
        JsonElement.Parse(await nodes.GetAsync(at, path));

    private static Task ServedAsync(ProcessNodes nodes, int at, string path) => Eventually.Holds(
        async () =>
        {
            using HttpResponseMessage response = await nodes.SendAsync(at, HttpMethod.Get, path);
            return response.StatusCode == HttpStatusCode.OK;
        },
        $"n{at + 1} to answer {path} with 200");
}
