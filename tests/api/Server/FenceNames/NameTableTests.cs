using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Cluster.Api.Server.Tests.FenceNames;

/// <summary>The table of docs/fencing/pacemaker.md, against the sources of all tests.</summary>
public sealed partial class NameTableTests
{
    private const string Names = """
        fence_multi_device_failure fence_device_failure_rollover fence_missing_agent topology_simple topology_add_remove topology_device_fails topology_multi_level_fails
        topology_missing_devices topology_level_removal topology_level_pattern topology_delays host_list_delimiters list_devices monitor monitor_timeout monitor_timeout_max_retries
        register reboot fence_history dynamic_list_query fence_dynamic_list_query status_query no_reboot_support with_reboot_support custom_timeout_1 custom_timeout_2
        low_level_api_test low_level_api_mainloop_test custom_merge_single custom_merge_multiple custom_merge_with_topology custom_no_merge
        unfence_required_1 unfence_required_2 unfence_required_3 unfence_required_4 unfence_on_target_1 unfence_on_target_2 unfence_on_target_3 unfence_on_target_4
        remap_simple remap_simple_off remap_automatic remap_complex_1 remap_complex_2 get_metadata check_metadata_dummy check_metadata_watchdog validate_dummy
        """;

    [Fact]
    public void All_49_names_are_in_the_table_once()
    {
        string[] names = Split();
        Assert.Equal(49, names.Length);
        Assert.Equal(names.Order(StringComparer.Ordinal), Rows().Select(row => row.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Each_test_of_the_table_is_where_the_table_says_and_bears_the_name()
    {
        foreach ((string name, string title, string file) in Rows())
        {
            Assert.EndsWith($"__{name}", title, StringComparison.Ordinal);
            string path = Path.GetFullPath(Path.Combine(Root(), "docs/fencing", file));
            Assert.True(File.Exists(path), $"{file}, where {name} should be tested, is not there");
            Assert.True(TitlesIn(path).Contains(title), $"{file} has no test {title}");
        }
    }

    [Fact]
    public void No_test_bears_a_name_of_the_list_beside_the_table()
    {
        string[] sources =
        [
            .. Directory.EnumerateFiles(Path.Combine(Root(), "tests"), "*.cs", SearchOption.AllDirectories)
                .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && !file.Contains("/bin/", StringComparison.Ordinal)),
        ];
        Assert.True(sources.Length > 300, $"only {sources.Length} files were looked at");
        string[] suffixes = [.. Split().Select(name => $"__{name}")];
        IEnumerable<string> bearers = sources.SelectMany(file => TitlesIn(file).Where(title =>
            file.Contains("/FenceNames/", StringComparison.Ordinal) ? title.Contains("__", StringComparison.Ordinal) : Array.Exists(suffixes, title.EndsWith)));
        Assert.Equal(Rows().Select(row => row.Title).Order(StringComparer.Ordinal), bearers.Order(StringComparer.Ordinal));
    }

    private static string[] Split() => Names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static IEnumerable<(string Name, string Title, string File)> Rows() => Row()
        .Matches(File.ReadAllText(Path.Combine(Root(), "docs/fencing/pacemaker.md")))
        .Select(row => (row.Groups["name"].Value, row.Groups["title"].Value, row.Groups["file"].Value));

    private static string[] TitlesIn(string file) => [.. Test().Matches(File.ReadAllText(file)).Select(test => test.Groups["title"].Value)];

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../.."));

    [GeneratedRegex(@"^\| `(?<name>[a-z0-9_]+)` \| \[(?<title>\w+)\]\((?<file>[^)]+)\) \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    // A method that the test runner finds: the attribute stands right before it, perhaps with data between.
    [GeneratedRegex(@"\[(?:Fact|Theory)\]\s+(?:\[(?:InlineData|MemberData)\(.*\)\]\s+)*public (?:async )?(?:Task|void) (?<title>\w+)\(")]
    private static partial Regex Test();
}
