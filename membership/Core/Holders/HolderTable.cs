namespace Cluster.Membership;

/// <summary>
/// The end of a group member does not prove that what it held is unused, because its clients may live on. So the daemon lists the
/// <em>holders</em> of this node's members, and reports a member as stopped only when <see cref="Living"/> is empty. A holder is
/// <em>evicted</em> when it should have let go, which starts the timeout of its policy.
/// <para>
/// Invariant: a holder is stored before its registration is confirmed, and leaves the list only when it is released, is proven
/// ended, or was idle at its member's end (S3). No timeout stands in for that.
/// </para>
/// </summary>
/// <typeparam name="THolder">What the daemon knows of a holder.</typeparam>
public sealed class HolderTable<THolder>
    where THolder : class, IHolder
{
    /// <summary>Bounds the files that one member can make the daemon write.</summary>
    private const int MaxPerMember = 65_536;

    private const int SweepEvery = 256;

    private static readonly Comparer<HolderKey> s_order = Comparer<HolderKey>.Create(static (one, other) =>
        (one.Process.Id, one.Process.StartTicks, one.IsGuard, one.Origin.Value)
            .CompareTo((other.Process.Id, other.Process.StartTicks, other.IsGuard, other.Origin.Value)));

    private readonly SortedDictionary<MemberId, SortedDictionary<HolderKey, Entry>> _members = [];
    private readonly IHolderStore<THolder> _store;
    private readonly HolderMutations _mutations;
    private bool _dropsGuards;

    /// <summary>Starts with the holders that the former daemon of this boot has stored.</summary>
    public HolderTable(IHolderStore<THolder> store, IEnumerable<THolder> stored, HolderMutations mutations = default)
    {
        (_store, _mutations) = (store, mutations);
        foreach (THolder holder in stored)
        {
            Enter(holder);
            if (holder.Linger == TimeSpan.Zero && SurvivorOf(holder) is null)
            {
                Remove(holder);
            }
        }
    }

    /// <summary>The holders of all members.</summary>
    public THolder[] All => [.. _members.Values.SelectMany(entries => entries.Values).Select(entry => entry.Holder)];

    /// <summary>A member's holders, including those whose end has not been noticed.</summary>
    public THolder[] Of(MemberId member) => Array.ConvertAll(EntriesOf(member), entry => entry.Holder);

    /// <summary>Null if the member has no such holder.</summary>
    public THolder? Find(MemberId member, HolderKey key) => EntryOf(member, key)?.Holder;

    /// <summary>Registers a holder, or ends its eviction. Returns null, or why it is refused.</summary>
    public string? Add(THolder holder)
    {
        // Also keeps 0 and negative numbers, which name groups of processes, away from kill(2).
        int id = holder.Key.Process.Id;
        if (id <= 0)
        {
            return $"{id} is not a process id";
        }

        if (EntryOf(holder.Member, holder.Key) is { } known)
        {
            if (known.Holder.Linger < holder.Linger || (known.Holder.HeirKey is null && holder.HeirKey is not null))
            {
                return $"process {id} is a holder with a shorter linger or without an heir; release it first";
            }

            if (!known.IsEvicted)
            {
                return null;
            }

            holder = known.Holder; // A new entry and an empty file end its eviction.
        }

        int count = _members.GetValueOrDefault(holder.Member)?.Count ?? 0;
        if (count % SweepEvery == 0 && Living(holder.Member).Length >= MaxPerMember)
        {
            return $"member {holder.Member.Value} has {MaxPerMember} holders already; release those that hold nothing";
        }

        if (_store.TryWrite(holder) is { } problem)
        {
            return $"clusterd can't record process {id} as a holder: {problem}; check its data folder";
        }

        if (Mutants.IsOn(_mutations, HolderMutations.HolderNotStored))
        {
            _store.Delete(holder);
        }

        Enter(holder);
        return null;
    }

    /// <summary>One with an heir is released only while it lives: afterwards its member can't know what it has left.</summary>
    /// <returns>False if the holder is of another user's member.</returns>
    public bool TryRelease(MemberId member, HolderKey key, uint user)
    {
        if (Mutants.IsOn(_mutations, HolderMutations.ReleaseAnyOrigin))
        {
            Array.ForEach(Array.FindAll(Of(member), each => each.Key.Process == key.Process), Remove);
        }

        return TryChange(member, key, user, entry =>
        {
            if (key.IsGuard || entry.Holder.HeirKey is null || !_store.HasEnded(key.Process))
            {
                Remove(entry.Holder);
            }
        });
    }

    /// <summary>A process uses nothing of a former member any more: releases it from those that have taken that over.</summary>
    public void ReleaseByOrigin(MemberId origin, ProcessKey process)
    {
        foreach (MemberId successor in origin == MemberId.None ? [] : _members.Keys.ToArray())
        {
            TryRelease(successor, new HolderKey(process, Origin: origin), user: 0);
        }
    }

    /// <summary>An heir has ended what its holders have left: releases those that have ended, in that user's members.</summary>
    public void ReleaseByHeir(ProcessKey heir, uint user) => Array.ForEach(
        Array.FindAll(All, each => each.HeirKey == heir && MayChange(each, user) && _store.HasEnded(each.Key.Process)), Remove);

    /// <summary>The node stops, so no successor can release a guard: those that have ended count no more.</summary>
    public void DropGuards() => _dropsGuards = true;

    /// <summary>Starts a holder's timeout.</summary>
    /// <returns>False if the holder is of another user's member.</returns>
    public bool TryEvict(MemberId member, HolderKey key, uint user) => TryChange(member, key, user, Evict);

    /// <summary>The member grants nothing any more. Releases its idle holders, and evicts the others.</summary>
    /// <param name="member">The member.</param>
    /// <param name="idle">Those whose idle marks were read as set after its end. It clears a mark before any request.</param>
    public void MemberEnded(MemberId member, IEnumerable<THolder> idle)
    {
        foreach (THolder each in idle)
        {
            TryChange(member, each.Key, user: 0, entry => Remove(entry.Holder));
        }

        Array.ForEach(EntriesOf(member), Evict);
    }

    /// <summary>Drops a member's holders that have ended, and returns the process ids of the others in order.</summary>
    /// <param name="member">The member.</param>
    public int[] Living(MemberId member)
    {
        foreach (Entry over in EntriesOf(member).Where(IsOver))
        {
            Remove(over.Holder);
        }

        return [.. Of(member).Select(holder => (SurvivorOf(holder) ?? holder.Key.Process).Id).Distinct().Order()];
    }

    private static bool MayChange(THolder holder, uint user) => user == 0 || user == holder.User;

    // The process that keeps it a holder: itself, then its heir.
    private ProcessKey? SurvivorOf(THolder holder)
    {
        if (!_store.HasEnded(holder.Key.Process))
        {
            return holder.Key.Process;
        }

        return holder.HeirKey is { } heir && !_store.HasEnded(heir) ? heir : null;
    }

    // The linger counts from when this daemon first saw the end, which is never before the end itself.
    private bool IsOver(Entry entry)
    {
        bool dropsGuards = _dropsGuards;
        if (Mutants.IsOn(_mutations, HolderMutations.GuardEndsWithProcess))
        {
            dropsGuards = true;
        }

        if (SurvivorOf(entry.Holder) is not null)
        {
            return false;
        }

        TimeSpan now = _store.Now;
        return (dropsGuards && entry.Holder.Key.IsGuard) || now - (entry.SeenEndedAt ??= now) >= entry.Holder.Linger;
    }

    private bool TryChange(MemberId member, HolderKey key, uint user, Action<Entry> change)
    {
        if (EntryOf(member, key) is not { } entry)
        {
            return true;
        }

        if (!MayChange(entry.Holder, user))
        {
            return false;
        }

        change(entry);
        return true;
    }

    private Entry? EntryOf(MemberId member, HolderKey key) => _members.GetValueOrDefault(member)?.GetValueOrDefault(key);

    private Entry[] EntriesOf(MemberId member) => _members.TryGetValue(member, out var entries) ? [.. entries.Values] : [];

    private void Enter(THolder holder)
    {
        _members.TryAdd(holder.Member, new(s_order));
        _members[holder.Member][holder.Key] = new Entry(holder);
    }

    private void Remove(THolder holder)
    {
        SortedDictionary<HolderKey, Entry> entries = _members[holder.Member];
        entries.Remove(holder.Key);
        if (entries.Count == 0)
        {
            _members.Remove(holder.Member);
        }

        _store.Delete(holder);
    }

    // One that lingers stands for others, whose leases end by themselves.
    private void Evict(Entry entry)
    {
        THolder holder = entry.Holder;
        if (!entry.IsEvicted && holder.HasTimeout && holder.Linger == TimeSpan.Zero)
        {
            // A process that has let go and holds something again has another entry.
            entry.IsEvicted = true;
            _store.StartTimeout(holder, () => EntryOf(holder.Member, holder.Key) == entry && SurvivorOf(holder) is not null);
        }
    }

    private sealed class Entry(THolder holder)
    {
        public THolder Holder => holder;

        public bool IsEvicted { get; set; }

        public TimeSpan? SeenEndedAt { get; set; }
    }
}
