using Cluster.Locks.Hosting;
using Cluster.Locks.Inspection;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>The sessions from their opening to the release of their locks, and whether more may come.</summary>
internal sealed class OpenSessions
{
    private const int MostProcessesTold = 10;

    private readonly Lock _gate = new();
    private readonly SortedDictionary<ulong, Session> _open = [];
    private bool _closed;
    private ulong _lastNumber;

    public ulong NextNumber() => Interlocked.Increment(ref _lastNumber);

    /// <summary>False: lockd leaves, and nobody may come any more.</summary>
    public bool TryAdd(Session session)
    {
        lock (_gate)
        {
            return !_closed && _open.TryAdd(session.Number, session);
        }
    }

    /// <summary>The session has released what it held.</summary>
    public void Remove(Session session)
    {
        lock (_gate)
        {
            _open.Remove(session.Number);
        }
    }

    /// <summary>All that are open, the oldest first.</summary>
    public Session[] All()
    {
        lock (_gate)
        {
            return [.. _open.Values];
        }
    }

    /// <summary>The sessions in one space.</summary>
    public IEnumerable<Session> In(LockSpaceHost space) => All().Where(session => session.Space == space);

    /// <summary>Carries out an operator's order to end sessions, or only counts them.</summary>
    public EndedSessionsReport End(LockSpaceHost space, LockQuestion order, ILogger logger)
    {
        Session[] chosen =
            [.. In(space).Where(session => session.Process.Id == order.Process && session.LocksFor(order) is not [])];
        int held = 0;
        foreach (Session session in chosen)
        {
            int? heldSingly = session.TryEndLocks(order);
            if (heldSingly is null && order.Topic == LockTopic.EndSessions)
            {
                session.End("an operator has ended this session");
                session.Evict(isOrdered: true);
                Log.SessionEndedByOperator(logger, session.Number, session.Process.Id, space.Name, session.Locks);
            }

            held += heldSingly ?? session.Held;
        }

        return new EndedSessionsReport { Ended = chosen.Length, Held = held };
    }

    /// <summary>Ends the sessions that hold locks in a lock space. Those that only wait go on.</summary>
    public void EndHolders(LockSpaceHost space, string reason)
    {
        foreach (Session session in In(space).Where(each => each is { IsEnded: false, HoldsAny: true }))
        {
            session.SpareNode();
            session.End(reason);
            session.Evict();
        }
    }

    /// <summary>Lets nobody in any more, if everybody was sent away and <paramref name="nothingElse"/> holds.</summary>
    public bool TryClose(Func<bool> nothingElse)
    {
        lock (_gate)
        {
            // A session that leaves orphans has done so before it is removed, so that they are seen here.
            return _closed = _closed || (_open.Values.All(session => session.IsDismissed) && nothingElse());
        }
    }

    /// <summary>The processes that have locks in a space, in words; empty for none.</summary>
    public string Describe(LockSpaceHost space)
    {
        string[] processes =
        [
            .. In(space).Where(session => session.Locks > 0)
                .GroupBy(session => session.Process.Id)
                .Select(its => $"process {its.Key} (locks: {its.Sum(session => session.Locks)})"),
        ];
        return processes.Length <= MostProcessesTold
            ? string.Join(", ", processes)
            : $"{string.Join(", ", processes.Take(MostProcessesTold))} and {processes.Length - MostProcessesTold} more";
    }
}
