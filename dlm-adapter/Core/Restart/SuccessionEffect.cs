namespace Cluster.Locks.Hosting;

/// <summary>
/// What a <see cref="Succession"/> wants done, in order. An effect that is <em>answered</em> takes time, and the shell passes the
/// same instance to <see cref="Succession.Answered"/> when it has ended.
/// </summary>
internal abstract record SuccessionEffect
{
    /// <summary>Asks the daemon, which must get the calls in their order. It is answered, also after a timeout.</summary>
    public sealed record Call(HolderCall Kind, Registration Name) : SuccessionEffect
    {
        /// <summary>For <see cref="HolderCall.NameMark"/>.</summary>
        public IIdleMark? Mark { get; init; }

        /// <summary>The same call has failed before.</summary>
        public bool IsRepeat { get; init; }
    }

    /// <summary>The ticket has its answer, so its session can go on.</summary>
    public sealed record Resume(HolderTicket Ticket) : SuccessionEffect;

    /// <summary>Joins the lock space although no client has asked for it. It is answered whether or not that succeeds.</summary>
    public sealed record Join(bool IsForOrphans) : SuccessionEffect;

    /// <summary>Passes the member's orphans to <see cref="Succession.OrphansListed"/>, unless the member has ended.</summary>
    public sealed record ListOrphans : SuccessionEffect;

    /// <summary>Replaces the member record as a whole, or deletes it if that fails. It is answered.</summary>
    public sealed record WriteRecord(MemberRecord Record) : SuccessionEffect;

    /// <summary>Deletes the member record.</summary>
    /// <param name="MayHaveHolders">No client has returned in time, but the daemon may still wait for one.</param>
    public sealed record DeleteRecord(bool MayHaveHolders) : SuccessionEffect;

    /// <summary>Closes and deletes the record of grants.</summary>
    public sealed record DeleteGrants : SuccessionEffect;

    /// <summary>It is answered after the pause.</summary>
    public sealed record Wait(SuccessionPause Pause) : SuccessionEffect;

    /// <summary>For the log: so many orphans wait for the next member, behind the guard of this process.</summary>
    public sealed record OrphansKept(int Count, int Process) : SuccessionEffect;

    /// <summary>For the log: so many orphans of a former member will not be restored.</summary>
    public sealed record OrphansLost(int Count, string Reason) : SuccessionEffect;
}
