namespace Cluster.Api.Cli.Demo;

/// <summary>What must happen, and in which order.</summary>
/// <param name="Steps">The steps that must happen.</param>
/// <param name="Order">Pairs of them of which the first comes first.</param>
internal sealed record ExpectedSteps(IReadOnlyList<string> Steps, IReadOnlyList<(string Before, string After)> Order)
{
    private static readonly string[] s_managers = ["inProcessGranting", "userSpaceGranting"];

    public static ExpectedSteps Of(DemoBreak broken) => broken switch
    {
        DemoBreak.BmcPassword => Along(["confirmed"], "confirmed"),
        DemoBreak.BmcLies => Along(["attemptFailed", "secondLevel", "observedOff"], "observedOff"),
        DemoBreak.BmcSwapped => new(["wrongTarget", "drillRefused", "nothingSwitchedOff"], []),
        DemoBreak.LeaderDiesMidway => Midway(),
        _ => Along(["observedOff"], "observedOff"),
    };

    /// <summary>The same with the kernel's lock manager beside the other two.</summary>
    public ExpectedSteps WithKernel() => new(
        [.. Steps, "spaceRestarted", "kernelGranting"],
        [.. Order, ("observedOff", "spaceRestarted"), ("spaceRestarted", "kernelGranting")]);

    // Two nodes are gone: the first may be back before the proof about the second lets the others go on.
    private static ExpectedSteps Midway()
    {
        ExpectedSteps usual = Along(["leaderKilled", "observedOff"], "observedOff");
        return new(
            [.. usual.Steps, "leaderObservedOff", "leaderRejoined"],
            [
                .. usual.Order.Where(pair => pair.After != "rejoined"),
                ("observedOff", "rejoined"), ("leaderKilled", "leaderObservedOff"), ("leaderObservedOff", "leaderRejoined"),
            ]);
    }

    private static ExpectedSteps Along(string[] fencing, string proof)
    {
        string[] line = ["stopped", "lastContact", "down", "fenceStarted", .. fencing];
        return new(
            [.. line, .. s_managers, "rejoined"],
            [.. line.Zip(line.Skip(1)), .. s_managers.Select(manager => (proof, manager)), .. s_managers.Select(manager => (manager, "rejoined"))]);
    }
}
