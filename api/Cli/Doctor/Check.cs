namespace Cluster.Api.Cli.Doctor;

/// <summary>One thing that is looked at.</summary>
/// <param name="Name">What it is about, in one word.</param>
/// <param name="Fine">What is told when it finds nothing.</param>
/// <param name="Asks">Whether it goes by what each node tells of itself: then it knows nothing of those that were not asked.</param>
/// <param name="Run">Finds what is not as it should be.</param>
internal sealed record Check(string Name, Func<Examination, string> Fine, bool Asks, Func<Examination, IEnumerable<Finding>> Run)
{
    /// <summary>Whether finding nothing rests on the replicated state, and so means nothing while that is stale.</summary>
    public bool NeedsQuorum { get; init; }
}
