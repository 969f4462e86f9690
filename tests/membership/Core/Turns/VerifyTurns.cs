using System.Diagnostics;
using Cluster.Tests.Search;

namespace Cluster.Membership.Tests;

/// <summary>The part of <c>./cluster verify</c> that searches the race of two nodes.</summary>
internal static class VerifyTurns
{
    public static TurnBounds[] Quick { get; } =
    [
        new(Requests: 3, Offers: 3, Waits: 1, Changes: 1, Orders: 1, Restarts: 0),
        new(Requests: 2, Offers: 2, Waits: 1, Changes: 1, Orders: 1, Restarts: 1),
    ];

    public static TurnBounds[] Whole { get; } = [new(Requests: 3, Offers: 3, Waits: 2, Changes: 1, Orders: 1, Restarts: 1)];

    /// <summary>Exits with 0 if no invariant breaks, and with 1 if one does.</summary>
    public static int Run(bool isQuick)
    {
        Console.WriteLine("Every interleaving of two nodes that agree on their turns, with each clock at its bound in turn.");
        foreach (TurnBounds bounds in isQuick ? Quick : [.. Quick, .. Whole])
        {
            long start = Stopwatch.GetTimestamp();
            (long states, Counterexample? broken) = TurnSearch.Run(bounds);
            Console.WriteLine($"{bounds}: {states:N0} states in {Stopwatch.GetElapsedTime(start).TotalSeconds:0} s");
            if (broken is not null)
            {
                Console.WriteLine(broken);
                return 1;
            }
        }

        Console.WriteLine("No two orders overlap within these bounds.");
        return 0;
    }
}
