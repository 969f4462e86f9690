using System.Globalization;
using System.Reflection;
using System.Text.RegularExpressions;
using Cluster.Membership;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Generates what other files list of the settings; <c>CLUSTER_GOLDEN=write</c> rewrites them.</summary>
public sealed class SettingFilesTests
{
    [Fact]
    public void The_schema_of_the_chart_has_every_setting() => Check("helm/cluster/values.schema.json", schema =>
    {
        string profiles = OneOf(ClusterSettings.Profiles);
        string timing = $$"""
            "timing": { "anyOf": [{{profiles}}, {
                  "type": "object",
                  "additionalProperties": false,
                  "properties": {
                    "profile": {{profiles}},
                    {{Keys(SettingTable.Timing)}}
                  }
                }] }
            """;
        IEnumerable<string> others =
            SettingTable.Sections.Except([SettingTable.Timing, SettingTable.Fencing]).Select(each => $$"""
            "{{each.Name}}": {
                  "type": "object",
                  "additionalProperties": false,
                  "properties": {
                    {{Keys(each)}}
                  }
                }
            """);
        string pattern = DurationText.Pattern.Replace(@"\", @"\\", StringComparison.Ordinal);
        schema = Replace(schema, "\"duration\": [^\n]*", $$"""
            "duration": { "pattern": "{{pattern}}" }
            """);
        schema = Replace(schema, "\"timing\":.*?(?=,\n *\"logLevel\")", string.Join(",\n    ", others.Prepend(timing)));
        return Replace(schema, "\"onDown\":.*?(?=,\n *\"devices\")", Keys(SettingTable.Fencing));
    });

    [Fact]
    public void The_public_API_lists_every_stored_field() => Check("membership/Primitives/PublicAPI.Unshipped.txt", unshipped =>
    {
        string[] shipped = File.ReadAllLines(Path.Combine(RepositoryLayout.Root, "membership/Primitives/PublicAPI.Shipped.txt"));
        string[] lines =
        [
            .. typeof(Membership.Protocol.Settings).GetProperties(BindingFlags.Public | BindingFlags.Instance)
                .SelectMany(section => section.PropertyType.GetFields()).SelectMany(ApiLines),
        ];
        Assert.True(lines.Length > SettingTable.Rows.Count);
        return unshipped + string.Concat(lines.Except([.. shipped, .. unshipped.Split('\n')]).Select(line => $"{line}\n"));
    });

    private static string[] ApiLines(FieldInfo number)
    {
        Type message = number.DeclaringType!;
        PropertyInfo field = message.GetProperty(number.Name[..^"FieldNumber".Length])!;
        Type type = field.PropertyType;
        string keyword = type.Name switch { "UInt32" => "uint", "Boolean" => "bool", "String" => "string", _ => $"{type}" };
        string name = $"{(type.IsValueType ? "" : "~")}{message}.{field.Name}";
        string constant = $"const {message}.{number.Name} = {number.GetValue(null)} -> int";
        return [constant, $"{name}.get -> {keyword}", $"{name}.set -> void"];
    }

    private static string Keys(SettingSection section) =>
        string.Join(",\n        ", section.Rows.Select(row => $"\"{row.Name}\": {Schema(row)}"));

    private static string Schema(SettingRow row) => row.Kind switch
    {
        SettingKind.Duration when row.IsZeroUnlessStored =>
            """{ "anyOf": [{ "enum": [0, "0"] }, { "type": "string", "allOf": [{ "$ref": "#/definitions/duration" }] }] }""",
        SettingKind.Duration => """{ "type": "string", "allOf": [{ "$ref": "#/definitions/duration" }] }""",
        SettingKind.Count => string.Create(
            CultureInfo.InvariantCulture,
            $$"""{ "type": "integer", "minimum": {{Math.Max(row.Min ?? 1, 1)}}, "maximum": {{row.Max ?? int.MaxValue}} }"""),
        SettingKind.Ratio => """{ "type": "number" }""",
        SettingKind.Flag => """{ "type": "boolean" }""",
        SettingKind.Word => OneOf(row.Words.Select(each => each.Word)),
        _ => """{ "type": "string" }""",
    };

    private static string OneOf(IEnumerable<string> words) => $$"""{ "enum": ["{{string.Join("\", \"", words)}}"] }""";

    private static string Replace(string text, string region, string generated)
    {
        Match found = Assert.Single(Regex.Matches(text, region, RegexOptions.Singleline));
        return text.Remove(found.Index, found.Length).Insert(found.Index, generated);
    }

    private static void Check(string file, Func<string, string> generate)
    {
        string path = Path.Combine(RepositoryLayout.Root, file);
        string generated = generate(File.ReadAllText(path));
        if (Environment.GetEnvironmentVariable("CLUSTER_GOLDEN") == "write")
        {
            File.WriteAllText(path, generated);
        }

        Assert.True(File.ReadAllText(path) == generated, $"{file} differs from the code: rewrite it with CLUSTER_GOLDEN=write");
    }
}
