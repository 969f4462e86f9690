using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Linux.Tests;

/// <summary>Reads the product's source, so that no second copy of the Linux layer grows.</summary>
public sealed class LinuxLayerTests
{
    private const string Layer = "membership/Linked/Linux/";

    private static readonly (string Path, string Code)[] s_sources =
    [
        .. from part in new[] { "api", "dlm-adapter", "fencing-agents", "membership" }
           from file in Directory.EnumerateFiles(Path.Combine(RepositoryLayout.Root, part), "*.cs", SearchOption.AllDirectories)
           let path = Path.GetRelativePath(RepositoryLayout.Root, file)
           where !path.Split('/').Any(folder => folder is "obj" or "bin")
           select (path, Regex.Replace(File.ReadAllText(file), "(?m)^ *//.*", "")),
    ];

    [Theory]
    [InlineData("Libc.", @"\b(LibraryImport|DllImport)|delegate\* *unmanaged")]
    [InlineData("ProcessStat.", "(?<!\"/proc)/stat\"|\"stat\"")]
    [InlineData("AtomicFile.", @"\bFile\.(Replace\(|Move\([^;]*\btrue\))")]
    [InlineData("ServiceNotifier.", @"\\nSTATUS=")]
    public void Only_the_layer_does_its_jobs(string owner, string pattern)
    {
        string[] found = FilesWith(pattern);

        Assert.NotEmpty(found);
        Assert.All(found, path => Assert.StartsWith(Layer + owner, path, StringComparison.Ordinal));
    }

    [Fact]
    public void Each_function_is_declared_once_under_its_own_name()
    {
        string code = string.Concat(
            from source in s_sources where source.Path.StartsWith(Layer, StringComparison.Ordinal) select source.Code);
        string[] functions = [.. Regex.Matches(code, @"\b(?:partial|extern) \S+ (\w+)\(").Select(match => match.Groups[1].Value)];

        Assert.Contains("open", functions);
        Assert.Distinct(functions);
        Assert.DoesNotContain("EntryPoint", code, StringComparison.Ordinal);
    }

    // The list of banned symbols does not cover linked source.
    [Fact]
    public void No_pure_core_uses_the_layer()
    {
        string[] users = FilesWith(@"\bCluster\.Linux\b|\bLinux\.[A-Z]");

        Assert.NotEmpty(users);
        Assert.All(users, path => Assert.DoesNotMatch("/Core/|^membership/(Primitives|Consensus)/", path));
    }

    private static string[] FilesWith(string pattern) =>
        [.. from source in s_sources where Regex.IsMatch(source.Code, pattern) select source.Path];
}
