using System.Collections.Concurrent;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Chart.Tests;

/// <summary>Renders the chart by the program in <c>tests/Deployment/helm/render</c>, which is built once for all tests.</summary>
internal static class ChartRenderer
{
    private const string DebianLibraries = "/usr/share/gocode";
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(5);
    private static readonly string[] s_libraries = ["github.com/Masterminds/sprig", "github.com/xeipuuv/gojsonschema", "sigs.k8s.io/yaml"];
    private static readonly string s_tests = Path.Combine(RepositoryLayout.Root, "tests", "Deployment", "helm");
    private static readonly string s_chart = Path.Combine(AppContext.BaseDirectory, "chart");
    private static readonly string s_program = Path.Combine(AppContext.BaseDirectory, "render");
    private static readonly Lazy<Task> s_built = new(BuildAsync);
    private static readonly ConcurrentDictionary<string, Lazy<Task<ManifestSet>>> s_sets = new(StringComparer.Ordinal);

    /// <summary>The files of a folder of value sets, by their names.</summary>
    public static TheoryData<string> Values(string folder) => new(Directory.GetFiles(Path.Combine(s_tests, folder), "*.yaml").Select(file => Path.GetFileName(file)!).Order());

    public static string PathOf(params string[] names) => Path.Combine([s_tests, .. names]);

    /// <summary>One of the chart's own files, as it was rendered with.</summary>
    public static Task<string> FileAsync(string name) => File.ReadAllTextAsync(Path.Combine(s_chart, "files", name));

    /// <summary>The manifests for a good set of values, rendered once.</summary>
    public static Task<ManifestSet> ManifestsAsync(string values) => s_sets.GetOrAdd(values, name => new Lazy<Task<ManifestSet>>(async () =>
    {
        ProcessResult result = await RunAsync("values", name);
        Assert.True(result.ExitCode == 0, result.Error);
        return ManifestSet.Parse(result.Output);
    })).Value;

    public static async Task<ProcessResult> RunAsync(string folder, string values, params string[] options)
    {
        SkipWithoutGo();
        await s_built.Value;
        return await ProcessRunner.RunAsync(s_program, [.. options, s_chart, PathOf(folder, values)], s_deadline);
    }

    private static void SkipWithoutGo()
    {
        Assert.SkipUnless(Programs.Installed("go"), Programs.Missing("go"));
        string[] missing = [.. s_libraries.Where(library => !Directory.Exists(Path.Combine(DebianLibraries, "src", library)))];
        Assert.SkipUnless(missing.Length == 0, $"not installed: the Go libraries {string.Join(", ", missing)}");
    }

    private static async Task BuildAsync()
    {
        CopyChart();

        // Debian's libraries stand in a GOPATH, so nothing is fetched.
        ProcessResult result = await ProcessRunner.RunAsync(
            "env",
            [
                "-C", PathOf("render"), "GO111MODULE=off", "GOFLAGS=-p=1", $"GOPATH={DebianLibraries}", $"GOCACHE={Path.Combine(AppContext.BaseDirectory, "go-cache")}",
                "go", "build", "-o", s_program, ".",
            ],
            s_deadline);
        Assert.True(result.ExitCode == 0, result.Error);
    }

    /// <summary>A copy, because alerts and dashboard may not be there and are then stood in for.</summary>
    private static void CopyChart()
    {
        if (Directory.Exists(s_chart))
        {
            Directory.Delete(s_chart, recursive: true);
        }

        string source = Path.Combine(RepositoryLayout.Root, "helm", "cluster");
        foreach (string file in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            Copy(file, Path.Combine(s_chart, Path.GetRelativePath(source, file)));
        }

        foreach (string fixture in Directory.GetFiles(PathOf("fixtures")))
        {
            Copy(fixture, Path.Combine(s_chart, "files", Path.GetFileName(fixture)));
        }
    }

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(to)!);
        if (!File.Exists(to))
        {
            File.Copy(from, to);
        }
    }
}
