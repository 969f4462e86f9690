using System.Globalization;
using System.Text.Json.Nodes;
using Cluster.Api.Archive.Records;
using Cluster.Api.Planning;
using Cluster.Api.Server.Http;
using Cluster.Api.Server.Http.Endpoints;
using Cluster.Api.Server.Locks;
using Cluster.Transport.Security;
using Microsoft.OpenApi;

namespace Cluster.Api.Server.Hosting.OpenApi;

/// <summary>
/// What parameters take. The endpoints read them all as texts, so that a wrong one is answered in words; the document says what a right one looks like.
/// </summary>
internal static class ParameterSchemas
{
    private const int LongestWho = 128;
    private const int LongestPath = 1024;

    /// <summary>Null when nothing is known of the parameter; a test sees to it that there is none such.</summary>
    public static OpenApiSchema? Of(string operation, string parameter) => parameter switch
    {
        "limit" when operation == "checkHistory" => Whole(1, HistoryEndpoints.MostRows),
        "kind" when operation == "getHistory" => Words([.. HistoryQuery.Families]),
        "evidence" => Words(HistoryEndpoints.EvidenceWords),
        "operation" => Whole(1, int.MaxValue),
        "text" => Text(LongestPath),
        "from" or "to" => new OpenApiSchema { Type = JsonSchemaType.String, Format = "date-time", MinLength = 1, MaxLength = 64 },
        "limit" => Whole(1, operation is "listFenceOperations" or "listLockResources" or "listLockWaits" ? LockInspector.MostResources : PageQuery.Most),
        "process" or "session" => Whole(1, int.MaxValue),
        "dryRun" or "open" or "newest" or "problems" or "own" =>
            new OpenApiSchema { Type = JsonSchemaType.Boolean, Default = false },
        "match" => Text(ListFilter.MaxPattern),
        "label" => new OpenApiSchema { Type = JsonSchemaType.String, Pattern = "^[^=]+=.*$" },
        "state" when operation == "listNodes" => SomeOf(ListKinds.Nodes.States),
        "state" when operation == "listGroups" => SomeOf(ListKinds.Groups.States),
        "state" when operation == "listFenceDevices" => SomeOf(ListKinds.Devices.States),
        "state" when operation == "getFenceReadiness" => SomeOf(ListKinds.Readiness.States),
        "consistency" => Words("local", "linearizable"),
        "kind" => Words("off", "reboot", "on"),
        "only" => Words("used", "contended", "orphaned"),
        "wait" => new OpenApiSchema { Type = JsonSchemaType.String, Pattern = DurationText.Pattern },
        "who" => Text(LongestWho),
        "Cluster-Who" => Text(LongestWho * "%E2%82%AC".Length),
        "Idempotency-Key" => new OpenApiSchema { Type = JsonSchemaType.String, MinLength = 1, MaxLength = QueryValues.LongestKey, Pattern = "^[!-~]+$" },
        "confirm" or "node" or "target" or "drain" or "maintenance" or "remove" => Text(PeerName.LongestName),
        "name" or "space" or "id" or "agent" or "cursor" or "after" or "accept" or "If-Match" or "If-None-Match" or "Last-Event-ID" => Text(LongestPath),
        _ => null,
    };

    private static OpenApiSchema Text(int longest) => new() { Type = JsonSchemaType.String, MinLength = 1, MaxLength = longest };

    private static OpenApiSchema Whole(int least, int most) => new()
    {
        Type = JsonSchemaType.Integer,
        Minimum = least.ToString(CultureInfo.InvariantCulture),
        Maximum = most.ToString(CultureInfo.InvariantCulture),
    };

    private static OpenApiSchema SomeOf(string[] words) =>
        new() { Type = JsonSchemaType.String, Pattern = $"^({string.Join('|', words)})(,({string.Join('|', words)}))*$" };

    private static OpenApiSchema Words(params string[] words) => new()
    {
        Type = JsonSchemaType.String,
        Enum = [.. words.Select(word => (JsonNode)word)],
    };
}
