namespace Cluster.Api.Contract;

/// <summary>A problem or a wait, described for an operator.</summary>
/// <param name="Subject">What it is about: a node's or a group's name, <c>quorum</c> or <c>fencing</c>.</param>
/// <param name="Problem">What is wrong: the headline and the detail in one sentence.</param>
/// <param name="Remedy">What to do about it.</param>
public sealed record AttentionDocument(string Subject, string Problem, string Remedy)
{
    /// <summary>A stable code, such as <c>no-quorum</c>. Later releases may add codes. Absent from a daemon of 0.6.0.</summary>
    public string? Cause { get; init; }

    /// <summary>How much it matters.</summary>
    public AttentionSeverity Severity { get; init; }

    /// <summary>What is wrong, in one short line. Absent from a daemon of 0.6.0.</summary>
    public string? Headline { get; init; }

    /// <summary>The reason or consequence that the headline leaves out; absent if there is none.</summary>
    public string? Detail { get; init; }

    /// <summary>Whether the cluster is resolving it without an operator.</summary>
    public bool Transient { get; init; }

    /// <summary>Whether it comes from the last known state, and may be over.</summary>
    public bool Stale { get; init; }

    /// <summary>In a summary, all subjects of an item that stands for several; absent otherwise.</summary>
    public IReadOnlyList<string>? Subjects { get; init; }

    /// <summary>Makes an item whose problem consists of the headline and the detail.</summary>
    public static AttentionDocument Of(
        AttentionSeverity severity, string cause, string subject, string headline, string? detail, string remedy) =>
        new(subject, string.IsNullOrEmpty(detail) ? headline : $"{headline}: {detail}", remedy)
        {
            Cause = cause,
            Severity = severity,
            Headline = headline,
            Detail = string.IsNullOrEmpty(detail) ? null : detail,
        };
}
