using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Leaves in a node's part of a report only what is known to be harmless of the services.</summary>
/// <remarks>
/// Release 0.8.0 masks none of this. So the node, the daemon that fetches the part, and clusterctl each apply it; a repetition
/// changes nothing.
/// </remarks>
public sealed class ServiceMask
{
    private const string Status = "status.json";

    // A shorter text occurs in a log by chance.
    private const int MinDistinctLength = 8;

    private static readonly JsonSerializerOptions s_readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    private static readonly HashSet<string> s_harmlessFields =
    [
        "agent", "changedAt", "detail", "moveTo", "name", "node", "nodes", "noQuorum", "onStopFailure", "phase", "prefer",
        "link", "state", "unit", "unmet", "url", "who", "added", "apart", "placementProblem", "unusable", "soleCopy",
    ];

    private readonly HashSet<string> _problems = [];
    private readonly HashSet<string> _values = [];

    private ServiceMask()
    {
    }

    public static NodeReportDocument Apply(NodeReportDocument part) => new ServiceMask().Masked(part);

    /// <summary>A name alone shows nothing: another agent or a command may mean anything by it.</summary>
    private static bool IsHarmless(string agent, string parameter, string value) => (agent, parameter) switch
    {
        ("ocf:heartbeat:IPaddr2", "ip" or "cidr_netmask" or "nic") => true,
        ("ocf:heartbeat:Filesystem", "directory" or "fstype") => true,
        ("ocf:heartbeat:Filesystem", "device") => value.StartsWith("/dev/", StringComparison.Ordinal),
        ("ocf:heartbeat:LVM-activate", "vgname" or "lvname") => true,
        _ => false,
    };

    private static JsonObject Map(JsonObject map, Func<string, JsonNode?, JsonNode?> change) =>
        new(map.Select(each => KeyValuePair.Create(each.Key, change(each.Key, each.Value))));

    private NodeReportDocument Masked(NodeReportDocument part)
    {
        Dictionary<string, string> files = [];
        List<string> gaps = [.. part.Gaps];

        // The status comes first, because the others may quote it.
        foreach ((string name, string text) in part.Files.OrderBy(file => file.Key != Status))
        {
            try
            {
                files[name] = name.EndsWith(".json", StringComparison.Ordinal)
                    ? OfDocument(name, JsonNode.Parse(text))
                    : string.Join('\n', text.Split('\n').Select(OfText));
            }
            catch (JsonException)
            {
                gaps.Add($"{name} is left out: it can't be parsed, and so can't be searched for secrets");
            }
        }

        // What the status still shows, such as a node's name, stays readable although a command has it as an argument.
        string shown = files.GetValueOrDefault(Status, "");
        string[] values =
        [
            .. _values.Where(value => value.Length >= MinDistinctLength && !shown.Contains(value, StringComparison.Ordinal))
                .OrderByDescending(value => value.Length),
        ];
        return part with { Files = files, Log = [.. part.Log.Select(OfLine)], Gaps = [.. gaps.Select(OfText)] };

        LogLineDocument OfLine(LogLineDocument line) => line with
        {
            Text = line.Source == ServiceTexts.SupervisorSource ? ServiceTexts.OfSupervisor(line.Text) : values.Aggregate(
                OfText(line.Text), (text, value) => text.Replace(value, ServiceTexts.Mask, StringComparison.Ordinal)),
        };
    }

    private string OfDocument(string name, JsonNode? document)
    {
        if (name == Status && document is JsonObject status && status["services"] is { } services)
        {
            status["services"] = OfField("services", services, "");
        }

        return OfTexts(document)?.ToJsonString(s_readable) ?? "null";
    }

    private JsonNode? OfField(string name, JsonNode? node, string agent) => (name, node) switch
    {
        ("start" or "stop" or "check", JsonArray words) =>
            new JsonArray(words.Select((word, at) => at == 0 ? word?.DeepClone() : Hide(word)).ToArray()),
        ("parameters", JsonObject map) =>
            Map(map, (key, value) => IsHarmless(agent, key, $"{value}") ? value?.DeepClone() : Hide(value)),
        ("services" or "definition" or "spec" or "resources" or "reports" or "condition" or "conditions" or "removed",
            JsonObject map) => Map(map, (key, value) => OfField(key, value, $"{map["agent"]}")),
        (_, JsonObject map) => Map(map, (_, value) => Hide(value)),
        (_, JsonArray list) => new JsonArray(list.Select(each => OfField(name, each, agent)).ToArray()),
        ("problem", JsonValue problem) => OfProblem(problem.ToString()),
        _ => node?.GetValueKind() == JsonValueKind.String && !s_harmlessFields.Contains(name) ? Hide(node) : node?.DeepClone(),
    };

    private JsonValue Hide(JsonNode? value)
    {
        _values.UnionWith([$"{value}", .. $"{value}".Split([' ', '=', ','])]);
        return JsonValue.Create(ServiceTexts.Mask);
    }

    private JsonValue OfProblem(string problem)
    {
        if (ServiceTexts.IsFailure(problem) || problem.Length == 0)
        {
            return JsonValue.Create(problem);
        }

        _problems.Add(problem);
        return JsonValue.Create(ServiceTexts.Mask);
    }

    private JsonNode? OfTexts(JsonNode? node) => node switch
    {
        JsonObject map => Map(map, (_, value) => OfTexts(value)),
        JsonArray list => new JsonArray(list.Select(OfTexts).ToArray()),
        JsonValue text when text.GetValueKind() == JsonValueKind.String => JsonValue.Create(OfText(text.GetValue<string>())),
        _ => node?.DeepClone(),
    };

    private string OfText(string text) => ServiceTexts.WithoutQuotes(_problems.OrderByDescending(problem => problem.Length)
        .Aggregate(text, (rest, problem) => rest.Replace(problem, ServiceTexts.Mask, StringComparison.Ordinal)));
}
