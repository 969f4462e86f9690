namespace Cluster.Api.Contract;

/// <summary>A supervisor's answer to the question whether its node could run a <see cref="ServiceSpec"/>.</summary>
/// <param name="Errors">Why it could not.</param>
/// <param name="Warnings">What may not be meant.</param>
/// <param name="Resources">The resources, with the timeouts that their agents advise where none was given.</param>
public sealed record ServiceReview(
    IReadOnlyList<string> Errors, IReadOnlyList<string> Warnings, IReadOnlyList<ResourceSpec> Resources)
{
    /// <summary>The parameters by which the service's agents tell their resources apart. Absent before 0.9.0.</summary>
    public IReadOnlyList<UniqueParameter>? Unique { get; init; }

    /// <summary>The units that systemd starts or stops together with the service's own. Absent before 0.10.0.</summary>
    public IReadOnlyList<string>? TiedUnits { get; init; }

    /// <summary>The errors that <c>force</c> overrules, and that an unchanged resource is not refused for.</summary>
    public IReadOnlyList<string>? Overrulable { get; init; }

    /// <summary>Whether an agent's own validation rules out a start on this node. The warnings give the reason.</summary>
    public bool Rejected { get; init; }

    /// <summary>Only in the answer to a search for copies: the resources that run on this node.</summary>
    public IReadOnlyList<string>? Running { get; init; }

    /// <summary>Likewise, those whose probe has failed or was too slow.</summary>
    public IReadOnlyList<string>? Undecided { get; init; }
}
