using System.Text;
using System.Text.RegularExpressions;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations.Fuzzing;

/// <summary>On a real node: what a dry run answers is, but for the time, what the real request then does answer, and only that one changes anything.</summary>
[Tier(Tier.Default)]
public sealed partial class LiveDryRunTests
{
    private static readonly (string Method, string Path, string? Body)[] s_writes =
    [
        ("POST", "/v1/nodes", """{"who":"ada","name":"n4","addresses":["10.0.0.4:7101"],"labels":{"rack":"b7"}}"""),
        ("PATCH", "/v1/nodes/n4", """{"who":"ada","votes":3}"""),
        ("POST", "/v1/nodes/n2/maintenance", """{"who":"ada"}"""),
        ("POST", "/v1/nodes/n3/confirm-fenced", """{"who":"ada","note":"unplugged","node":"n3"}"""),
        ("PUT", "/v1/fencing/devices/bmc-n4", """{"who":"ada","device":{"agent":"ipmi","targets":{"names":["n4"]},"parameters":{"address":"10.0.1.4"}}}"""),
        ("PUT", "/v1/fencing/topology", """{"who":"ada","levels":[{"targets":{"names":["n4"]},"level":2,"devices":["bmc-n4"]}]}"""),
        ("DELETE", "/v1/fencing/devices/spare?who=ada", null),
        ("PATCH", "/v1/settings", """{"who":"ada","set":{"fencing":{"attemptDeadlineMs":45000}}}"""),
        ("POST", "/v1/join", $$"""{"token":"{{ExampleCluster.JoinToken}}","name":"n5","addresses":["10.0.0.5:7101"]}"""),
        ("DELETE", "/v1/tokens/t1a2b3c4?who=ada", null),
        ("DELETE", "/v1/nodes/n2?who=ada&confirm=n2", null),

        // Refused, in the same words.
        ("DELETE", "/v1/nodes/n1?who=ada&confirm=n1", null),
        ("POST", "/v1/nodes/n1/fence", """{"reason":"test"}"""),
        ("DELETE", "/v1/fencing/devices/bmc-n4?who=ada", null),
    ];

    [Fact]
    public async Task The_answer_is_the_real_ones()
    {
        await using LiveNode node = await LiveNode.StartAsync();
        Http.ApiLimits limits = new() { LeaderWait = Eventually.Deadline, CommitWait = Eventually.Deadline };
        await using ApiFixture api = await ApiFixture.ServeAsync(node.Cluster, limits, fencing: node.Bench.Engine);
        int refused = 0;
        foreach ((string method, string path, string? body) in s_writes)
        {
            (string before, int dryStatus, string dry) = await TryAsync(node, api, method, path, body);
            (int status, string real) = await AskAsync(api, method, path, body);
            Assert.Equal((status, real), (dryStatus, dry.Replace("\"dryRun\":true", "\"dryRun\":false", StringComparison.Ordinal)));
            Assert.True(status >= 400 || before != (await node.StateAsync()).State, $"{method} {path} answered {status} and changed nothing: {real}");
            refused += status >= 400 ? 1 : 0;
        }

        Assert.Equal(3, refused);
    }

    /// <summary>Should the node decide something by itself just then, it is tried again: the answer would tell of that too.</summary>
    private static async Task<(string Before, int Status, string Text)> TryAsync(LiveNode node, ApiFixture api, string method, string path, string? body)
    {
        for (int round = 0; round < 5; round++)
        {
            (string before, ulong applied) = await node.SettledAsync();
            (int status, string text) = await AskAsync(api, method, $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}dryRun=true", body);
            (string after, ulong appliedAfter) = await node.StateAsync();
            if (appliedAfter == applied)
            {
                Assert.Equal(before, after);
                return (before, status, text);
            }
        }

        throw new Xunit.Sdk.XunitException($"with each dry run of {method} {path} something came into the log");
    }

    private static async Task<(int Status, string Text)> AskAsync(ApiFixture api, string method, string path, string? body)
    {
        using HttpRequestMessage request = new(new HttpMethod(method), path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await api.Client.SendAsync(request);
        return ((int)response.StatusCode, Time().Replace(await response.Content.ReadAsStringAsync(), "TIME"));
    }

    [GeneratedRegex(@"\d{4}-\d\d-\d\dT[0-9:.]+Z")]
    private static partial Regex Time();
}
