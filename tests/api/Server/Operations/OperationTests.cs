using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Access;
using Cluster.Api.Server.Tests.Access;
using Cluster.Api.Server.Tests.Support;
using Cluster.Fencing;
using Microsoft.AspNetCore.Http;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>Every operation of the OpenAPI document: success, a dry run, bad input, a role that is too low, and no quorum.</summary>
[Tier(Tier.Full)]
public sealed class OperationTests
{
    public static TheoryData<string> Rows => [.. OperationRows.All.Select(row => row.Operation)];

    public static TheoryData<string> Writes => [.. OperationRows.All.Where(row => row.Method != HttpMethod.Get).Select(row => row.Operation)];

    [Sample]
    [Fact]
    public async Task Every_operation_has_a_row_and_every_row_an_operation()
    {
        await using ApiFixture api = await StartAsync(ExampleCluster.Make());
        ApiDocument document = await ApiDocument.ReadAsync(api);
        Assert.Equal(
            document.Operations.Keys.Order(StringComparer.Ordinal), OperationRows.All.Select(row => row.Operation).Order(StringComparer.Ordinal));
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task It_does_what_it_is_for(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        FakeCluster cluster = Cluster(row);
        await using ApiFixture api = await StartAsync(cluster);
        using HttpResponseMessage response = await SendAsync(api, row, row.Path, row.Body);
        Assert.True(row.Status == (int)response.StatusCode, $"{row} answered {response.StatusCode}: {await response.Content.ReadAsStringAsync()}");
        await (await ApiDocument.ReadAsync(api)).AssertDescribedAsync(row.Operation, response, row.Operation);
        if (row.Status == 202)
        {
            Assert.NotNull(response.Headers.Location);
        }

        if (row.Operation.StartsWith("GET /v1", StringComparison.Ordinal))
        {
            Assert.Equal("50", Header(response, "Cluster-Applied-Index"));
            Assert.Equal("35", Header(response, "Cluster-Leader-Contact-Ms"));
            Assert.Null(Header(response, "Cluster-Stale"));
        }
    }

    [Theory]
    [MemberData(nameof(Writes))]
    public async Task A_dry_run_answers_alike_and_changes_nothing(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        FakeCluster cluster = Cluster(row);
        var leaving = new Joining.LeaveOrder();
        List<string> orders = [];
        Func<ulong, string, string> inspect = cluster.OnInspect;
        cluster.OnInspect = (member, question) =>
        {
            lock (orders)
            {
                orders.Add(question);
            }

            return inspect(member, question);
        };
        FenceBench bench = ExampleCluster.Bench();
        int probes = 0;
        bench.Probe = _ =>
        {
            probes++;
            return FenceProbe.From(FenceResult.Done(PowerState.On, "power is on"));
        };
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, fencing: bench.Engine, leaving: leaving);
        string before = cluster.Picture();
        string path = $"{row.Path}{(row.Path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}dryRun=true";
        using HttpResponseMessage dry = await SendAsync(api, row, path, row.Body);
        Assert.True(row.Status == (int)dry.StatusCode, $"{row} answered {dry.StatusCode}: {await dry.Content.ReadAsStringAsync()}");
        Assert.Equal("true", Header(dry, "Dry-Run"));
        Assert.Null(dry.Headers.ETag);
        Assert.Equal((0, before), (cluster.Submitted, cluster.Picture()));
        Assert.False(leaving.Asked.IsCompleted);
        Assert.DoesNotContain(orders, order => order.Contains("purgeOrphans", StringComparison.OrdinalIgnoreCase));
        Assert.Equal((0, 0), (probes, bench.Done.Count));

        using HttpResponseMessage real = await SendAsync(api, row, row.Path, row.Body);
        Assert.Equal(dry.StatusCode, real.StatusCode);
        Assert.Null(Header(real, "Dry-Run"));
        Assert.Equal(Shape(await ApiFixture.JsonAsync(real)), Shape(await ApiFixture.JsonAsync(dry)));
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task Bad_input_is_told_and_changes_nothing(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        FakeCluster cluster = Cluster(row);
        await using ApiFixture api = await StartAsync(cluster);
        ApiDocument document = await ApiDocument.ReadAsync(api);
        if (row.TakesNothing)
        {
            Assert.False(document.Operations[row.Operation].TryGetProperty("parameters", out JsonElement parameters) && parameters.GetArrayLength() > 0);
            return;
        }

        string before = cluster.Picture();
        string path = row.BadQuery is { } query ? row.Path.Split('?')[0] + query : row.Path;
        using HttpResponseMessage response = await SendAsync(api, row, path, row.BadBody ?? row.Body);
        await ApiFixture.AssertProblemAsync(response, row.BadProblem == "not-admitted" ? 403 : 400, row.BadProblem);
        await document.AssertDescribedAsync(row.Operation, response, row.Operation);
        Assert.Equal((0, before), (cluster.Submitted, cluster.Picture()));
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task A_role_that_is_too_low_is_refused(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        FakeCluster cluster = Cluster(row);
        Dictionary<ApiRole, string> tokens = Enum.GetValues<ApiRole>().ToDictionary(role => role, role => RoleTests.Issue(cluster, role));
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, fencing: ExampleCluster.Bench().Engine, anonymous: null);
        Endpoint endpoint = api.Endpoint(row.Operation);
        if (RoleNeeded.Of(endpoint, row.Method.Method) is not { } needed)
        {
            Assert.Contains(row.Operation, new[] { "POST /v1/join", "GET /healthz/live", "GET /healthz/ready" });
            return;
        }

        string before = cluster.Picture();
        using (HttpResponseMessage nobody = await SendAsync(api, row, row.Path, row.Body))
        {
            await ApiFixture.AssertProblemAsync(nobody, 401, "not-authenticated");
        }

        foreach (ApiRole role in Enum.GetValues<ApiRole>().Where(role => role < needed))
        {
            using HttpResponseMessage response = await SendAsync(api, row, row.Path, row.Body, tokens[role]);
            await ApiFixture.AssertProblemAsync(response, 403, "forbidden");
        }

        Assert.Equal((0, before), (cluster.Submitted, cluster.Picture()));
        using HttpResponseMessage allowed = await SendAsync(api, row, row.Path, row.Body, tokens[needed]);
        Assert.Equal(row.Status, (int)allowed.StatusCode);
    }

    [Theory]
    [MemberData(nameof(Rows))]
    public async Task Without_quorum_reads_are_marked_stale_and_writes_are_refused_in_time(string operation)
    {
        OperationRow row = OperationRows.Of(operation);
        FakeCluster cluster = Cluster(row);
        (cluster.Quorate, cluster.Leader, cluster.LeaseHeld, cluster.SinceLeader) = (false, null, false, TimeSpan.FromSeconds(90));
        await using ApiFixture api = await StartAsync(cluster);
        ApiDocument document = await ApiDocument.ReadAsync(api);
        string before = cluster.Picture();
        using HttpResponseMessage response = await Eventually.Ends(SendAsync(api, row, row.Path, row.Body), row.Operation);
        bool isRead = row.Method == HttpMethod.Get;
        if (isRead ? row.Path == "/healthz/ready" : document.Problems(row.Operation, 503).Contains("not-committed"))
        {
            await ApiFixture.AssertProblemAsync(response, 503, isRead ? "not-ready" : "no-quorum");
            Assert.Equal((0, before), (cluster.Submitted, cluster.Picture()));
            return;
        }

        Assert.Equal(row.Status, (int)response.StatusCode);
        if (row.Operation.StartsWith("GET /v1", StringComparison.Ordinal))
        {
            Assert.Equal(("true", "90000"), (Header(response, "Cluster-Stale"), Header(response, "Cluster-Leader-Contact-Ms")));
            string path = $"{row.Path}{(row.Path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}consistency=linearizable";
            using HttpResponseMessage newest = await SendAsync(api, row, path, null);
            await ApiFixture.AssertProblemAsync(newest, 503, "no-quorum");
            await document.AssertDescribedAsync(row.Operation, newest, row.Operation);
        }
    }

    /// <summary>Whatever changes something can be tried first: only the writer knows whether a request is a dry run.</summary>
    [Fact]
    public async Task Every_write_knows_whether_it_is_a_dry_run()
    {
        await using ApiFixture api = await StartAsync(ExampleCluster.Make());
        Assert.All(OperationRows.All.Where(row => row.Method != HttpMethod.Get && row.Path != "/v1/quorum/simulate"), row => Assert.True(
            api.Endpoint(row.Operation).Metadata.GetMetadata<System.Reflection.MethodInfo>()!.GetParameters().Any(each => each.ParameterType == typeof(Http.ClusterWriter)),
            $"{row} does not take the writer: it can't know of a dry run"));
    }

    private static FakeCluster Cluster(OperationRow row)
    {
        FakeCluster cluster = ExampleCluster.Make();
        row.Before?.Invoke(cluster);
        return cluster;
    }

    private static Task<ApiFixture> StartAsync(FakeCluster cluster) => ApiFixture.StartAsync(cluster, fencing: ExampleCluster.Bench().Engine);

    private static async Task<HttpResponseMessage> SendAsync(ApiFixture api, OperationRow row, string path, string? body, string? token = null)
    {
        using HttpRequestMessage request = new(row.Method, path);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        return await api.Client.SendAsync(request);
    }

    private static string? Header(HttpResponseMessage response, string name) => response.Headers.TryGetValues(name, out IEnumerable<string>? values) ? values.Single() : null;

    /// <summary>What a document consists of, without its values.</summary>
    private static string Shape(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.Object => $"{{{string.Join(',', element.EnumerateObject().Select(each => $"{each.Name}:{Shape(each.Value)}"))}}}",
        JsonValueKind.Array => "list",
        JsonValueKind.True or JsonValueKind.False => "flag",
        _ => element.ValueKind.ToString(),
    };
}
