namespace Cluster.Membership;

/// <summary>What a member on this node has reported to its daemon: at its join, and then once a second if it reports.</summary>
/// <param name="Group">Its group.</param>
/// <param name="Member">The member.</param>
/// <param name="KeyFingerprint">As in its join.</param>
/// <param name="Reports">Whether further reports will follow.</param>
/// <param name="Unreachable">Members that do not answer on its links to them.</param>
/// <param name="Awaited">Members whose part of a recovery it waits for.</param>
public sealed record LocalMemberReport(
    string Group,
    MemberId Member,
    string KeyFingerprint,
    bool Reports,
    IReadOnlyList<ulong> Unreachable,
    IReadOnlyList<ulong> Awaited)
{
    /// <summary>As in its join.</summary>
    public string Kind { get; init; } = "";

    /// <summary>As in its join.</summary>
    public bool TakesInterim { get; init; }
}
