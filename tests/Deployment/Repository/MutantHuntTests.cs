using System.Text.RegularExpressions;
using Cluster.Tests.DevCluster;

namespace Cluster.Packaging.Tests;

/// <summary>
/// A mutant counts as hunted if a test of the shipped tier, or its data, names it or enumerates its enum. This reads the source,
/// because no test program links every assembly.
/// </summary>
public sealed partial class MutantHuntTests
{
    [Fact]
    public void The_shipped_tier_hunts_every_mutant()
    {
        (string Type, string Name)[] mutants =
        [
            .. from source in Sources("*.cs", "membership", "fencing-agents", "dlm-adapter", "api")
               from type in MutantEnum().Matches(source)
               from member in EnumMember().Matches(type.Groups[2].Value)
               select (type.Groups[1].Value, member.Value),
        ];
        string hunts = string.Concat(Sources("*Tests.cs", "tests").SelectMany(ShippedTests));
        Assert.True(mutants.Length > 250, $"only {mutants.Length} mutants were found in the source");
        Assert.Contains("Mutant.All", hunts, StringComparison.Ordinal);
        hunts += string.Concat(Sources("Mutant.*.cs", "tests/tools/Simulation"));
        HashSet<string> named = [.. Mention().Matches(hunts).Select(mention => mention.Value)];

        string[] missing =
            [.. mutants.Where(each => !named.Contains(each.Type)).Select(each => $"{each.Type}.{each.Name}").Except(named)];

        Assert.True(missing.Length == 0, $"Add a test of the shipped tier that catches each of: {string.Join(", ", missing)}");
    }

    [Theory]
    [InlineData("Default", "Shipped", "Fact", true)]
    [InlineData("Default", "Default", "Fact", false)]
    [InlineData("Default", "Full", "Fact", false)]
    [InlineData("Full", "Shipped", "Fact", false)]
    [InlineData("Default", "Shipped", "Fact(Skip = Why)", false)]
    public void Only_a_test_that_runs_in_that_tier_counts(string ofClass, string ofMethod, string kind, bool counts) =>
        Assert.Equal(counts, ShippedTests($"\n[Tier(Tier.{ofClass})]\n{{\n    [Tier(Tier.{ofMethod})]\n    [{kind}]\n}}").Any());

    private static IEnumerable<string> ShippedTests(string source)
    {
        string[] members = source.Contains("\n[Tier(Tier.Full)]", StringComparison.Ordinal) ? [] : MemberGap().Split(source);
        return
            from test in members
            where test.Contains("\n    [Tier(Tier.Shipped)]", StringComparison.Ordinal)
            where !test.Contains("Skip =", StringComparison.Ordinal)
            let data = DataName().Match(test)
            from member in members
            where member == test || (data.Success && Regex.IsMatch(member, $@"public static .*> {data.Value}\b"))
            select member;
    }

    private static IEnumerable<string> Sources(string pattern, params string[] folders) =>
        from folder in folders
        from file in Directory.EnumerateFiles(Path.Combine(RepositoryLayout.Root, folder), pattern, SearchOption.AllDirectories)
        where !file.Contains("/obj/", StringComparison.Ordinal)
        select Comment().Replace(File.ReadAllText(file), "");

    [GeneratedRegex(@"^ *//.*\n", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex(@" enum (\w+Mutations?)\b([^}]*)")]
    private static partial Regex MutantEnum();

    [GeneratedRegex(@"(?<=\n +)(?!None\b)\w+")]
    private static partial Regex EnumMember();

    [GeneratedRegex(@"\n(?=\n    \S)")]
    private static partial Regex MemberGap();

    [GeneratedRegex(@"(?<=MemberData\(nameof\()\w+")]
    private static partial Regex DataName();

    [GeneratedRegex(@"\b\w+Mutations?\.\w+|(?<=Enum\.Get(Values|Names)<)\w+")]
    private static partial Regex Mention();
}
