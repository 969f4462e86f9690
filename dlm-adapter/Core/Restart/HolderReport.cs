using Cluster.Membership;

namespace Cluster.Locks.Hosting;

/// <summary>
/// A process that has lost sessions may still use their locks, so they stay held until it exits or sends this <em>release
/// report</em>. It knows a session by the member that welcomed it, which may since have passed the session on.
/// <para>Invariant: a report ends only sessions that its sender has stopped using.</para>
/// </summary>
/// <param name="Sender">The process, as the kernel names it: none can report for another.</param>
/// <param name="Member">The member by which it knows the sessions; none for a report by key or by an heir.</param>
internal sealed record HolderReport(RecordedProcess Sender, MemberId Member)
{
    /// <summary>The numbers of the sessions.</summary>
    public IReadOnlySet<ulong> Sessions { get; init; } = new HashSet<ulong>();

    /// <summary>A name that the process has chosen for one session; 0: none.</summary>
    public ulong Key { get; init; }

    /// <summary>The process uses no further session of that member, apart from those with a key.</summary>
    public bool IsLast { get; init; }

    /// <summary>The member is one of this lockd, and not of a former one.</summary>
    public bool IsOnOwnMember { get; init; }

    /// <summary>Whether it covers a session of its sender.</summary>
    public bool Names(SessionName name, ulong key) =>
        (key != 0 && key == Key)
        || (name.Member == Member && (Sessions.Contains(name.Number) || (IsLast && !IsOnOwnMember && key == 0)));

    /// <summary>Decides what remains to be done.</summary>
    /// <param name="isMemberRecorded">A record of grants has had all sessions of that member.</param>
    /// <param name="protectsUncounted">See <see cref="GrantRecord.ProtectsUncounted"/>.</param>
    public ReportVerdict Judge(bool isMemberRecorded, bool protectsUncounted)
    {
        if (IsOnOwnMember || (Member == MemberId.None && Key != 0))
        {
            return ReportVerdict.Done;
        }

        if (IsLast)
        {
            return protectsUncounted ? ReportVerdict.Done : ReportVerdict.Release;
        }

        return Member != MemberId.None && Sessions.Count > 0 && isMemberRecorded ? ReportVerdict.Done : ReportVerdict.Repeat;
    }
}
