using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Cluster.Api.Server.Tests.FenceNames;

/// <summary>Pacemaker's list of fencing tests, against docs/fencing/pacemaker.md and the sources of all tests.</summary>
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

    [Theory]
    [InlineData("docs/fencing/pacemaker.md", "## Differences in fencing")]
    [InlineData("docs/internals/fencing.md", "cts-fencing")]
    public void The_page_names_only_cases_of_the_list(string page, string after)
    {
        string table = File.ReadAllText(Path.Combine(Root(), page)).Split(after, 2)[1];
        string[] named = [.. Row().Matches(table).Select(row => row.Groups["name"].Value)];
        Assert.NotEmpty(named);
        Assert.Empty(named.Except(Split()));
    }

    [Fact]
    public void Each_of_the_49_names_is_borne_by_exactly_one_test()
    {
        Assert.Equal(49, Split().Length);
        string[] sources =
        [
            .. Directory.EnumerateFiles(Path.Combine(Root(), "tests"), "*.cs", SearchOption.AllDirectories)
                .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && !file.Contains("/bin/", StringComparison.Ordinal)),
        ];
        Assert.True(sources.Length > 300, $"only {sources.Length} files were looked at");
        string[] suffixes = [.. Split().Select(name => $"__{name}")];
        IEnumerable<string> bearers = sources.SelectMany(file => TitlesIn(file).Where(title =>
            file.Contains("/FenceNames/", StringComparison.Ordinal) ? title.Contains("__", StringComparison.Ordinal) : Array.Exists(suffixes, title.EndsWith)));
        Assert.Equal(Split().Order(StringComparer.Ordinal), bearers.Select(title => title.Split("__")[^1]).Order(StringComparer.Ordinal));
    }

    private static string[] Split() => Names.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);

    private static string[] TitlesIn(string file) => [.. Test().Matches(File.ReadAllText(file)).Select(test => test.Groups["title"].Value)];

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../../.."));

    [GeneratedRegex(@"^\| `(?<name>[a-z0-9_]+)` \|", RegexOptions.Multiline)]
    private static partial Regex Row();

    // A method that the test runner finds: the attribute stands right before it, perhaps with data between.
    [GeneratedRegex(@"\[(?:Fact|Theory)\]\s+(?:\[(?:InlineData|MemberData)\(.*\)\]\s+)*public (?:async )?(?:Task|void) (?<title>\w+)\(")]
    private static partial Regex Test();
}
