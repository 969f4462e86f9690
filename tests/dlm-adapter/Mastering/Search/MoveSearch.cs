using System.Diagnostics;
using Cluster.Tests.Search;
using Step = (int Member, Cluster.Locks.Mastering.Tests.Search.MemberInput Input);

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary>
/// Searches every interleaving within some bounds, from each of a few beginnings in which member 1 is the master.
/// </summary>
internal static class MoveSearch
{
    /// <summary>The calls before the search. A member that has released its lock remembers the master.</summary>
    public static IReadOnlyList<(string Name, Step[] Calls)> Beginnings { get; } =
    [
        ("m1 holds PR, m2 has released", [Take(1), Take(2), Release(2)]),
        ("m2 holds PR", [Take(1), Take(2), Release(1)]),
    ];

    public static SearchResult Run(SearchBounds bounds, Func<LockSpaceOptions, LockSpaceOptions>? adjust = null)
    {
        long began = Stopwatch.GetTimestamp();
        SearchResult[] parts =
            [.. Enumerable.Range(1, 3).AsParallel().AsOrdered().Select(directory => Run(bounds, adjust, directory))];
        return new SearchResult(bounds)
        {
            States = parts.Sum(part => part.States),
            MemberStates = parts.Sum(part => part.MemberStates),
            Audits = parts.Sum(part => part.Audits),
            Counterexample = parts.Select(part => part.Counterexample).OfType<Counterexample>().MinBy(found => found.Steps.Count),
            Took = Stopwatch.GetElapsedTime(began),
        };
    }

    /// <summary>A name whose directory entry is at this member in the first generation.</summary>
    public static ResourceName NameFor(int directory)
    {
        DirectoryShare[] shares = DirectoryShare.Of(Enumerable.Range(1, 3).Select(member => (RealMember.IdOf(member), 1)));
        return Enumerable.Range(0, 1000)
            .Select(each => ResourceName.Create($"r{each}"))
            .First(name => Rendezvous.Choose(name, shares) == RealMember.IdOf(directory));
    }

    private static SearchResult Run(SearchBounds bounds, Func<LockSpaceOptions, LockSpaceOptions>? adjust, int directory)
    {
        MemberGraph graph = new(NameFor(directory), adjust ?? (options => options));
        SpaceModel model = new(graph);
        Explorer<SpaceState, Step> explorer = new(model);
        Counterexample? first = null;
        foreach ((string name, Step[] calls) in Beginnings)
        {
            if (explorer.Explore(model.Start(calls, bounds)) is { } found)
            {
                string beginning = $"m1 is the master, m{directory} the directory member, and {name}";
                first = found with { Steps = [beginning, .. found.Steps] };
                break;
            }
        }

        return new SearchResult(bounds)
        {
            States = explorer.States,
            MemberStates = graph.Count,
            Audits = model.Audits,
            Counterexample = first,
        };
    }

    private static Step Take(int member) => (member, new(InputKind.Request, (int)LockMode.PR));

    private static Step Release(int member) => (member, new(InputKind.Release, 1));
}
