using Cluster.Tests.Search;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>One search through every order of the steps of a restart, within its bounds.</summary>
internal sealed record RestartSearch(RestartBounds Bounds, long States, long Settled, Counterexample? Counterexample)
{
    /// <summary>The part that CI runs.</summary>
    public static IReadOnlyList<RestartBounds> Quick { get; } =
    [
        new() { LockdKills = 2, DaemonKills = 1, Requests = 1 },
        new() { LockdKills = 2, Requests = 1, Returns = 1 },
        new() { LockdKills = 1, Requests = 1, Returns = 1, ClientEnds = 1, LostRecords = 1 },
        new() { LockdKills = 1, Requests = 2, Releases = 1, Idles = 1, Failures = 1 },
        new() { HasOrphan = true, LockdKills = 1, DaemonKills = 1, Releases = 1 },
        new() { HasOrphan = true, HandOvers = 1, Failures = 1 },
        new() { HasOrphan = true, Expulsions = 1 },
        new() { LockdKills = 2, Requests = 1, Returns = 2, LostRecords = 1 },
    ];

    public static IReadOnlyList<RestartBounds> Whole { get; } =
    [
        new() { HasOrphan = true, LockdKills = 2, DaemonKills = 1 },
        new() { HasOrphan = true, LockdKills = 1, Failures = 1 },
        new() { LockdKills = 2, Requests = 1, Returns = 1, ClientEnds = 1, LostRecords = 1 },
        new() { HasOrphan = true, HandOvers = 1, Expulsions = 1, Releases = 1 },
        new() { LockdKills = 3, DaemonKills = 1, Requests = 1, Failures = 1 },
    ];

    public static RestartSearch Run(RestartBounds bounds, RestartMutant mutant = default)
    {
        RestartModel model = new(bounds, mutant);
        Explorer<RestartModel.State, int> explorer = new(model);
        Counterexample? found = explorer.Explore(model.Start);
        return new RestartSearch(bounds, explorer.States, model.Settled, found);
    }

    public override string ToString() =>
        $"{Bounds}: {States:N0} states, {Settled:N0} of them settled{(Counterexample is null ? "" : $"\n{Counterexample}")}";
}
