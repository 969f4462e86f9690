using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>How far the events are archived.</content>
public sealed partial class ClusterState
{
    private const int ChainHashBytes = 32;

    /// <summary>The last mark of the archive; null while there is none. Read it only.</summary>
    public ArchiveMark? Archive { get; private set; }

    private CommandOutcome ApplyArchiveMark(ArchiveMark mark)
    {
        if (mark.Archive.Length == 0 || mark.Hash.Length != ChainHashBytes)
        {
            return Refused(OutcomeCode.Malformed, $"an archive mark needs the archive's identity and the hash of its chain ({ChainHashBytes} bytes)");
        }

        EventPosition through = new(mark.Index, mark.Ordinal);
        if (through > Events.Last)
        {
            return Refused(OutcomeCode.Malformed, $"the archive mark is at {through}, but the last event is {Events.Last}");
        }

        if (Events.ArchivedThrough is { } present && through < present)
        {
            return Refused(OutcomeCode.Stale, $"events are already archived through {present}, so a mark at {through} changes nothing");
        }

        KeepFor(mark);
        return Accepted();
    }

    private void KeepFor(ArchiveMark? mark)
    {
        Archive = mark;
        Events.ArchivedThrough = mark is null ? null : new EventPosition(mark.Index, mark.Ordinal);
    }
}
