using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Renders the chart with helm, without a Kubernetes API server.</summary>
internal static class ChartRenderer
{
    private static readonly string s_tests = Path.Combine(RepositoryLayout.Root, "tests", "Deployment", "helm");
    private static readonly string s_chart = Path.Combine(RepositoryLayout.Root, "helm", "cluster");
    private static readonly ConcurrentDictionary<string, Lazy<Task<ManifestSet>>> s_sets = new(StringComparer.Ordinal);

    /// <summary>The files of a folder of value sets, by their names.</summary>
    public static TheoryData<string> Values(string folder) => new(Directory.GetFiles(Path.Combine(s_tests, folder), "*.yaml").Select(file => Path.GetFileName(file)!).Order());

    public static string PathOf(params string[] names) => Path.Combine([s_tests, .. names]);

    /// <summary>One of the chart's own files.</summary>
    public static Task<string> FileAsync(string path) => File.ReadAllTextAsync(Path.Combine(s_chart, path));

    /// <summary>The manifests for a good set of values, rendered once.</summary>
    public static Task<ManifestSet> ManifestsAsync(string values) => s_sets.GetOrAdd(values, name => new Lazy<Task<ManifestSet>>(async () =>
    {
        ProcessResult result = await RunAsync("values", name);
        Assert.True(result.ExitCode == 0, result.Error);
        return ManifestSet.Parse(result.Output);
    })).Value;

    public static Task<ProcessResult> RunAsync(string folder, string values, string release = "test", string space = "default") =>
        HelmAsync("template", release, s_chart, "--namespace", space, "--values", PathOf(folder, values));

    /// <summary>What helm prints after an installation.</summary>
    public static async Task<string> NotesAsync(string values)
    {
        ProcessResult result = await HelmAsync(
            "install", "test", s_chart, "--dry-run=client", "--output", "json", "--values", PathOf("values", values));
        Assert.True(result.ExitCode == 0, result.Error);
        return JsonNode.Parse(result.Output).Text("info", "notes");
    }

    /// <summary>
    /// Renders over installed objects. Without an API server <c>lookup</c> finds nothing, so a copy of the chart looks up the
    /// same four keys in a file. <see cref="InstallTests"/> covers <c>lookup</c> itself.
    /// </summary>
    public static async Task<ProcessResult> UpgradeAsync(string values, ManifestSet installed)
    {
        using TemporaryFolder copy = new();
        foreach (string file in Directory.GetFiles(s_chart, "*", SearchOption.AllDirectories))
        {
            string target = copy[Path.GetRelativePath(s_chart, file)];
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            await File.WriteAllTextAsync(target, Regex.Replace(
                await File.ReadAllTextAsync(file),
                ":= lookup (.*) -}}",
                """:= dig (list $1 | join " ") dict (.Files.Get "installed.json" | fromJson) -}}"""));
        }

        JsonObject objects = new(installed.All.Select(one => new KeyValuePair<string, JsonNode?>(
            $"{one.Text("apiVersion")} {one.Text("kind")} default {one.Name()}", one.DeepClone())));
        await File.WriteAllTextAsync(copy["installed.json"], objects.ToJsonString());
        return await HelmAsync("template", "test", copy.Path, "--is-upgrade", "--values", PathOf("values", values));
    }

    /// <summary>Runs helm with an empty environment and home, so that it finds no real cluster and no plug-in.</summary>
    public static async Task<ProcessResult> HelmAsync(params string[] arguments)
    {
        Assert.SkipUnless(Programs.Installed("helm"), Programs.Missing("helm"));
        using TemporaryFolder home = new();
        return await ProcessRunner.RunAsync(
            "env", ["-i", $"HOME={home.Path}", Programs.Find("helm")!, .. arguments], TimeSpan.FromMinutes(2));
    }
}
