using System.Diagnostics;
using System.Text.Json;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>Real daemons, of which the majority is dead: the one that is left still tells what it knows, and says that it may be old.</summary>
[Tier(Tier.Full)]
public sealed class NoMajorityTests
{
    [Fact]
    public async Task The_last_of_three_answers_reads_as_stale_and_refuses_writes_soon()
    {
        await using var nodes = new ProcessNodes(3);
        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(0);
        using (HttpResponseMessage newest = await nodes.SendAsync(0, HttpMethod.Get, "/v1/nodes?consistency=linearizable"))
        {
            Assert.True(newest.IsSuccessStatusCode);
            Assert.True(long.Parse(newest.Headers.GetValues("Cluster-Leader-Contact-Ms").Single(), System.Globalization.CultureInfo.InvariantCulture) < 10_000);
            Assert.False(newest.Headers.Contains("Cluster-Stale"));
        }

        nodes[1].Crash();
        nodes[2].Crash();
        // A leader misses its majority before its own lease is over, and until then its answers do not count as stale.
        await nodes.UntilAsync(0, "the loss of the majority is noticed", cluster => cluster.GetProperty("quorum") is var quorum
            && !quorum.GetProperty("quorate").GetBoolean() && !quorum.GetProperty("lease").GetProperty("held").GetBoolean());
        foreach (OperationRow row in OperationRows.All)
        {
            long started = Stopwatch.GetTimestamp();
            using HttpResponseMessage response = await nodes.SendAsync(0, row.Method, row.Path, row.Body);
            string text = await response.Content.ReadAsStringAsync();
            Assert.True(Stopwatch.GetElapsedTime(started) < TimeSpan.FromSeconds(30), $"{row} took {Stopwatch.GetElapsedTime(started)}");
            if (row.Operation.StartsWith("GET /v1", StringComparison.Ordinal))
            {
                Assert.True((int)response.StatusCode < 500, $"{row} answered {text}");
                Assert.Equal("true", response.Headers.GetValues("Cluster-Stale").Single());
            }
            else if (row.Method != HttpMethod.Get && (int)response.StatusCode >= 500)
            {
                using JsonDocument problem = JsonDocument.Parse(text);
                Assert.Equal("urn:cluster:problem:no-quorum", problem.RootElement.GetProperty("type").GetString());
            }
        }

        foreach ((string method, string path, string body) in new[]
        {
            ("POST", "/v1/nodes", """{"who":"ada","name":"n4","addresses":["10.0.0.4:7101"]}"""),
            ("POST", "/v1/nodes/n2/fence", """{"reason":"test"}"""),
            ("PATCH", "/v1/settings?dryRun=true", """{"who":"ada","set":{"timing":{"profile":"wan"}}}"""),
        })
        {
            using HttpResponseMessage response = await nodes.SendAsync(0, new HttpMethod(method), path, body);
            await ApiFixture.AssertProblemAsync(response, 503, "no-quorum");
        }

        using HttpResponseMessage refused = await nodes.SendAsync(0, HttpMethod.Get, "/v1/nodes?consistency=linearizable");
        await ApiFixture.AssertProblemAsync(refused, 503, "no-quorum");
    }
}
