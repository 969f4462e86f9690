using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Operations on withheld trees, which their master keeps in order until the next generation. Even a release could grant a
/// waiting lock. They are few, because members send no new request or conversion for such a tree.
/// </summary>
internal sealed class WithheldOperations(LockTable table)
{
    private readonly List<(MemberId From, LockMessageBody Body)> _kept = [];
    private readonly HashSet<LockId> _locks = [];

    /// <summary>False for a message that concerns no withheld tree.</summary>
    public bool TryKeep(MemberId from, LockMessageBody body)
    {
        (ulong number, bool isOnTree) = body switch
        {
            LockMessageBody.Request { Parent: 0 } request => (request.Number, table.Withholds(request.Resource)),
            LockMessageBody.Request request => (request.Number, table.Withholds(new LockId(from, request.Parent))),
            LockMessageBody.Convert convert => (convert.Number, false),
            LockMessageBody.Cancel cancel => (cancel.Number, false),
            LockMessageBody.Unlock unlock => (unlock.Number, false),
            _ => (0UL, false),
        };
        LockId id = new(from, number);
        if (number == 0 || !(isOnTree || _locks.Contains(id) || table.Withholds(id)))
        {
            return false;
        }

        _locks.Add(id);
        _kept.Add((from, body));
        return true;
    }

    /// <summary>Moves them to the front of a queue.</summary>
    public void ReturnTo(Queue<(MemberId From, LockMessageBody Body)> deferred)
    {
        _kept.AddRange(deferred);
        deferred.Clear();
        _kept.ForEach(deferred.Enqueue);
        _kept.Clear();
        _locks.Clear();
    }
}
