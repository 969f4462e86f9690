using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>How far the events are archived.</summary>
internal sealed class ArchiveProgress(StateContext context)
{
    private const int ChainHashBytes = 32;

    public ArchiveMark? Mark { get; private set; }

    public CommandOutcome Advance(ArchiveMark mark)
    {
        if (mark.Archive.Length == 0 || mark.Hash.Length != ChainHashBytes)
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"an archive mark needs the archive's identity and the hash of its chain ({ChainHashBytes} bytes)");
        }

        EventPosition through = new(mark.Index, mark.Ordinal);
        if (through > context.Events.Last)
        {
            return context.Refused(
                OutcomeCode.Malformed, $"the archive mark is at {through}, but the last event is {context.Events.Last}");
        }

        if (context.Events.ArchivedThrough is { } present && through < present)
        {
            return context.Refused(
                OutcomeCode.Stale, $"events are already archived through {present}, so a mark at {through} changes nothing");
        }

        KeepFor(mark);
        return context.Accepted();
    }

    public void KeepFor(ArchiveMark? mark)
    {
        Mark = mark;
        context.Events.ArchivedThrough = mark is null ? null : new EventPosition(mark.Index, mark.Ordinal);
    }
}
