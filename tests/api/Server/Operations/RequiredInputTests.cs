using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Server.Tests.Operations;

/// <summary>Leaves each field and query parameter out of a good request, and compares the answer with the document.</summary>
[Tier(Tier.Full)]
public sealed class RequiredInputTests
{
    /// <summary>Needed only in these requests: another field can take their place, or the device's agent asks for them.</summary>
    private static readonly string[] s_conditional =
    [
        "DELETE /v1/locks/{space}/orphans ?name",
        "PATCH /v1/settings set",
        "POST /v1/join token",
        "POST /v1/revocations user",
        "PUT /v1/fencing/devices/{name} device.parameters",
        "PUT /v1/fencing/devices/{name} device.targets.names",
        "PUT /v1/fencing/topology levels.targets.names",
        "PUT /v1/services/{name} service.resources.agent",
    ];

    [Fact]
    public async Task Exactly_what_the_server_refuses_to_do_without_is_marked_required()
    {
        await using ApiFixture first = await ApiFixture.StartAsync();
        ApiDocument document = await ApiDocument.ReadAsync(first);
        SortedSet<string> marked = new(s_conditional, StringComparer.Ordinal);
        SortedSet<string> refused = new(StringComparer.Ordinal);
        foreach (OperationRow row in OperationRows.All)
        {
            FakeCluster cluster = ExampleCluster.Make();
            row.Before?.Invoke(cluster);
            await using ApiFixture api = await ApiFixture.StartAsync(cluster, fencing: ExampleCluster.Bench().Engine);
            Assert.Equal(row.Status, await StatusAsync(api, row, row.Path, row.Body));
            JsonElement operation = document.Operations[row.Operation];
            marked.UnionWith(RequiredParameters(operation).Select(name => $"{row} ?{name}"));

            string[] pieces = row.Path.Split('?', '&');
            foreach (string pair in pieces[1..])
            {
                string path = $"{pieces[0]}?{string.Join('&', pieces[1..].Except([pair]))}";
                if (await StatusAsync(api, row, path, row.Body) == 400)
                {
                    refused.Add($"{row} ?{pair.Split('=')[0]}");
                }
            }

            if (row.Body is null)
            {
                continue;
            }

            Assert.True(operation.GetProperty("requestBody").GetProperty("required").GetBoolean());
            JsonElement schema = operation.GetProperty("requestBody").GetProperty("content").GetProperty("application/json");
            JsonNode body = JsonNode.Parse(row.Body)!;
            foreach (Field field in Fields(document, schema.GetProperty("schema"), body, "").ToArray())
            {
                if (field.IsMarked)
                {
                    marked.Add($"{row} {field.Path}");
                }

                if (field.Owner[field.Name] is { } value)
                {
                    field.Owner.Remove(field.Name);
                    if (await StatusAsync(api, row, row.Path, body.ToJsonString()) == 400)
                    {
                        refused.Add($"{row} {field.Path}");
                    }

                    field.Owner[field.Name] = value;
                }
            }
        }

        Assert.Contains("POST /v1/nodes/{name}/fence reason", refused);
        Assert.Equal(
            ("", ""),
            (string.Join("; ", refused.Except(marked)), string.Join("; ", marked.Except(refused))));
    }

    private static IEnumerable<string?> RequiredParameters(JsonElement operation) =>
        Items(operation, "parameters")
            .Where(each => each.GetProperty("in").GetString() != "path")
            .Where(each => each.TryGetProperty("required", out JsonElement required) && required.GetBoolean())
            .Select(each => each.GetProperty("name").GetString());

    /// <summary>All fields that the schema describes, of each object in the body; of a list, those of its first item.</summary>
    private static IEnumerable<Field> Fields(ApiDocument document, JsonElement schema, JsonNode? value, string prefix)
    {
        schema = Items(schema, "oneOf").Where(choice => choice.TryGetProperty("$ref", out _)).DefaultIfEmpty(schema).First();
        if (schema.TryGetProperty("$ref", out JsonElement reference))
        {
            schema = document.Root.GetProperty("components").GetProperty("schemas").GetProperty($"{reference}".Split('/')[^1]);
        }

        if (value is JsonArray list)
        {
            return Fields(document, schema.GetProperty("items"), list[0], prefix);
        }

        string?[] required = [.. Items(schema, "required").Select(name => name.GetString())];
        return value is JsonObject owner && schema.TryGetProperty("properties", out JsonElement properties)
            ? properties.EnumerateObject().SelectMany(each =>
                Fields(document, each.Value, owner[each.Name], $"{prefix}{each.Name}.")
                    .Prepend(new Field(owner, each.Name, prefix + each.Name, required.Contains(each.Name))))
            : [];
    }

    private static JsonElement[] Items(JsonElement owner, string name) =>
        owner.TryGetProperty(name, out JsonElement list) ? [.. list.EnumerateArray()] : [];

    private static async Task<int> StatusAsync(ApiFixture api, OperationRow row, string path, string? body)
    {
        string dry = row.Method == HttpMethod.Get ? "" : $"{(path.Contains('?') ? '&' : '?')}dryRun=true";
        using HttpResponseMessage response = await api.SendAsync(row.Method, path + dry, body);
        return (int)response.StatusCode;
    }

    private sealed record Field(JsonObject Owner, string Name, string Path, bool IsMarked);
}
