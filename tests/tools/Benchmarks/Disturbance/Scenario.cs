namespace Cluster.Benchmarks.Disturbance;

/// <summary>One row of the table.</summary>
/// <param name="Part">Its name for <c>--only</c>.</param>
/// <param name="Name">What is done.</param>
/// <param name="RunAsync">Does it, and returns the measured <see cref="Effect"/>.</param>
internal sealed record Scenario(string Part, string Name, Func<Rig, Task<string>> RunAsync)
{
    /// <summary>The longest pause or cut that the defaults must survive.</summary>
    public const int BudgetSeconds = 5;

    public Layout Layout { get; init; } = new();

    /// <summary>Why it does not apply to corosync; null if it does.</summary>
    public string? OursOnly { get; init; }

    /// <summary>Whether it would disturb other clusters too.</summary>
    public bool RunsAlone { get; init; }

    public bool MustBeSurvived { get; init; } = true;

    public static IEnumerable<Scenario> Table(DisturbanceOptions options)
    {
        double seconds = options.Quick ? 4 : 20;
        foreach ((bool cut, bool leader) in new[] { (false, false), (false, true), (true, false), (true, true) })
        {
            foreach (double length in options.Seconds ?? (options.Quick ? [3] : [1, 3, 5, 6, 7, 10]))
            {
                yield return Silence(cut, leader ? null : 1, length);
            }
        }

        yield return new("ports", "a switch reboots, ports return 2 s apart", NetworkFaults.RebootSwitchAsync)
        {
            Layout = new(Nodes: 5),
        };
        yield return new("pages", "code pages are dropped, the disk is slow", rig => MemoryPressure.RunAsync(rig, seconds))
        {
            Layout = new(WithOwnProgram: true),
        };
        yield return new(
            "non-voter", "leader dies, non-voters connect late", rig => NetworkFaults.DelayNonVotersAsync((OwnRig)rig))
        {
            Layout = new(Nodes: 5, IsGrown: true),
            OursOnly = "it makes no connection to a leader",
        };
        yield return new("names", "leader dies, first name server is silent", NetworkFaults.SilenceNameServerAsync)
        {
            Layout = new(IsGrown: true, WithNames: true),
        };
        yield return new("syncs", "leader dies, syncs take 500 ms", rig => MachineFaults.SlowSyncsAsync(rig, 500))
        {
            OursOnly = "it has no log to sync",
        };
        foreach (int percent in options.Quick ? [20] : new[] { 5, 20 })
        {
            yield return new("loss", $"{percent} % packet loss", rig => NetworkFaults.LoseAsync(rig, percent, seconds));
        }

        foreach (int ms in options.Quick ? [50] : new[] { 50, 100 })
        {
            yield return new("delay", $"all packets take {ms} ms each way", rig => NetworkFaults.DelayAsync(rig, ms, seconds));
        }

        yield return new("cpu", "16 busy processes for each core", rig => MachineFaults.StarveAsync(rig, 16, seconds))
        {
            RunsAlone = true,
        };
    }

    /// <summary>A pause or cut of any of three nodes, within the budget.</summary>
    public static Scenario Draw(Random random) => Silence(
        cut: random.Next(2) == 0,
        random.Next(3) is var follower and < 2 ? follower : null,
        random.Next(20, (100 * BudgetSeconds) + 1) / 100.0);

    /// <summary>A pause or cut of the follower at an index, or of the leader.</summary>
    private static Scenario Silence(bool cut, int? follower, double seconds)
    {
        int Node(Rig rig) => follower is { } index ? rig.Followers[index] : rig.Leader;
        string who = follower is null ? "leader" : "follower";
        Scenario scenario = cut
            ? new("cut", $"{who}'s link is cut for {seconds} s", rig => NetworkFaults.CutAsync(rig, Node(rig), seconds))
            : new("pause", $"{who} pauses for {seconds} s", rig => MachineFaults.PauseAsync(rig, Node(rig), seconds));
        return scenario with { MustBeSurvived = seconds <= BudgetSeconds };
    }
}
