namespace Cluster.Tests.Runner;

/// <summary>
/// The tests of one tier under one namespace, such as <c>Cluster.Storage.Tests</c>. Each suite has a process of its own, so that
/// tests that measure the heap or wait on timers do not share one with tests that keep the CPU busy.
/// </summary>
internal sealed record Suite(TestProgram Program, string Name, Tier Tier, string? Filter)
{
    /// <summary>Whether no other suite may run beside it.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The suite of a test class: its namespace up to the part <c>Tests</c>.</summary>
    /// <exception cref="InvalidOperationException">The namespace has no such part.</exception>
    public static string NameOf(string testClass) => testClass.IndexOf(".Tests.", StringComparison.Ordinal) is >= 0 and var at
        ? testClass[..(at + ".Tests".Length)]
        : throw new InvalidOperationException($"{testClass} is in no suite: put it in or below a namespace that ends in .Tests");

    /// <summary>The xunit options that select the methods whose full name contains <paramref name="filter"/>.</summary>
    public static string[] Matching(string? filter) => filter is null ? [] : ["-method", $"*{filter}*"];

    /// <summary>Runs it. A method runs a second time only if each of its failures allows that.</summary>
    public async Task<List<TestResult>> RunAsync()
    {
        List<TestResult> results = await Program.RunAsync(Name, Selection());
        string[] methods =
        [
            .. results.Where(result => result.Outcome == Outcome.Failed).GroupBy(result => result.Method)
                .Where(failures => failures.All(failure => failure.MayRetry)).Select(failures => failures.Key),
        ];
        foreach (string method in methods)
        {
            List<TestResult> again = await Program.RunAsync(method, ["-method", method]);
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

        return results;
    }

    private List<string> Selection()
    {
        List<string> selection = ["-class", $"{Name}.*", .. Matching(Filter)];
        if (Tier != Tier.Quick)
        {
            selection.AddRange(["-trait", $"{nameof(Tier)}={Tier}"]);
        }

        foreach (Tier above in Enum.GetValues<Tier>().Where(tier => tier > Tier))
        {
            selection.AddRange(["-trait-", $"{nameof(Tier)}={above}"]);
        }

        return selection;
    }
}
