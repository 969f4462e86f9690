using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>Who masters what, for the resources that one member is the directory of.</summary>
internal sealed class MasterDirectory
{
    private readonly PackedTable<Entry> _entries = new();

    public int Count => _entries.Count;

    /// <summary>The place of a resource's entry; negative if it has none.</summary>
    public int PlaceOf(ResourceName resource) => _entries.Find(resource);

    /// <summary>The master of a resource; none when nobody masters it.</summary>
    public MemberId Find(ResourceName resource) => _entries.Find(resource) is >= 0 and int place ? _entries[place].Master : MemberId.None;

    /// <summary>The master of a resource; if nobody masters it yet, <paramref name="asker"/> does from now on.</summary>
    public MemberId FindOrAdd(ResourceName resource, MemberId asker)
    {
        int place = _entries.Find(resource);
        return place >= 0 ? _entries[place].Master : _entries[_entries.Add(new Entry(resource, asker))].Master;
    }

    /// <summary>A resource that somebody masters has another master now.</summary>
    public void Change(ResourceName resource, MemberId master)
    {
        int place = _entries.Find(resource);
        Invariant.Check(place >= 0, "only what has a master gets another one");
        _entries[place] = new Entry(resource, master);
    }

    public void Prefetch(ResourceName resource) => _entries.Prefetch(resource);

    public Entry At(int place) => _entries[place];

    /// <summary>Adds or replaces an entry, and returns the one before; without one, the new one.</summary>
    public Entry Exchange(Entry told)
    {
        int place = _entries.Find(told.Name);
        if (place < 0)
        {
            _entries.Add(told);
            return told;
        }

        Entry known = _entries[place];
        _entries[place] = told;
        return known;
    }

    public void RemoveAt(int place) => _entries.Remove(place);

    public void Remove(ResourceName resource)
    {
        if (_entries.Find(resource) is >= 0 and int place)
        {
            _entries.Remove(place);
        }
    }

    /// <summary><paramref name="ToldIn"/> is the recovery in which its master last reported it.</summary>
    public readonly record struct Entry(ResourceName Name, MemberId Master, Generation ToldIn = default) : IPackedEntry
    {
        uint IPackedEntry.NumberHash => 0; // found by name only
    }
}
