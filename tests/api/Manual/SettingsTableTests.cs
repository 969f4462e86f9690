using System.Text.Json;
using System.Text.Json.Nodes;
using Cluster.Api.Contract;
using Cluster.Api.Server.Settings;
using Cluster.Membership;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

/// <summary>Generates the settings' rows of <c>docs/reference/configuration.md</c>.</summary>
public sealed class SettingsTableTests
{
    private static readonly JsonNode s_schemas = JsonNode.Parse(
        File.ReadAllText(Path.Combine(RepositoryLayout.Root, "docs", "reference", "openapi.json")))!["components"]!["schemas"]!;

    [Fact]
    public void The_page_shows_each_setting_with_its_defaults_and_the_description_of_the_API()
    {
        Dictionary<string, string[]> rows = (
            from section in typeof(SettingsValues).GetProperties()
            from setting in s_schemas[section.PropertyType.Name]!["properties"]!.AsObject()
            let sectionName = JsonNamingPolicy.CamelCase.ConvertName(section.Name)
            select (
                $"{sectionName}.{(IsDuration(setting.Key) ? setting.Key[..^2] : setting.Key)}",
                Cells(sectionName, setting.Key, (string)setting.Value!["description"]!))).ToDictionary();

        Assert.Contains("timing.lease", rows.Keys);
        string page = File.ReadAllText(ReferencePage.PathOf("configuration"));
        string table = string.Concat(rows.Select(row => $"| `{row.Key}` | {row.Value[0]}".TrimEnd() + $" | {row.Value[1]} |\n"));
        int start = page.IndexOf("| `timing.profile`", StringComparison.Ordinal);
        Assert.Null(ReferencePage.Check("configuration", page[..start] + table));
    }

    private static string[] Cells(string section, string setting, string description)
    {
        string usual = Default("lan", section, setting);
        IEnumerable<string> others =
            from profile in ClusterSettings.Profiles
            let value = Default(profile, section, setting)
            where value != usual && setting != "profile"
            select $"{profile}: {value}";
        return [usual, ReferencePage.Cell($"{description} {string.Join(", ", others)}".TrimEnd())];
    }

    private static string Default(string profile, string section, string setting)
    {
        ClusterSettings settings = ClusterSettings.Default with
        {
            Timing = ClusterSettings.InitialTimingOf(profile)!,
            Groups = new GroupPolicy { KillAfter = GroupPolicy.InitialKillAfter },
            Fencing = new FencePolicy { RevokeRemoved = true },
        };
        JsonNode? value = JsonSerializer.SerializeToNode(
            SettingsMap.Values(settings, profile, new NodeNumbers([])), ApiJson.Default.SettingsValues)![section]![setting];
        return value?.ToString() switch
        {
            null or "" => "",
            _ when IsDuration(setting) => (uint)value is var ms && ms % 1000 == 0 ? $"`{ms / 1000}s`" : $"`{value}ms`",
            var text => $"`{text}`",
        };
    }

    private static bool IsDuration(string setting) => setting.EndsWith("Ms", StringComparison.Ordinal);
}
