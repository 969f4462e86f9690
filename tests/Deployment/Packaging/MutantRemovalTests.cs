using System.Buffers;
using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The deliberate bugs that prove the checkers are in no shipped program or library.</summary>
public sealed partial class MutantRemovalTests(BuiltPackages packages)
{
    private static readonly string[] s_folders = ["membership", "fencing-agents", "dlm-adapter", "api"];

    [Fact]
    [Tier(Tier.Shipped)]
    public async Task No_shipped_program_or_library_contains_the_name_of_a_mutant()
    {
        string[] names =
        [
            .. from file in ProductFiles()
               where Path.GetFileName(file).Contains("Mutation", StringComparison.Ordinal)
               from member in Member().Matches(File.ReadAllText(file))
               where member.Value != "OrphansLost" // Also the released name of a log event of lockd.
               select member.Value,
        ];
        Assert.True(names.Length > 200, $"only {names.Length} mutants were found in the source");
        Assert.Contains("DeclareDownEarly", NamesIn(RepositoryLayout.Root + "/membership/Core/bin/"
            + $"{RepositoryLayout.Configuration}/net11.0/Cluster.Membership.dll", names));

        using TemporaryFolder libraries = new();
        foreach (string package in Directory.GetFiles(Path.GetDirectoryName((await packages.GetAsync()).Programs)!, "*.nupkg"))
        {
            ZipFile.ExtractToDirectory(package, libraries.Path, overwriteFiles: true);
        }

        UnpackedPackage main = await packages.ProgramsAsync(), host = await packages.PlugInsAsync();
        string[] files =
        [
            .. Directory.GetFiles(main["usr/lib/clusterd"]), host["usr/lib/clusterd/clusterd-plugins"],
            .. Directory.GetFiles(libraries.Path, "*.dll", SearchOption.AllDirectories),
        ];

        Assert.Contains(main["usr/lib/clusterd/lockd"], files);
        Assert.Contains(libraries["lib/net11.0/Cluster.Locks.dll"], files);
        Assert.All(files, file => Assert.Empty(NamesIn(file, names)));
    }

    [Fact]
    public async Task Every_mutant_of_the_product_has_the_form_that_the_build_removes()
    {
        using TemporaryFolder copies = new();
        foreach (string folder in s_folders)
        {
            ProcessResult result = await StripAsync(Path.Combine(RepositoryLayout.Root, folder), copies[folder]);
            Assert.True(result.ExitCode == 0, result.Error);
        }

        Assert.Empty(
            from file in ProductFiles()
            let copy = copies[Path.GetRelativePath(RepositoryLayout.Root, file)]
            from line in File.ReadLines(File.Exists(copy) ? copy : file)
            where Use().IsMatch(line.Split("//")[0])
            select $"{Path.GetFileName(file)}: {line.Trim()}");
    }

    [Fact]
    public async Task Only_the_mutant_is_removed_and_line_numbers_stay()
    {
        using TemporaryFolder source = new(), copies = new();
        string[] mutant = ["if (Mutants.IsOn(m, M.A | M.B)", "    && (a || b))", "{", "    if (c)", "    {", "    }", "}"];
        File.WriteAllLines(source["Rule.cs"], ["Before();", .. mutant, "After();"]);

        ProcessResult result = await StripAsync(source.Path, copies.Path);

        Assert.Equal("Rule.cs", result.Output.Trim());
        Assert.Equal(
            ["#nullable enable", $"#line 1 \"{source["Rule.cs"]}\"", "Before();", .. mutant.Select(_ => ""), "After();"],
            File.ReadAllLines(copies["Rule.cs"]));
    }

    [Theory]
    [InlineData("if (Mutants.IsOn(m, M.A) || isDown)\n{\n}\nNext();", "only && may follow")]
    [InlineData("if (Mutants.IsOn(m, M.A) && a\n    || isDown)\n{\n}\nNext();", "only && may follow")]
    [InlineData("if (Mutants.IsOn(m, M.A) == false)\n{\n}\nNext();", "only && may follow")]
    [InlineData("if (Mutants.IsOn(m, M.A))\n{\n}\nelse\n{\n}", "a mutant has no else")]
    [InlineData("if (Mutants.IsOn(m, M.A))\n    return;\nif (isDown)\n{\n}", "needs braces")]
    public async Task A_statement_whose_removal_would_change_the_true_rule_fails_the_build(string code, string error)
    {
        using TemporaryFolder source = new(), copies = new();
        File.WriteAllText(source["Rule.cs"], code);

        ProcessResult result = await StripAsync(source.Path, copies.Path);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(error, result.Error, StringComparison.Ordinal);
    }

    private static Task<ProcessResult> StripAsync(string folder, string copies) => ProcessRunner.RunAsync(
        "env", ["-C", folder, $"{RepositoryLayout.Root}/packaging/strip-mutants.sh", copies], TimeSpan.FromMinutes(2));

    private static IEnumerable<string> ProductFiles() =>
        from folder in s_folders
        from file in Directory.EnumerateFiles(Path.Combine(RepositoryLayout.Root, folder), "*.cs", SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        select file;

    private static string[] NamesIn(string file, string[] names)
    {
        // With one character for each byte, a single pass looks for all names in UTF-8 and UTF-16.
        string program = Encoding.Latin1.GetString(File.ReadAllBytes(file));
        string[] forms = [.. names, .. names.Select(name => Encoding.Latin1.GetString(Encoding.Unicode.GetBytes(name)))];
        return program.AsSpan().ContainsAny(SearchValues.Create(forms, StringComparison.Ordinal))
            ? [.. forms.Where(form => program.Contains(form, StringComparison.Ordinal))]
            : [];
    }

    [GeneratedRegex(@"(?<=^    )(?!None\b)\w+(?= =)", RegexOptions.Multiline)]
    private static partial Regex Member();

    [GeneratedRegex(@"\bMutants\.IsOn\b|\wMutations?\.(?!None\b)[A-Z]")]
    private static partial Regex Use();
}
