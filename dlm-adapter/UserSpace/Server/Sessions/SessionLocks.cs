using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>A session's locks by number, for any thread. An enumeration may repeat a lock if others go meanwhile.</summary>
internal sealed class SessionLocks : IEnumerable<SessionLock>
{
    private readonly Lock _gate = new();
    private readonly GradualMap<ulong, SessionLock> _map = new(static each => each.Number);

    public int Count => _map.Count;

    public bool IsEmpty => Count == 0;

    /// <summary>The steps of all enumerations so far, by which tests bound the work of a message.</summary>
    public long Visited { get; private set; }

    /// <summary>Copied when the enumeration begins.</summary>
    public IEnumerable<SessionLock> Values => this.Reverse();

    public SessionLock? GetValueOrDefault(ulong number) => TryGetValue(number, out SessionLock? found) ? found : null;

    public bool ContainsKey(ulong number) => TryGetValue(number, out _);

    public bool TryGetValue(ulong number, [NotNullWhen(true)] out SessionLock? found)
    {
        lock (_gate)
        {
            return _map.TryGetValue(number, out found);
        }
    }

    public bool TryAdd(SessionLock added)
    {
        lock (_gate)
        {
            return _map.TryAdd(added);
        }
    }

    public bool TryRemove(ulong number, [NotNullWhen(true)] out SessionLock? removed)
    {
        lock (_gate)
        {
            removed = _map.Remove(number);
            return removed is not null;
        }
    }

    public IEnumerator<SessionLock> GetEnumerator()
    {
        for (int place = int.MaxValue; Before(ref place) is { } entry;)
        {
            yield return entry;
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private SessionLock? Before(ref int place)
    {
        lock (_gate)
        {
            Visited++;
            place = Math.Min(place, _map.Count) - 1;
            return place < 0 ? null : _map.At(place);
        }
    }
}
