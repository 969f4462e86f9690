namespace Cluster.Api.Cli.Doctor;

/// <summary>What a check has found.</summary>
/// <param name="Severity">How much it matters.</param>
/// <param name="What">What is so, in one line.</param>
/// <param name="Remedy">What to do about it; absent when nothing is.</param>
internal sealed record Finding(Severity Severity, string What, string? Remedy = null)
{
    /// <summary>The check that found it.</summary>
    public string Check { get; init; } = "";

    /// <summary>The cause code, if a daemon reported it.</summary>
    public string? Cause { get; init; }
}
