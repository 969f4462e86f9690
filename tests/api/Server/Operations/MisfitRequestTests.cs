using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Access;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>A request with the wrong media type, method or path gets that as its answer, whatever the caller's role.</summary>
public sealed class MisfitRequestTests
{
    private const string Form = "application/x-www-form-urlencoded";

    [Fact]
    public async Task A_body_that_is_not_declared_as_JSON_gets_415_on_every_route_for_every_role()
    {
        FakeCluster cluster = ExampleCluster.Make();
        string?[] tokens = Tokens(cluster);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: null);
        foreach (OperationRow row in OperationRows.All.Where(row => row.Body is not null))
        {
            foreach (string? token in tokens)
            {
                foreach (string? type in new[] { Form, "text/plain", "json", "*/*", null })
                {
                    using HttpResponseMessage response = await SendAsync(api, row.Method, row.Path, row.Body, type, token);

                    JsonElement problem = await ApiFixture.AssertProblemAsync(response, 415, "unsupported-media-type");
                    string detail = problem.GetProperty("detail").GetString()!;
                    Assert.Contains(type is null ? "no Content-Type" : $"'{type}'", detail, StringComparison.Ordinal);
                    Assert.Contains("-H 'Content-Type: application/json'", detail, StringComparison.Ordinal);
                }
            }
        }

        Assert.Equal(0, cluster.Submitted);
    }

    [Fact]
    public async Task A_wrong_method_gets_405_and_a_wrong_path_404_for_every_role()
    {
        FakeCluster cluster = ExampleCluster.Make();
        string?[] tokens = Tokens(cluster);
        await using ApiFixture api = await ApiFixture.StartAsync(cluster, anonymous: null);
        foreach (string? token in tokens)
        {
            foreach ((HttpMethod method, string path, string allowed) in new[]
            {
                (HttpMethod.Put, "/v1/nodes/n2/fence", "POST"),
                (HttpMethod.Get, "/v1/nodes/n2/fence?consistency=perhaps", "POST"),
                (HttpMethod.Post, "/v1/cluster?dryRun=perhaps", "GET"),
                (HttpMethod.Delete, "/healthz/live", "GET"),
            })
            {
                using HttpResponseMessage response = await SendAsync(api, method, path, "{}", Form, token);
                await ApiFixture.AssertProblemAsync(response, 405, "method-not-allowed");
                Assert.Equal([allowed], response.Content.Headers.Allow);
            }

            using HttpResponseMessage unknown = await SendAsync(api, HttpMethod.Post, "/v1/nodes/n2/stonith", "{}", Form, token);
            await ApiFixture.AssertProblemAsync(unknown, 404, "unknown-route");
        }
    }

    [Theory]
    [InlineData("PATCH /v1/nodes/{name}", "application/merge-patch+json")]
    [InlineData("POST /v1/nodes/{name}/fence", "Application/JSON; charset=UTF-8")]
    [InlineData("POST /v1/fencing/devices/{name}/probe", Form)]
    [InlineData("DELETE /v1/tokens/{id}", null)]
    [InlineData("GET /v1/nodes", "text/plain")]
    public async Task Any_spelling_of_JSON_works_and_a_route_that_reads_no_body_ignores_it(string operation, string? type)
    {
        OperationRow row = OperationRows.Of(operation);
        await using ApiFixture api = await ApiFixture.StartAsync(ExampleCluster.Make(), fencing: ExampleCluster.Bench().Engine);

        using HttpResponseMessage response = await SendAsync(api, row.Method, row.Path, row.Body ?? "a=b", type, token: null);

        Assert.Equal(row.Status, (int)response.StatusCode);
    }

    private static string?[] Tokens(FakeCluster cluster) =>
        [null, .. Enum.GetValues<ApiRole>().Select(role => RoleTests.Issue(cluster, role))];

    private static async Task<HttpResponseMessage> SendAsync(
        ApiFixture api, HttpMethod method, string path, string? body, string? type, string? token)
    {
        using HttpRequestMessage request = new(method, path) { Content = new ByteArrayContent(Encoding.UTF8.GetBytes(body!)) };
        if (type is not null)
        {
            request.Content.Headers.TryAddWithoutValidation("Content-Type", type);
        }

        request.Headers.Authorization = token is null ? null : new AuthenticationHeaderValue("Bearer", token);
        return await api.Client.SendAsync(request);
    }
}
