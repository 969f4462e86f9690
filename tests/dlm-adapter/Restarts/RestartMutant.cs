using Cluster.Locks.Hosting;
using Cluster.Membership;

namespace Cluster.Locks.Tests.Restarts;

/// <summary>A deliberate fault in one of the three cores that the search of restarts runs; by default none.</summary>
internal readonly record struct RestartMutant(SuccessionMutations Succession, HolderMutations Holders, DoubtMutations Doubt)
{
    public static IReadOnlyList<string> Names { get; } =
    [
        .. Enum.GetNames<SuccessionMutations>()[1..],
        .. Enum.GetNames<HolderMutations>()[1..],
        nameof(DoubtMutations.FormerReleasedEarly),
        nameof(DoubtMutations.FormerNeverReleased),
    ];

    /// <summary>None for a name that is not among <see cref="Names"/>.</summary>
    public static RestartMutant Named(string name) =>
        new(Parse<SuccessionMutations>(name), Parse<HolderMutations>(name), Parse<DoubtMutations>(name));

    private static T Parse<T>(string name)
        where T : struct, Enum => Names.Contains(name) && Enum.TryParse(name, out T found) ? found : default;
}
