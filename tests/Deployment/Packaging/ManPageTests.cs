using System.Text.RegularExpressions;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The man pages, as man shows them. Other tests hold the reference pages to the code.</summary>
[Tier(Tier.Shipped)]
public sealed partial class ManPageTests(BuiltPackages packages)
{
    [Fact]
    public async Task Every_command_option_and_key_of_the_reference_is_on_a_page_that_renders_without_a_warning()
    {
        Assert.SkipUnless(Programs.Installed("man", "groff"), Programs.Missing("man", "groff"));
        UnpackedPackage root = await packages.ProgramsAsync();
        Dictionary<string, string> pages = [];
        foreach (string file in Directory.GetFiles(root["usr/share/man"], "*.gz", SearchOption.AllDirectories))
        {
            ProcessResult man = await ProcessRunner.RunAsync(
                "env", ["LC_ALL=C.UTF-8", "MANWIDTH=80", "man", "--warnings", "--local-file", file], Eventually.Deadline);
            Assert.True(man is { ExitCode: 0, Error: "" }, $"{file}: {man.Error}");
            pages[Path.GetFileNameWithoutExtension(file)] = man.Output;
        }

        (string Page, string Term)[] terms =
        [
            .. Terms("clusterctl.md", "clusterctl", 1), .. Terms("clusterd.md", "clusterd", 8), .. Terms("lockd.md", "lockd", 8),
            .. Terms("cluster-dlmd.md", "cluster-dlmd", 8), .. Terms("configuration.md", "clusterd.yaml", 5),
        ];
        Assert.Contains(("clusterctl-device-add.1", "--agent"), terms);
        Assert.Contains(("clusterd.yaml.5", "timing.lease"), terms);
        Assert.Empty(
            from each in terms
            where !pages.GetValueOrDefault(each.Page, "").Contains(each.Term, StringComparison.Ordinal)
            select each);
        Assert.Empty(
            from page in pages
            from named in Reference().Matches(page.Value)
            where !pages.ContainsKey($"{named.Groups[1]}.{named.Groups[2]}")
            select $"{page.Key} refers to {named}");
    }

    /// <summary>The options and keys in the tables of a reference page, each with the man page that must have it.</summary>
    private static IEnumerable<(string Page, string Term)> Terms(string reference, string name, int section)
    {
        string page = $"{name}.{section}";
        foreach (string line in File.ReadLines(BuiltPackages.Source($"docs/reference/{reference}")))
        {
            if (section == 1 && line.StartsWith("##", StringComparison.Ordinal))
            {
                page = $"{name}{line.TrimStart('#').Replace(' ', '-')}.{section}";
                yield return (page, "SYNOPSIS");
            }
            else if (line.StartsWith("Shared options: ", StringComparison.Ordinal))
            {
                foreach (string option in line.Split('`').Where(part => part.StartsWith('-')))
                {
                    yield return (page, option);
                }
            }
            else if (Term().Match(line) is { Success: true } row)
            {
                yield return (page, row.Groups[1].Value);
            }
        }
    }

    [GeneratedRegex(@"^\| `([a-z-][\w.\[\]-]*)")]
    private static partial Regex Term();

    [GeneratedRegex(@"\b((?:cluster|lockd)[a-z0-9.-]*)\((\d)\)")]
    private static partial Regex Reference();
}
