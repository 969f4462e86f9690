namespace Cluster.Tests.Runner;

/// <summary>
/// The tests of a run under one namespace, such as <c>Cluster.Storage.Tests</c>, that ask the same of the machine.
/// Each has a process of its own, so that tests that measure the heap or wait on timers do not share one with busy tests.
/// </summary>
/// <param name="Name">The namespace, or the class of an integration test.</param>
/// <param name="Demand">That of its tests.</param>
/// <param name="Program">Where its tests are.</param>
/// <param name="Selection">The xunit options that select them.</param>
internal sealed record Suite(string Name, Demand Demand, TestProgram Program, string[] Selection) : Job(Name, Demand)
{
    private const string Integration = "Cluster.Integration.Tests";

    /// <summary>The full names of its classes.</summary>
    public required string[] Classes { get; init; }

    /// <summary>Groups the <paramref name="chosen"/> of <paramref name="all"/> tests; each is in exactly one suite.</summary>
    /// <exception cref="InvalidOperationException">A test's namespace has no part <c>Tests</c>.</exception>
    public static IEnumerable<Suite> Of(IEnumerable<TestMethod> chosen, IReadOnlyList<TestMethod> all) => chosen
        .GroupBy(test => (test.Program, Place: PlaceOf(test)))
        .Select(tests => new Suite(tests.Key.Place.Name, tests.Key.Place.Demand, tests.Key.Program, Select([.. tests], all))
        {
            Classes = [.. tests.Select(test => test.Class).Distinct()],
        });

    /// <summary>Runs it. A method runs a second time only if each of its failures allows that.</summary>
    public override async Task<(List<TestResult> Results, TimeSpan Cpu)> RunAsync(CancellationToken cancellation)
    {
        (List<TestResult> results, TimeSpan cpu) = await Program.RunAsync(Name, Selection, Demand, cancellation);
        string[] methods =
        [
            .. results.Where(result => result.Outcome == Outcome.Failed).GroupBy(result => result.Method)
                .Where(failures => failures.All(failure => failure.MayRetry)).Select(failures => failures.Key),
        ];
        foreach (string method in methods)
        {
            (List<TestResult> again, _) = await Program.RunAsync(method, ["-method", method], Demand, cancellation);
            if (again.TrueForAll(result => result.Outcome == Outcome.Passed))
            {
                results = [.. results.Select(first => first.Method == method && first.Outcome == Outcome.Failed
                    ? first with { Outcome = Outcome.Passed, IsRetry = true }
                    : first)];
            }
            else
            {
                // The second run may have failed in a worse way than the first.
                results.AddRange(again.Where(result => result.Outcome == Outcome.Failed && !result.MayRetry));
            }
        }

        return (results, cpu);
    }

    /// <summary>
    /// A process runs one integration test at a time, so each class gets a process. Those of the full tier stay together, and
    /// alone: they share guests, or measure.
    /// </summary>
    private static (string Name, Demand Demand) PlaceOf(TestMethod test) => (NameOf(test.Class), test) switch
    {
        (string name, { Demand: Demand.CpuBound }) => ($"{name} (CPU-bound)", Demand.CpuBound),
        (string name, { Demand: Demand.Exclusive }) => ($"{name} (alone)", Demand.Exclusive),
        (Integration, { Tier: Tier.Full, IsSample: false }) => ($"{Integration} (alone)", Demand.Exclusive),
        (Integration, _) => (test.Class, Demand.Shared),
        (string name, _) => (name, Demand.Shared),
    };

    private static string NameOf(string testClass) => testClass.IndexOf(".Tests.", StringComparison.Ordinal) is >= 0 and var at
        ? testClass[..(at + ".Tests".Length)]
        : throw new InvalidOperationException($"{testClass} is in no suite: put it in or below a namespace that ends in .Tests");

    /// <summary>Names the classes and their unwanted methods, which keeps the command line short.</summary>
    private static string[] Select(HashSet<TestMethod> wanted, IReadOnlyList<TestMethod> all)
    {
        HashSet<(TestProgram, string Name)> classes = [.. wanted.Select(test => (test.Program, test.Class))];
        return
        [
            .. classes.SelectMany(testClass => (string[])["-class", testClass.Name]),
            .. all.Where(test => classes.Contains((test.Program, test.Class)) && !wanted.Contains(test))
                .SelectMany(test => (string[])["-method-", test.FullName]),
        ];
    }
}
