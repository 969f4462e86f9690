using System.Reflection;
using System.Runtime.CompilerServices;
using Cluster.Membership.Tests;
using Cluster.Simulation.Cli;

namespace Cluster.Simulation.Tests;

/// <summary>The checkers catch every mutant, and every promise has one.</summary>
[CpuBound]
public sealed class MutantTests
{
    /// <summary>How many seeds are tried from a record on that no longer catches its mutant.</summary>
    private const int MaxTries = 200;

    private static readonly string[] s_promises =
    [
        "S1", "S2", "S3", "S4", "S5", "S6", "S7", "S8", "S9", "S10",
        "L1", "L2", "L3", "L4", "L5", "L6", "L7", "L8", "L9", "L10",
    ];

    public static TheoryData<string> All => [.. Mutant.All.Select(mutant => mutant.Name)];

    /// <summary>Mutants that many seeds catch, so that a stale record costs little. They span the kinds of world.</summary>
    public static TheoryData<string, string> OneForEachPromise => new()
    {
        { "S1", "duplicates-applied" },
        { "S2", "declare-down-early" },
        { "S3", "exit-taken-for-evidence" },
        { "S4", "attempt-before-commit" },
        { "S5", "resumed-after-down" },
        { "S6", "generation-kept" },
        { "S7", "sync-skipped" },
        { "S8", "ready-before-all-acknowledged" },
        { "S9", "unseen-device-trusted" },
        { "S10", "powered-on-before-release" },
        { "L1", "majority-fenced" },
        { "L2", "grace-without-end" },
        { "L3", "oldest-member-blamed" },
        { "L4", "log-stall-unrecorded" },
        { "L5", "tolerance-ignored" },
        { "L6", "paused-holder-awaited" },
        { "L7", "reboot-without-leave" },
        { "L8", "held-fence-ends-lease" },
        { "L9", "no-turns" },
        { "L10", "forecast-ignores-pair" },
    };

    [Tier(Tier.Shipped)]
    [Theory]
    [MemberData(nameof(All))]
    public void Every_mutant_is_caught_by_its_recorded_seed(string name) => Catch(name);

    [Tier(Tier.Default)]
    [Theory]
    [MemberData(nameof(OneForEachPromise))]
    public void The_checker_of_a_promise_catches_a_mutant(string promise, string name) => Assert.Equal(promise, Catch(name).Rule);

    [Fact]
    public void Every_promise_has_a_mutant_in_the_default_tier() =>
        Assert.Equal(s_promises, OneForEachPromise.Select(row => row.Data.Item1));

    [Fact]
    public void Every_mutant_has_a_recorded_seed()
    {
        SortedSet<string> differing = new(MutantSeeds.OfRepository().Seeds.Keys, StringComparer.Ordinal);
        differing.SymmetricExceptWith(Mutant.All.Select(mutant => mutant.Name));

        Assert.True(
            differing.Count == 0,
            $"records and mutants differ in {string.Join(", ", differing)}; run {MutantSeeds.RefreshCommand}");
    }

    [Fact]
    public void Mutants_have_names_of_their_own_and_cover_every_switch_of_the_engine()
    {
        Assert.Equal(Mutant.All.Count, Mutant.All.Select(mutant => mutant.Name).Distinct().Count());
        AssertCovered(mutant => mutant.Raft);
        AssertCovered(mutant => mutant.Membership);
        AssertCovered(
            mutant => mutant.Restart, typeof(PlannedWorkTests), typeof(TwoNodeMaintenanceTests), typeof(TwoNodeLeaveTests),
            typeof(TwoNodeDiskTests), typeof(RestartPointTests), typeof(DrillStewardTests));
        AssertCovered(mutant => mutant.Kernel);
        AssertCovered(mutant => mutant.Petting);
        AssertCovered(
            mutant => mutant.Tolerance, typeof(CutWitnessTests), typeof(CutTests), typeof(TurnSearchTests),
            typeof(TurnScheduleTests), typeof(CrashLoopTests));

        // The simulator hunts a mutant, unless a theory in one of the named classes catches it.
        static void AssertCovered<T>(Func<Mutant, T> switchOf, params Type[] classes)
            where T : struct, Enum
        {
            IEnumerable<T> caught = classes.SelectMany(each => each.GetMethods())
                .SelectMany(test => test.GetCustomAttributes<InlineDataAttribute>()).SelectMany(row => row.Data).OfType<T>();
            Assert.Equal(Enum.GetValues<T>().Order(), Mutant.All.Select(switchOf).Union(caught).Order());
        }
    }

    [Fact]
    public void The_manual_lists_each_mutant_that_is_caught_by_other_rules_than_its_promises()
    {
        IEnumerable<string> rows = File.ReadLines(Path.Combine(Root(), "docs", "internals", "mutants.md"))
            .Where(line => line.StartsWith("| `", StringComparison.Ordinal));

        IEnumerable<Mutant> exceptions = Mutant.All.Where(mutant => OtherRules(mutant).Length > 0);
        Assert.Equal(exceptions.Select(mutant => $"| `{mutant.Name}` | {mutant.Promise} |{OtherRules(mutant)} |"), rows);

        static string OtherRules(Mutant mutant) =>
            mutant.Rules.SequenceEqual(mutant.Promises) ? "" : $" {string.Join(", ", mutant.Rules)}";
    }

    internal static SeedResult Catch(string name)
    {
        ulong recorded = MutantSeeds.OfRepository().Seeds.GetValueOrDefault(name, 1UL);
        SeedResult? caught = MutantHunt.Run(Mutant.Find(name)!, recorded, MaxTries, Environment.ProcessorCount);

        Assert.True(
            caught is not null,
            $"{name} is not caught in {MaxTries} seeds from its recorded seed {recorded} on; run {MutantSeeds.RefreshCommand}");
        if (caught.Seed != recorded)
        {
            TestContext.Current.AddWarning(
                $"seed {recorded} no longer catches {name}, but {caught.Seed} does; run {MutantSeeds.RefreshCommand}");
        }

        return caught;
    }

    private static string Root([CallerFilePath] string file = "") => Path.GetFullPath(Path.Combine(Path.GetDirectoryName(file)!, "../../.."));
}
