using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Manual.Tests;

public sealed partial class LinkTests
{
    private static readonly string s_root = RepositoryLayout.Root;

    [Fact]
    public void Every_link_in_the_repository_resolves()
    {
        string[] pages = [.. Directory.GetFiles(s_root, "*.md"), .. Files("docs", "*.md"), .. Files("tests", "*.md")];
        Assert.Contains(Path.Combine(s_root, "docs", "guarantees.md"), pages);
        Assert.Empty(PageLinks.Broken(s_root, pages));
    }

    [Fact]
    public void Every_page_can_be_reached_from_the_index()
    {
        List<string> reached = [Path.Combine(s_root, "docs", "README.md")];
        for (int next = 0; next < reached.Count; next++)
        {
            IEnumerable<string> linked = PageLinks.Targets(reached[next]).Where(path => Path.GetExtension(path) == ".md");
            reached.AddRange([.. linked.Except(reached)]);
        }

        // The one exception is a pointer, for the path that the alert rules name.
        Assert.Equal([Path.Combine(s_root, "docs", "metrics.md")], Files("docs", "*.md").Except(reached));
    }

    [Theory]
    [InlineData("api")]
    [InlineData("dlm-adapter")]
    [InlineData("fencing-agents")]
    [InlineData("helm")]
    [InlineData("membership")]
    [InlineData("packaging")]
    public void Every_page_that_the_product_names_exists(string folder) => Assert.Empty(
        from file in Files(folder, "*")
        from path in PagePath().Matches(File.ReadAllText(file))
        where !PageLinks.Exists(Path.Combine(s_root, path.Value))
        select $"{file}: {path.Value}");

    [Fact]
    public async Task Every_link_in_the_package_resolves_within_it()
    {
        using TemporaryFolder folder = new();
        string script = Path.Combine(s_root, "packaging", "docs.sh");
        ProcessResult result = await ProcessRunner.RunAsync(script, [folder.Path], Eventually.Deadline);
        Assert.True(result.ExitCode == 0, result.Error);

        Assert.Empty(PageLinks.Broken(folder.Path, Directory.GetFiles(folder.Path, "*.md", SearchOption.AllDirectories)));
        string[] ofUnits =
        [
            .. Files("packaging", "*.service").Select(unit => UnitPage().Match(File.ReadAllText(unit)).Groups[1].Value),
        ];
        string[] released = ["alerts.md", "metrics.md", "operations.md", "locks.md", "agents/watchdog.md", "changelog.md"];
        Assert.All([.. ofUnits, .. released], page => Assert.True(File.Exists(folder[page]), $"the package lacks '{page}'"));
    }

    [Fact]
    public void A_missing_file_a_missing_heading_and_a_way_out_are_found()
    {
        using TemporaryFolder folder = new();
        const string Page = "# It's `here`\n[1](#its-here) [2](a.md#gone) [3](b.md) [4](..)\n```\n[5](c.md)\n```\n";
        File.WriteAllText(folder["a.md"], Page);
        Assert.Equal(["a.md: a.md#gone", "a.md: b.md", "a.md: .."], PageLinks.Broken(folder.Path, [folder["a.md"]]));
    }

    private static IEnumerable<string> Files(string folder, string pattern) =>
        Directory.EnumerateFiles(Path.Combine(s_root, folder), pattern, SearchOption.AllDirectories)
            .Where(file => !Path.GetRelativePath(s_root, file).Split('/').Any(part => part is "bin" or "obj"));

    [GeneratedRegex(@"(?<![$/\w])docs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex PagePath();

    [GeneratedRegex(@"Documentation=file:///usr/share/doc/clusterd/(\S+)")]
    private static partial Regex UnitPage();
}
