using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Compares <c>docs/reference/configuration.md</c> with what the daemon's parser does.</summary>
public sealed partial class ConfigurationPageTests
{
    private const string Unknown = "no-such-key";

    /// <summary>Has every optional section, and no key that has a default. JSON is YAML.</summary>
    private const string Minimal = """
        {
          "cluster": "c", "node": "n1", "dataDirectory": "data", "peerTls": "plain",
          "nodes": [{ "id": 1, "name": "n1", "address": "127.0.0.1:7100" }],
          "fencing": { "devices": [{ "name": "d", "agent": "manual", "targets": ["n1"] }] },
          "watchdog": {}, "hooks": { "directory": "hooks" }, "archive": { "connection": "Host=db;Database=c;Username=c" },
          "telemetry": { "endpoint": "http://127.0.0.1:4318" }
        }
        """;

    private static readonly string s_page =
        File.ReadAllText(Path.Combine(RepositoryLayout.Root, "docs", "reference", "configuration.md"));

    /// <summary>The parser answers an unknown key with the keys that are allowed in its place.</summary>
    [Fact]
    public void The_page_lists_exactly_the_keys_that_the_parser_knows()
    {
        HashSet<string> listed = [.. Keys(s_page).SelectMany(WithSections)];
        HashSet<string> known = [];
        foreach (string key in listed)
        {
            JsonNode file = With(new JsonObject { [Unknown] = 1 }, $"{key}.{Unknown}", "1");
            string errors = Assert.Throws<ConfigurationException>(() => Parse(file)).Message;
            known.UnionWith(
                from error in Allowed().Matches(errors)
                from name in error.Groups["names"].Value.Split(", ")
                select error.Groups["section"].Value.Replace("[0]", "", StringComparison.Ordinal) + name);
        }

        Assert.Equal(listed.Select(key => key.Replace("[]", "", StringComparison.Ordinal)).Order(), known.Order());
    }

    /// <summary>A key that is read only when it is present is not among the allowed ones of a file without it.</summary>
    [Fact]
    public void The_page_lists_the_keys_that_the_parser_only_looks_for()
    {
        string[] optional =
        [
            .. Directory.EnumerateFiles(Path.Combine(RepositoryLayout.Root, "api", "Server", "Configuration"))
                .SelectMany(file => LookedFor().Matches(File.ReadAllText(file)).Select(call => call.Groups[1].Value)),
        ];
        Assert.NotEmpty(optional);
        Assert.Empty(optional.Except(Keys(s_page).SelectMany(key => key.Split('.'))));
    }

    [Fact]
    public void Writing_a_default_changes_nothing()
    {
        Match[] rows = [.. Row().Matches(s_page).Where(row => row.Groups["default"].Success)];
        Assert.NotEmpty(rows);
        Assert.All(rows, row => Assert.Equal(
            Parse(JsonNode.Parse(Minimal)!),
            Parse(With(JsonNode.Parse(Minimal)!, row.Groups["key"].Value, row.Groups["default"].Value))));
    }

    [Theory]
    [InlineData("fast")]
    [InlineData("wan")]
    public void The_values_shown_for_a_profile_add_up_to_it(string profile)
    {
        JsonNode file = JsonNode.Parse(Minimal)!;
        foreach (Match row in Row().Matches(s_page))
        {
            if (Regex.Match(row.Value, $"{profile}: `([^`]+)`") is { Success: true } value)
            {
                With(file, row.Groups["key"].Value, value.Groups[1].Value);
            }
        }

        Assert.Equal(Parse(With(JsonNode.Parse(Minimal)!, "timing.profile", profile)), Parse(file));
    }

    [Fact]
    public void The_settings_are_those_of_the_API()
    {
        IEnumerable<string> settings =
            from section in typeof(SettingsValues).GetProperties()
            from setting in section.PropertyType.GetProperties()
            let name = setting.Name.EndsWith("Ms", StringComparison.Ordinal) ? setting.Name[..^2] : setting.Name
            select $"{JsonNamingPolicy.CamelCase.ConvertName(section.Name)}.{JsonNamingPolicy.CamelCase.ConvertName(name)}";
        Assert.Equal(settings.Order(), Keys(s_page[s_page.IndexOf("## Settings", StringComparison.Ordinal)..]).Order());
    }

    private static IEnumerable<string> Keys(string text) => Row().Matches(text).Select(row => row.Groups["key"].Value);

    private static IEnumerable<string> WithSections(string key) =>
        key.Split('.').Select((_, last) => string.Join('.', key.Split('.')[..(last + 1)]));

    /// <summary>Sets a key such as <c>nodes[].id</c>, in a list's first element, and adds missing sections.</summary>
    private static JsonNode With(JsonNode file, string key, string value)
    {
        string[] parts = key.Split('.');
        JsonNode section = file;
        foreach (string part in parts[..^1])
        {
            section = part.EndsWith("[]", StringComparison.Ordinal)
                ? (section[part[..^2]] ??= new JsonArray(new JsonObject()))[0]!
                : section[part] ??= new JsonObject();
            if (parts[^1] == Unknown)
            {
                section[Unknown] = 1;
            }
        }

        section[parts[^1]] = value;
        return file;
    }

    /// <summary>Everything that was read, as text: records print their members, but not the elements of their lists.</summary>
    private static string Parse(JsonNode file)
    {
        DaemonConfiguration read = ConfigurationFile.Parse(file.ToJsonString(), "/etc/cluster/clusterd.yaml");
        return $"{read} {string.Join(' ', read.Nodes)} {string.Join(' ', read.Devices.Select(device => device.Level))}";
    }

    [GeneratedRegex(@"(?m)^\| `(?<key>[\w.\[\]]+)` \|(?: `(?<default>[^`]+)` \|)?.*")]
    private static partial Regex Row();

    [GeneratedRegex($@": (?<section>\S*){Unknown}: .*allowed: (?<names>.+)")]
    private static partial Regex Allowed();

    [GeneratedRegex("""\.Has\("(\w+)"\)""")]
    private static partial Regex LookedFor();
}
