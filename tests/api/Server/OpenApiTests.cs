using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Tests.Operations;
using Cluster.Api.Server.Tests.Support;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

namespace Cluster.Api.Server.Tests;

public sealed class OpenApiTests
{
    [Fact]
    public async Task The_document_describes_every_endpoint_parameter_and_property()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        JsonElement document = await api.GetAsync("/openapi/v1.json");
        Assert.StartsWith("3.", document.GetProperty("openapi").GetString(), StringComparison.Ordinal);
        string[] paths = [.. document.GetProperty("paths").EnumerateObject().Select(path => path.Name).Order(StringComparer.Ordinal)];
        Assert.Equal(
        [
            "/healthz/live", "/healthz/ready", "/metrics", "/v1/backup", "/v1/cluster", "/v1/cluster/shutdown", "/v1/events", "/v1/fencing/agents",
            "/v1/fencing/agents/{agent}", "/v1/fencing/devices", "/v1/fencing/devices/{name}", "/v1/fencing/devices/{name}/probe", "/v1/fencing/devices/{name}/targets",
            "/v1/fencing/drills/{id}",
            "/v1/fencing/operations", "/v1/fencing/operations/{id}", "/v1/fencing/operations/{id}/cancel", "/v1/fencing/operations/{id}/override", "/v1/fencing/readiness", "/v1/fencing/topology", "/v1/forecast", "/v1/groups", "/v1/groups/{name}", "/v1/groups/{name}/members", "/v1/history", "/v1/history/check", "/v1/join", "/v1/links", "/v1/locks", "/v1/locks/{space}", "/v1/locks/{space}/orphans", "/v1/locks/{space}/resources", "/v1/locks/{space}/sessions", "/v1/locks/{space}/waits", "/v1/log-level", "/v1/me", "/v1/nodes", "/v1/nodes/{name}",
            "/v1/nodes/{name}/confirm-fenced", "/v1/nodes/{name}/drain", "/v1/nodes/{name}/fence", "/v1/nodes/{name}/fence-drill", "/v1/nodes/{name}/fence-plan", "/v1/nodes/{name}/leave", "/v1/nodes/{name}/maintenance",
            "/v1/nodes/{name}/report", "/v1/nodes/{name}/unfence",
            "/v1/quorum", "/v1/quorum/assemble", "/v1/quorum/simulate", "/v1/revocations",
            "/v1/services", "/v1/services/{name}", "/v1/services/{name}/manage", "/v1/services/{name}/move",
            "/v1/services/{name}/report", "/v1/services/{name}/restart", "/v1/services/{name}/start", "/v1/services/{name}/stop",
            "/v1/services/{name}/unmanage",
            "/v1/settings", "/v1/settings/history", "/v1/tokens", "/v1/tokens/{id}",
            "/v1/upgrade/finalize", "/v1/upgrade/hold", "/v1/warnings",
        ],
        paths);
        foreach (JsonProperty path in document.GetProperty("paths").EnumerateObject())
        {
            foreach (JsonProperty operation in path.Value.EnumerateObject())
            {
                Assert.True(Described(operation.Value), $"{operation.Name} {path.Name} is not described");
                if (operation.Value.TryGetProperty("parameters", out JsonElement parameters))
                {
                    Assert.All(parameters.EnumerateArray(), parameter => Assert.True(
                        Described(parameter), $"{path.Name}: parameter {parameter.GetProperty("name")} is not described"));
                }
            }
        }

        foreach (JsonProperty schema in document.GetProperty("components").GetProperty("schemas").EnumerateObject())
        {
            Assert.True(Described(schema.Value), $"schema {schema.Name} is not described");
            if (schema.Value.TryGetProperty("properties", out JsonElement properties))
            {
                Assert.All(properties.EnumerateObject().Where(property => property.Name != "kind"), property => Assert.True(
                    Described(property.Value), $"property {schema.Name}.{property.Name} is not described"));
            }
        }
    }

    [Fact]
    public async Task Words_are_listed_and_problems_have_their_media_type()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        JsonElement document = await api.GetAsync("/openapi/v1.json");
        JsonElement evidence = document.GetProperty("components").GetProperty("schemas").GetProperty("Evidence");
        Assert.Contains("observed-off", evidence.GetProperty("enum").EnumerateArray().Select(word => word.GetString()));
        JsonElement fence = document.GetProperty("paths").GetProperty("/v1/nodes/{name}/fence").GetProperty("post");
        Assert.True(fence.GetProperty("responses").GetProperty("409").GetProperty("content").TryGetProperty("application/problem+json", out _));
        Assert.True(document.GetProperty("paths").GetProperty("/v1/cluster").GetProperty("get").GetProperty("responses").TryGetProperty("304", out _));
        Assert.Contains("Idempotency-Key", fence.GetProperty("parameters").EnumerateArray().Select(each => each.GetProperty("name").GetString()));
    }

    [Fact]
    public async Task The_document_is_valid_OpenAPI_3_1()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        string text = await api.Client.GetStringAsync("/openapi/v1.json");
        Assert.Contains("\"openapi\": \"3.1", text, StringComparison.Ordinal);
        ReadResult read = OpenApiDocument.Parse(text, "json");
        Assert.Empty(read.Diagnostic!.Errors.Select(error => $"{error.Pointer}: {error.Message}"));
        Assert.Empty(read.Document!.Validate(ValidationRuleSet.GetDefaultRuleSet()).Select(error => $"{error.Pointer}: {error.Message}"));
    }

    [Fact]
    public async Task Each_operation_has_examples_limits_of_its_parameters_and_the_types_of_its_problems()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        ApiDocument document = await ApiDocument.ReadAsync(api);
        List<string> names = [];
        foreach ((string operation, JsonElement described) in document.Operations)
        {
            Assert.True(described.GetProperty("summary").GetString()!.Length > 3, $"{operation} has no summary");
            names.Add(described.GetProperty("operationId").GetString()!);
            if (described.TryGetProperty("parameters", out JsonElement parameters))
            {
                Assert.All(parameters.EnumerateArray(), parameter => Assert.True(
                    IsLimited(parameter.GetProperty("schema")), $"{operation}: the document does not say what parameter {parameter.GetProperty("name")} takes"));
            }

            if (described.TryGetProperty("requestBody", out JsonElement body))
            {
                Assert.True(body.GetProperty("content").GetProperty("application/json").TryGetProperty("example", out _), $"{operation} has no example of its request");
            }

            foreach (JsonProperty response in described.GetProperty("responses").EnumerateObject())
            {
                AssertAnswer(operation, response.Name, response.Value);
            }

            Assert.NotEmpty(document.Problems(operation, 503));
        }

        Assert.Equal(names.Count, names.Distinct().Count());
    }

    /// <summary>The document can't tell of a type that is not one of the stable ones, or leave one out everywhere.</summary>
    [Fact]
    public void Every_type_of_problem_has_its_status_and_title()
    {
        string[] kinds =
        [
            .. typeof(ProblemKinds).GetFields().Where(field => field.FieldType == typeof(ProblemKind)).Select(field => ((ProblemKind)field.GetValue(null)!).Type).Order(StringComparer.Ordinal),
        ];
        Assert.Equal(typeof(ProblemTypes).GetFields().Select(field => (string)field.GetRawConstantValue()!).Order(StringComparer.Ordinal), kinds);
    }

    private static void AssertAnswer(string operation, string status, JsonElement response)
    {
        Assert.NotEmpty(response.GetProperty("description").GetString()!);
        if (status[0] == '2')
        {
            Assert.True(
                !response.TryGetProperty("content", out JsonElement content) || !content.TryGetProperty("application/json", out JsonElement answer) || answer.TryGetProperty("example", out _),
                $"{operation} has no example of its answer");
            return;
        }

        if (status == "304")
        {
            Assert.False(response.TryGetProperty("content", out _), $"{operation}: 304 has no content");
            return;
        }

        JsonElement problem = response.GetProperty("content").GetProperty("application/problem+json");
        Assert.NotEmpty(problem.GetProperty("examples").EnumerateObject());
        Assert.All(problem.GetProperty("examples").EnumerateObject(), example =>
            Assert.Equal($"urn:cluster:problem:{example.Name}", example.Value.GetProperty("value").GetProperty("type").GetString()));
    }

    private static bool IsLimited(JsonElement schema) =>
        schema.TryGetProperty("enum", out _) || schema.TryGetProperty("maximum", out _) || schema.TryGetProperty("maxLength", out _) || schema.TryGetProperty("pattern", out _)
        || schema.GetProperty("type").GetString() == "boolean";

    /// <summary>An optional object's description stands beside its type, inside a choice between it and null.</summary>
    private static bool Described(JsonElement element) =>
        (element.TryGetProperty("description", out JsonElement description) && description.GetString()!.Length > 3)
        || (element.TryGetProperty("oneOf", out JsonElement choices) && choices.EnumerateArray().Any(Described));
}
