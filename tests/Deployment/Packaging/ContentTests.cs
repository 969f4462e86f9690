using System.Text.RegularExpressions;
using Cluster.Manual.Tests;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>What the packages hold, and what they must not.</summary>
[Tier(Tier.Shipped)]
public sealed partial class ContentTests(BuiltPackages packages)
{
    [Fact]
    public async Task Lintian_reports_no_error_and_only_the_runtimes_zlib_is_overridden()
    {
        Assert.SkipUnless(Programs.Installed("lintian"), Programs.Missing("lintian"));
        (string package, string plugIns, _) = await packages.GetAsync();

        ProcessResult lintian = await ProcessRunner.RunAsync(
            "lintian", ["--no-cfg", "--fail-on", "error", package, plugIns], TimeSpan.FromMinutes(10));

        Assert.True(lintian.ExitCode == 0, lintian.Output + lintian.Error);
        string[] overridden =
        [
            .. Directory.GetFiles(BuiltPackages.Source("packaging/debian"), "*.lintian-overrides")
                .SelectMany(File.ReadLines).Where(line => !line.StartsWith('#')),
        ];
        Assert.All(overridden, line => Assert.Contains(": embedded-library zlib ", line, StringComparison.Ordinal));
    }

    [Fact]
    public async Task There_is_no_build_litter_and_no_dead_link()
    {
        UnpackedPackage root = await packages.ProgramsAsync();

        Assert.DoesNotContain(root.Entries, entry => Litter().IsMatch(entry) && !SampleProject().IsMatch(entry));
        Assert.Equal(
            [
                "cluster-dlmd", "clusterctl", "clusterctl-lock", "clusterd", "cmap", "ctdb-mutex-helper", "dlm-helper",
                "drbd-fence-peer", "lockd", "restart-after-crash", "restart-in-place",
            ],
            Directory.GetFileSystemEntries(root["usr/lib/clusterd"]).Select(Path.GetFileName).Order(StringComparer.Ordinal));

        // One link leads to corosync's library, which need not be installed.
        Assert.Equal(
            "",
            await ThrowAwayRoot.RunAsync("find", [root.Root, "-xtype", "l", "!", "-name", "libcmap-next.so", "-o", "-empty"]));
        Assert.True(File.Exists(root["usr/lib/udev/rules.d/60-cluster-dlmd.rules"]));

        Assert.All(
            ["lock_service.proto", "lockd.proto", "Protocol/member.proto", "Protocol/events.proto"],
            name => Assert.True(File.Exists(root[$"usr/share/clusterd/proto/{name}"]), name));

        Assert.Equal(
            Directory.GetFiles(BuiltPackages.Source("api/Python/clusterd")).Select(Path.GetFileName).Order(),
            Directory.GetFileSystemEntries(root["usr/lib/python3/dist-packages/clusterd"]).Select(Path.GetFileName).Order());

        string manual = root["usr/share/doc/clusterd"];
        string[] pages = Directory.GetFiles(manual, "*.md", SearchOption.AllDirectories);
        Assert.Contains(Path.Combine(manual, "operating/demo.md"), pages);
        Assert.Empty(PageLinks.Broken(manual, pages));
    }

    [Theory]
    [InlineData("usr/bin/clusterctl", "sta", "status")]
    [InlineData("usr/sbin/clusterd", "--con", "--config")]
    [InlineData("usr/sbin/lockd", "--spa", "--space")]
    public async Task Each_program_has_completions(string program, string typed, string expected)
    {
        UnpackedPackage root = await packages.ProgramsAsync();
        string name = Path.GetFileName(program);

        string bash = $$"""
            source {{root[$"usr/share/bash-completion/completions/{name}"]}}
            COMP_WORDS=({{name}} {{typed}}) COMP_CWORD=1 COMP_LINE='{{name}} {{typed}}'
            COMP_POINT=${#COMP_LINE}
            _{{name}} {{root[program]}}
            complete -p {{name}} >/dev/null && echo "${COMPREPLY[@]}"
            """;
        Assert.Equal(expected, (await ThrowAwayRoot.RunAsync("bash", ["--norc", "-c", bash])).Trim());
        Assert.Equal($"#compdef {name}", File.ReadLines(root[$"usr/share/zsh/vendor-completions/_{name}"]).First());
        Assert.Contains(
            File.ReadLines(root[$"usr/share/fish/vendor_completions.d/{name}.fish"]),
            line => line.StartsWith($"complete -c {name} ", StringComparison.Ordinal));
    }

    [GeneratedRegex(@"^usr/share/.*/(bin|obj)$|(^|/)\.|(~|\.(dll|pdb|dbg|cache|csproj|props|targets|orig|new|deps\.json))$")]
    private static partial Regex Litter();

    [GeneratedRegex(@"^usr/share/doc/clusterd/samples/[a-z-]+/[a-z]+\.csproj$")]
    private static partial Regex SampleProject();
}
