using Cluster.Locks.Tests.Restarts;

namespace Cluster.Locks.Mastering.Tests.Search;

/// <summary><c>./cluster verify</c>: the exhaustive searches of lockd's restart and of the lock core.</summary>
internal static class VerifyCommand
{
    private const string Usage = "usage: ./cluster verify [--quick] [--mutant NAME]";

    /// <summary>Each leaves out some of the things in <see cref="Whole"/>, or has others in their place.</summary>
    public static IReadOnlyList<SearchBounds> Quick { get; } =
    [
        new() { Moves = 2, GiveUps = 1, Requests = 1, Cancels = 1 },
        new() { Moves = 1, Requests = 1, Conversions = 1, Releases = 1 },
        new() { Moves = 1, Requests = 1, Timeouts = 1 },
        new() { Moves = 1, GiveUps = 1, Restarts = 1 },
        new() { Requests = 1, Cancels = 1, Restarts = 1 },
    ];

    public static IReadOnlyList<SearchBounds> Whole { get; } =
    [
        new() { Moves = 2, GiveUps = 1, Requests = 1, Cancels = 1, Timeouts = 1, Restarts = 1 },
    ];

    /// <summary>Exits with 0 if no invariant breaks, 1 if one does, and 2 for wrong usage.</summary>
    public static int Run(string[] arguments)
    {
        string[] rest = Array.FindAll(arguments, each => each != "--quick");
        string[] mutants = [.. Enum.GetNames<MoveMutations>()[1..], .. RestartMutant.Names];
        if (rest is not ([] or ["--mutant", _]) || (rest is [_, string name] && !mutants.Contains(name)))
        {
            Console.Error.WriteLine($"verify: can't use '{string.Join(' ', rest)}'.\n{Usage}");
            Console.Error.WriteLine($"The mutants are {string.Join(", ", mutants)}.");
            return 2;
        }

        bool isQuick = rest.Length < arguments.Length;
        string chosen = rest is [_, string named] ? named : nameof(MoveMutations.None);
        bool isOfMoves = Enum.TryParse(chosen, out MoveMutations ofMoves);
        if ((ofMoves == MoveMutations.None && !SearchRestarts(isQuick, RestartMutant.Named(chosen)))
            || (isOfMoves && !SearchMoves(isQuick, ofMoves)))
        {
            return 1;
        }

        Console.WriteLine("No invariant breaks within these bounds.");
        return 0;
    }

    private static bool SearchRestarts(bool isQuick, RestartMutant mutant)
    {
        Console.WriteLine("Every order of the effects of lockd and clusterd on one node, with a kill after each.");
        foreach (RestartBounds bounds in isQuick ? RestartSearch.Quick : [.. RestartSearch.Quick, .. RestartSearch.Whole])
        {
            RestartSearch result = RestartSearch.Run(bounds, mutant);
            Console.WriteLine(result);
            if (result.Counterexample is not null)
            {
                return false;
            }
        }

        return true;
    }

    private static bool SearchMoves(bool isQuick, MoveMutations mutant)
    {
        Console.WriteLine("Every interleaving of three members and one resource, with each member as its directory in turn.");
        string beginnings = string.Join("; or ", MoveSearch.Beginnings.Select(each => each.Name));
        Console.WriteLine($"m1 is the master, and at first: {beginnings}.");
        foreach (SearchBounds bounds in isQuick ? Quick : [.. Quick, .. Whole])
        {
            SearchResult result = MoveSearch.Run(bounds, options => options with { MoveMutations = mutant });
            Console.WriteLine(result);
            if (result.Counterexample is not null)
            {
                return false;
            }
        }

        return true;
    }
}
