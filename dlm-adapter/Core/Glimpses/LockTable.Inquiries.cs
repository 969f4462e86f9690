using Cluster.Locks.Mastering;

namespace Cluster.Locks;

/// <content>What inquiries read.</content>
public sealed partial class LockTable
{
    /// <summary>The other locks in PW or EX on a lock's resource, the newest grant first.</summary>
    internal List<Writer> WritersBeside(LockId id, int limit)
    {
        List<Writer> writers = [];
        if (_locks.Find(id)?.Resource is { } resource) // A packed lock is alone.
        {
            AddWriters(resource.Queued?.Converting.Head, id, limit, writers);
            AddWriters(resource.Granted.Head, id, limit, writers);
            writers.Sort(static (left, right) => right.Token.CompareTo(left.Token));
        }

        return writers;
    }

    /// <summary>The mode of a queued request or conversion that the held lock is in the way of; NL if there is none.</summary>
    internal LockMode ModeBlockedBy(LockId id) => _locks.Find(id) is { IsHeld: true, Resource.Queued: { } queues } holder
        ? (FirstBlocked(queues.Converting.Head, holder) ?? FirstBlocked(queues.Waiting.Head, holder))?.Requested ?? LockMode.NL
        : LockMode.NL;

    private static void AddWriters(TableLock? head, LockId except, int limit, List<Writer> into)
    {
        for (TableLock? held = head?.Previous; held is not null && into.Count < limit; held = held == head ? null : held.Previous)
        {
            if (held.Id != except && LockCompatibility.IsExclusive(held.Granted))
            {
                into.Add(new Writer(held.Id, held.Granted, held.Token) { Range = held.Entry?.Terms?.Range });
            }
        }
    }

    private static TableLock? FirstBlocked(TableLock? head, TableLock holder)
    {
        TableLock? queued = head;
        while (queued is not null && (queued == holder || !queued.IsBlockedBy(holder.Granted) || !Meet(holder, queued)))
        {
            queued = queued.Next;
        }

        return queued;
    }
}
