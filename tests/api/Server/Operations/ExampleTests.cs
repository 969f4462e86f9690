using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Server.Tests.Support;
using Json.Schema;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>
/// The examples of the OpenAPI document are what the API is asked and answers in <see cref="OperationRows"/>. With CLUSTER_GOLDEN=write they are written anew, to be reviewed as a diff.
/// </summary>
[Tier(Tier.Default)]
public sealed class ExampleTests
{
    private static readonly JsonSerializerOptions s_readable = new() { WriteIndented = true, Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    [Fact]
    public async Task They_are_what_the_API_answers()
    {
        var answered = new JsonObject();
        ApiDocument? document = null;
        foreach (OperationRow row in OperationRows.All.OrderBy(row => row.Operation, StringComparer.Ordinal))
        {
            FakeCluster cluster = ExampleCluster.Make();
            row.Before?.Invoke(cluster);
            await using ApiFixture api = await ApiFixture.StartAsync(cluster, fencing: ExampleCluster.Bench().Engine);
            document ??= await ApiDocument.ReadAsync(api);
            answered[document.Operations[row.Operation].GetProperty("operationId").GetString()!] = await AskAsync(api, row);
        }

        string file = FileOfExamples();
        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            await File.WriteAllTextAsync(file, answered.ToJsonString(s_readable).Replace("1970-01-01T00:00:00Z", "2026-03-14T09:26:53Z", StringComparison.Ordinal) + "\n");
            return;
        }

        var written = (JsonObject)JsonNode.Parse(await File.ReadAllTextAsync(file))!;
        foreach ((string operation, JsonNode? now) in answered)
        {
            Assert.True(
                Shape(now) == Shape(written[operation]),
                $"the example of {operation} is not what the API answers now; write it anew with CLUSTER_GOLDEN=write\n{Shape(written[operation])}\n{Shape(now)}");
        }

        Assert.Equal(answered.Count, written.Count);
    }

    [Fact]
    public async Task They_fit_the_schemas()
    {
        await using ApiFixture api = await ApiFixture.StartAsync();
        ApiDocument document = await ApiDocument.ReadAsync(api);
        int checkedOnes = 0;
        List<string> wrong = [];
        foreach ((string operation, JsonElement described) in document.Operations)
        {
            if (described.TryGetProperty("requestBody", out JsonElement request))
            {
                wrong.AddRange(Check(document, request.GetProperty("content").GetProperty("application/json"), $"the request of {operation}"));
                checkedOnes++;
            }

            foreach (JsonProperty response in described.GetProperty("responses").EnumerateObject())
            {
                if (response.Value.TryGetProperty("content", out JsonElement content) && content.TryGetProperty("application/json", out JsonElement answer))
                {
                    wrong.AddRange(Check(document, answer, $"the answer {response.Name} of {operation}"));
                    checkedOnes++;
                }
            }
        }

        Assert.Empty(wrong);
        Assert.True(checkedOnes > document.Operations.Count);
    }

    private static IEnumerable<string> Check(ApiDocument document, JsonElement described, string what)
    {
        var schema = (JsonObject)JsonNode.Parse(described.GetProperty("schema").GetRawText())!;
        schema["$defs"] = JsonNode.Parse(document.Root.GetProperty("components").GetProperty("schemas").GetRawText());
        Drop(schema, "discriminator");
        string text = schema.ToJsonString().Replace("#/components/schemas/", "#/$defs/", StringComparison.Ordinal);
        EvaluationResults results = JsonSchema.FromText(text).Evaluate(described.GetProperty("example"), new EvaluationOptions { OutputFormat = OutputFormat.List });
        return results.IsValid ? [] : (results.Details ?? []).Where(each => each.Errors is not null)
            .Select(each => $"{what} does not fit its schema at {each.InstanceLocation}: {string.Join(", ", each.Errors!.Values)}");
    }

    /// <summary>OpenAPI has a word that JSON Schema does not know; it adds nothing to what fits.</summary>
    private static void Drop(JsonNode? node, string keyword)
    {
        if (node is JsonObject item)
        {
            item.Remove(keyword);
            foreach ((_, JsonNode? value) in item)
            {
                Drop(value, keyword);
            }
        }
        else if (node is JsonArray list)
        {
            foreach (JsonNode? value in list)
            {
                Drop(value, keyword);
            }
        }
    }

    private static async Task<JsonObject> AskAsync(ApiFixture api, OperationRow row)
    {
        using HttpRequestMessage request = new(row.Method, row.Path);
        request.Content = row.Body is null ? null : new StringContent(row.Body, Encoding.UTF8, "application/json");
        using HttpResponseMessage response = await api.Client.SendAsync(request);
        Assert.Equal(row.Status, (int)response.StatusCode);
        var example = new JsonObject();
        if (row.Body is not null)
        {
            example["request"] = JsonNode.Parse(row.Body);
        }

        if (response.Content.Headers.ContentType?.MediaType == "application/json")
        {
            example["answer"] = JsonNode.Parse(await response.Content.ReadAsStringAsync());
        }
        else if (row.Answer is not null)
        {
            example["answer"] = JsonNode.Parse(row.Answer);
        }

        return example;
    }

    private static string Shape(JsonNode? node) => node switch
    {
        JsonObject item => $"{{{string.Join(',', item.Select(each => $"{each.Key}:{Shape(each.Value)}"))}}}",
        JsonArray list => $"[{string.Join(',', list.Select(Shape).Distinct())}]",
        null => "null",
        _ => node.GetValueKind() is JsonValueKind.True or JsonValueKind.False ? "flag" : node.GetValueKind().ToString(),
    };

    private static string FileOfExamples([CallerFilePath] string file = "") =>
        Path.Combine(Path.GetDirectoryName(file)!, "../../../../api/Server/Hosting/OpenApi/examples.json");
}
