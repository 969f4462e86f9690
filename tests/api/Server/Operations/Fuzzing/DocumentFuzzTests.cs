using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Joining;
using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests.Operations.Fuzzing;

/// <summary>
/// Requests made out of the OpenAPI document against a real node: each is answered soon, never with a fault, and as the document says; whatever was refused or only tried has
/// changed nothing in the whole replicated state. <c>CLUSTER_FUZZ_SECONDS</c> makes it go on for longer, <c>CLUSTER_FUZZ_SEED</c> repeats one seed.
/// </summary>
[Tier(Tier.Full)]
public sealed class DocumentFuzzTests(ITestOutputHelper output)
{
    private const int Rounds = 300;

    /// <summary>Another seed is begun until then.</summary>
    private static readonly TimeSpan s_usual = TimeSpan.FromSeconds(15);

    [Fact]
    public async Task Nothing_refused_changes_anything_and_nothing_makes_it_fail()
    {
        if (Environment.GetEnvironmentVariable("CLUSTER_FUZZ_SEED") is { Length: > 0 } one)
        {
            await RunAsync(int.Parse(one, CultureInfo.InvariantCulture));
            return;
        }

        string? seconds = Environment.GetEnvironmentVariable("CLUSTER_FUZZ_SECONDS");
        TimeSpan limit = seconds is null ? s_usual : TimeSpan.FromSeconds(int.Parse(seconds, CultureInfo.InvariantCulture));
        long started = Stopwatch.GetTimestamp();
        for (int seed = seconds is null ? 1 : Random.Shared.Next(); Stopwatch.GetElapsedTime(started) < limit; seed++)
        {
            await RunAsync(seed);
        }
    }

    private async Task RunAsync(int seed)
    {
        SortedDictionary<int, int> answers = [];
        await using LiveNode node = await LiveNode.StartAsync();
        (ICluster cluster, SubmissionWatch watch) = SubmissionWatch.Over(node.Cluster);
        using var authority = new TemporaryFolder();
        var material = new JoinMaterial(CertificateFolder.CreateAuthority(authority["ca"], "test", 10, DateTimeOffset.UtcNow), authority["ca/ca.key"]);
        await using ApiFixture api = await ApiFixture.ServeAsync(cluster, new ApiLimits { RefusalPause = TimeSpan.FromMilliseconds(1) }, material, fencing: node.Bench.Engine);
        ApiDocument document = await ApiDocument.ReadAsync(api);
        var fuzzer = new RequestFuzzer(new Random(seed), api.Address, document);
        (string state, ulong applied) = await node.SettledAsync();
        int submissions = watch.Submissions;
        for (int round = 0; round < Rounds; round++)
        {
            (HttpRequestMessage request, string operation, bool isDry) = fuzzer.Next();
            string what = $"CLUSTER_FUZZ_SEED={seed}, round {round}: {request.Method} {request.RequestUri!.PathAndQuery} {(request.Content is null ? "" : Encoding.UTF8.GetString(await request.Content.ReadAsByteArrayAsync()))}";
            what = what.Length > 2000 ? what[..2000] : what;
            int changes = watch.Changes;
            using HttpResponseMessage response = await SendAsync(api, request, what);
            int status = (int)response.StatusCode;
            answers[status] = answers.GetValueOrDefault(status) + 1;
            if (status >= 400)
            {
                await AssertProblemAsync(document, operation, response, what);
            }

            bool mayChange = status < 400 && !isDry && request.Method != HttpMethod.Get;
            Assert.True(mayChange || changes == watch.Changes, $"{what} answered {status}, and a command of it had an effect");
            (string now, ulong appliedNow) = await node.StateAsync();
            if (now != state)
            {
                // The node decides things by itself too. Then there is an entry in its log that the API has not handed in.
                Assert.True(
                    mayChange || appliedNow - applied > (ulong)(watch.Submissions - submissions), $"{what} answered {status} and changed the state: {Difference(state, now)}");
                (now, appliedNow) = await node.SettledAsync();
            }

            (state, applied, submissions) = (now, appliedNow, watch.Submissions);
        }

        output.WriteLine($"seed {seed}: {string.Join(", ", answers.Select(answer => $"{answer.Value} times {answer.Key}"))}");
        Assert.Equal("test", (await api.GetAsync("/v1/cluster")).GetProperty("cluster").GetString());
    }

    private static async Task<HttpResponseMessage> SendAsync(ApiFixture api, HttpRequestMessage request, string what)
    {
        using (request)
        {
            try
            {
                // After a body that is too large the server ends the connection: the next request must not find it so.
                request.Headers.ConnectionClose = true;

                // An event stream never ends: its beginning is all that is wanted.
                return await api.Client.SendAsync(request, HttpCompletionOption.ResponseHeadersRead).WaitAsync(Eventually.Deadline);
            }
            catch (Exception error) when (error is TimeoutException or HttpRequestException or OperationCanceledException)
            {
                throw new Xunit.Sdk.XunitException($"{what} was not answered: {error.GetBaseException().Message}; headers {request.Headers}{request.Content?.Headers}");
            }
        }
    }

    private static string Difference(string before, string after)
    {
        int at = before.Zip(after).TakeWhile(pair => pair.First == pair.Second).Count();
        string Around(string text) => text[Math.Max(0, at - 150)..Math.Min(text.Length, at + 150)];
        return $"\n{Around(before)}\n{Around(after)}";
    }

    private static async Task AssertProblemAsync(ApiDocument document, string operation, HttpResponseMessage response, string what)
    {
        int status = (int)response.StatusCode;
        string text = await response.Content.ReadAsStringAsync();
        if (text.Length == 0 && status is 400 or 414 or 431)
        {
            // What is no HTTP never reaches the API.
            return;
        }

        Assert.True(response.Content.Headers.ContentType?.MediaType == "application/problem+json", $"{what} answered {status} without a problem document: {text}");
        using JsonDocument problem = JsonDocument.Parse(text);
        string type = problem.RootElement.GetProperty("type").GetString()!.Split(':')[^1];
        Assert.True(status < 500 || type is "no-quorum" or "device-trouble", $"{what} answered {status}: {text}");
        Assert.True(
            document.Problems(operation, status).Contains(type) || type is "bad-request" or "unknown-host" or "unknown-route" or "method-not-allowed",
            $"{what} answered {status} {type}, which the document does not tell of: {text}");
    }
}
