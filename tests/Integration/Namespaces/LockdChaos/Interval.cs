using System.Diagnostics;

namespace Cluster.Integration.Tests.Namespaces.LockdChaos;

/// <summary>The time between two <see cref="Stopwatch"/> timestamps.</summary>
internal readonly record struct Interval(long From, long To)
{
    public double Seconds => Stopwatch.GetElapsedTime(From, To).TotalSeconds;

    public static Interval Since(long from) => new(from, Stopwatch.GetTimestamp());

    /// <param name="others">Intervals that do not overlap each other.</param>
    public double SecondsOutside(IEnumerable<Interval> others) => Seconds - others.Sum(SecondsWithin);

    private double SecondsWithin(Interval other) =>
        Math.Max(0, new Interval(Math.Max(From, other.From), Math.Min(To, other.To)).Seconds);
}
