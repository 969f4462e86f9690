using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Contract;
using Cluster.Api.Server.Http;
using Cluster.Membership;
using Form = Cluster.Membership.Protocol.Settings;

namespace Cluster.Api.Server.Settings;

/// <summary>Between the documents of settings and the form that stands in the log, in which 0 means that nothing is said. Pure.</summary>
internal static class SettingsMap
{
    // Every status has the quorum's settings, which rarely change.
    private static readonly ConditionalWeakTable<QuorumPolicy, QuorumValues> s_quorums = [];

    /// <summary>Every value that is in force.</summary>
    public static SettingsValues Values(ClusterSettings settings, string profile, NodeNumbers nodes) => Build(
        SettingTable.Sections,
        profile.Length == 0 ? "lan" : profile,
        row => row.Get(settings) switch
        {
            double ratio => ratio,
            0 or "" => null,
            var value => ToJson(row, SettingRow.Encode(value), nodes),
        });

    /// <summary>What is in force about quorum.</summary>
    public static QuorumValues Values(QuorumPolicy quorum, NodeNumbers nodes)
    {
        QuorumValues values = s_quorums.GetValue(
            quorum, static policy => Values(new ClusterSettings { Quorum = policy }, "", new NodeNumbers([])).Quorum!);
        return values with { TwoNodeFavoured = nodes.NameOf(quorum.TwoNodeFavoured.Value) };
    }

    /// <summary>What was said.</summary>
    public static SettingsValues Given(Form form, NodeNumbers nodes) => Build(
        SettingTable.Sections.Where(section => section.IsIn(form)),
        form.Timing?.Profile ?? "",
        row => row.GetStored(form) is { } stored ? ToJson(row, stored, nodes) : null);

    /// <summary>The form in which what is said stands in the log.</summary>
    /// <exception cref="ProblemException">A word or a number can't be.</exception>
    public static Form Form(SettingsValues given, NodeNumbers nodes)
    {
        JsonNode root = JsonSerializer.SerializeToNode(given, ApiJson.Default.SettingsValues)!;
        Form form = new();
        foreach (SettingSection section in SettingTable.Sections.Where(section => root[section.Name] is not null))
        {
            section.AddTo(form);
            foreach (SettingRow row in section.Rows)
            {
                if (root[section.Name]![row.JsonName] is { } value)
                {
                    row.SetStored(form, FromJson(row, value, nodes));
                }
            }
        }

        form.Timing?.Profile = given.Timing?.Profile ?? "";
        return form;
    }

    public static SettingsDocument Document(SettingsView view, NodeNumbers nodes) => new()
    {
        Version = view.Version,
        Who = view.Version == 0 ? null : view.Who,
        ChangedAt = view.Version == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(view.ChangedAtUnixMs).UtcDateTime,
        Values = Values(view.Values, view.Given.Timing?.Profile ?? "", nodes),
        Given = Given(view.Given, nodes),
    };

    private static SettingsValues Build(IEnumerable<SettingSection> sections, string profile, Func<SettingRow, JsonNode?> valueOf)
    {
        JsonObject root = [];
        foreach (SettingSection section in sections)
        {
            root[section.Name] = new JsonObject(section.Rows.Select(row => KeyValuePair.Create(row.JsonName, valueOf(row))));
        }

        root[SettingTable.Timing.Name]?["profile"] = profile.Length == 0 ? null : profile;
        return root.Deserialize(ApiJson.Default.SettingsValues)!;
    }

    private static JsonValue ToJson(SettingRow row, object stored, NodeNumbers nodes) => row.Kind switch
    {
        SettingKind.Ratio => JsonValue.Create((double)row.Decode(stored)),
        SettingKind.Flag => JsonValue.Create((bool)stored),
        SettingKind.Word => JsonValue.Create(JsonNamingPolicy.KebabCaseLower.ConvertName($"{stored}")),
        SettingKind.Text => JsonValue.Create((string)stored),
        SettingKind.Node => JsonValue.Create(nodes.NameOf((uint)stored)),
        _ => JsonValue.Create((uint)stored),
    };

    private static object FromJson(SettingRow row, JsonNode value, NodeNumbers nodes)
    {
        string key = $"{row.Section.Name}.{row.JsonName}";
        string text = value.ToString();
        return row.Kind switch
        {
            SettingKind.Ratio => (double)value is >= 1 and <= 2
                ? SettingRow.Encode((double)value)
                : throw Problems.InvalidSettings($"{key} must be from 1.003 to 2"),
            SettingKind.Flag => (bool)value,
            SettingKind.Word => row.Words.FirstOrDefault(each => each.Word == text).Value
                ?? throw Wrong($"is not known; write {string.Join(" or ", row.Words.Select(each => each.Word))}"),
            SettingKind.Text => text,
            SettingKind.Node => nodes.NumberOf(text) ?? throw Wrong("is not a node of this cluster"),

            // A stored 0 would mean the default.
            _ => (uint)value > 0 || row.IsZeroUnlessStored
                ? (uint)value
                : throw Problems.InvalidSettings($"{key} is 0; write at least 1, or reset it to its default"),
        };

        ProblemException Wrong(string problem) => Problems.InvalidSettings($"{key}: '{Problems.Shown(text)}' {problem}");
    }
}
