using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace Cluster.Simulation.Tests;

/// <summary>What must be true of the list of mistakes for it to prove anything of the checkers.</summary>
[Tier(Tier.Default)]
public sealed partial class MutantTests
{
    private static readonly string[] s_promises = ["S1", "S2", "S3", "S4", "S5", "S6", "S7", "S8", "S9", "L1", "L2", "L3", "L4"];

    [Fact]
    public void Every_promise_has_a_mutant_that_is_said_to_break_it()
    {
        string[] broken = [.. Mutant.All.SelectMany(mutant => mutant.Promises).Distinct()];

        Assert.Empty(s_promises.Except(broken));
    }

    [Fact]
    public void The_record_lists_all_mutants_in_their_order_with_what_they_break()
    {
        Assert.Equal(Mutant.All.Select(mutant => $"{mutant.Name}: {mutant.Promise}"), Rows().Select(row => $"{row.Name}: {row.Promise}"));
    }

    /// <summary>
    /// A checker of whose promise every mutant is caught by another one was never shown a real mistake. Which rule catches a mutant first in the record changes with the
    /// simulator, so those that are hunted below count as well.
    /// </summary>
    [Fact]
    public void Every_promise_is_the_rule_that_caught_a_mutant_said_to_break_it()
    {
        IEnumerable<string> caught = Rows().Where(row => row.Promise.Split(", ").Contains(row.Rule)).Select(row => row.Rule);

        Assert.Empty(s_promises.Except(caught).Except(CaughtByTheRuleItself.Select(row => row.Data.Item3)));
    }

    /// <summary>Mutants that break two promises: the seed from which on the second shows soonest as the simulator is now, and its rule.</summary>
    public static TheoryData<string, ulong, string> CaughtByTheRuleItself => new()
    {
        { "generation-kept", 2, "S6" },
        { "ready-before-all-acknowledged", 15, "S8" },
    };

    /// <summary>Each is caught by the rule itself, not by another that the mistake breaks too.</summary>
    [Theory]
    [MemberData(nameof(CaughtByTheRuleItself))]
    public void The_checkers_of_tokens_and_of_exclusion_catch_a_mistake_themselves(string name, ulong from, string rule) => AssertCaught(name, from, rule);

    /// <summary>Few worlds have devices that cut off, so the first seeds don't show this. The hunt begins where it is shortest as the simulator is now.</summary>
    [Theory]
    [InlineData("late-let-in-ignored", 45878)]
    [InlineData("let-in-wait-shortened", 42170)]
    public void A_slow_device_undoes_a_cut_only_when_it_is_not_waited_for(string name, ulong from) => AssertCaught(name, from, "S3");

    [Fact]
    public void A_cut_that_is_undone_is_a_violation_though_no_holder_is_left_on_the_machine()
    {
        Mutant mutant = Mutant.Find("late-let-in-ignored")!;

        Assert.Contains(
            Enumerable.Range(0, 150),
            number => SeedRun.Run(mutant.Seed(45878, number), mutant) is { Rule: "S3", What: { } what } && what.EndsWith("was recorded as cut off", StringComparison.Ordinal));
    }

    private static void AssertCaught(string name, ulong from, string rule)
    {
        Mutant mutant = Mutant.Find(name)!;
        SeedResult caught = Enumerable.Range(0, 150).Select(number => SeedRun.Run(mutant.Seed(from, number), mutant)).First(result => !result.IsClean);

        Assert.Equal(rule, caught.Rule);
        Assert.Contains(rule, mutant.Promises);
        Assert.True(SeedRun.RunWithout(mutant, caught.Seed).IsClean, $"seed {caught.Seed} is not clean without the mistake");
    }

    private static (string Name, string Promise, string Rule)[] Rows()
    {
        string page = File.ReadAllText(Path.Combine(Root(), "docs", "internals", "mutants.md"));
        (string Name, string Promise, string Rule)[] rows =
            [.. Row().Matches(page).Select(row => (row.Groups["name"].Value, row.Groups["promise"].Value, row.Groups[row.Groups["rule"].Success ? "rule" : "promise"].Value))];
        Assert.NotEmpty(rows);
        return rows;
    }

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../.."));

    [GeneratedRegex(@"^\| `(?<name>[a-z-]+)` \| (?<promise>[^|]+) \|(?: (?<rule>[^|]+))? \|$", RegexOptions.Multiline)]
    private static partial Regex Row();
}
