using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// Which member is the directory of a resource, and this member's share of the directory. An entry outlasts a recovery if
/// it stays in this share, and both this member and its master continue (<see cref="RecoveryPeers.Continues"/>).
/// </summary>
internal sealed class ResourceDirectory(LockSpaceView view, ReliableChannel channel, RecoveryPeers peers)
{
    private readonly SortedDictionary<MemberId, int> _weights = new() { [view.Self] = view.Options.Weight };
    private DirectoryShare[] _shares = [];
    private DirectoryShare[] _formerShares = [];
    private DirectoryChange _change = new(view.Self, [], []);

    public int Count => Share.Count;

    /// <summary>This member's entries. <see cref="Clear"/> replaces them, so that a testimony under way keeps its own.</summary>
    public MasterDirectory Share { get; private set; } = new();

    /// <summary>Called before a message or an unsettled tree replaces or removes the entry of a name, if there is one.</summary>
    public Action<ResourceName>? BeforeChange { get; set; }

    /// <summary>
    /// How far the tokens of masters have counted that gave up a resource of this share: the next master of any of them counts on
    /// from here.
    /// </summary>
    public ulong TokenFloor { get; private set; }

    /// <summary>Whether this member goes on with the directory of the generation before.</summary>
    public bool IsKept => _formerShares.Length > 0;

    public void BeginGeneration()
    {
        _formerShares = _shares;
        if (view.Policy != MasteringPolicy.Directory || !peers.Continues(view.Self))
        {
            Clear();
        }

        TokenFloor = 0;
        foreach (MemberId departed in _weights.Keys.Where(member => !view.IsMember(member)).ToArray())
        {
            _weights.Remove(departed);
        }
    }

    public void Clear()
    {
        Share = new();
        _formerShares = [];
    }

    /// <summary>After phase 1: whether the directory member of a tree that this member masters still has its entry.</summary>
    public bool IsKnown(ResourceName root, out MemberId member)
    {
        (MemberId former, member) = _change.MembersFor(root);
        bool stays = IsKept && former == member;
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.TrustAnyDirectory))
        {
            return stays;
        }

        return stays && peers.Continues(member);
    }

    /// <summary>After phase 1: a walk that removes the entries which do not outlast this recovery.</summary>
    public IEnumerable<int> Sweep() => view.Slice.Walk(() => Count, place =>
    {
        MasterDirectory.Entry entry = Share.At(place);
        bool isValid = IsValid(entry);
        if (Mutants.IsOn(view.Options.RecoveryMutations, RecoveryMutations.KeepStaleEntries))
        {
            isValid = true;
        }

        if (!isValid || !_change.IsOwn(entry.Name))
        {
            for (int ahead = WorkSlice.FirstAhead(place); ahead < place; ahead++)
            {
                Share.Prefetch(Share.At(ahead).Name);
            }

            Share.RemoveAt(place);
        }
    });

    /// <summary>See <see cref="LockSpaceOptions.Weight"/>; null until the member has introduced itself.</summary>
    public int? WeightOf(MemberId member) => _weights.TryGetValue(member, out int weight) ? weight : null;

    public void SetWeight(MemberId member, int weight) => _weights[member] = weight;

    /// <summary>Divides the directory among the members, once all their weights are known.</summary>
    public void Divide()
    {
        _shares = DirectoryShare.Of(view.MemberIds.Select(member => (member, _weights[member])));
        if (view.Policy != MasteringPolicy.Directory)
        {
            Clear();
        }

        _change = new(view.Self, _formerShares, _shares);
    }

    /// <summary>The member whose share has the resource.</summary>
    public MemberId MemberFor(ResourceName resource) => Rendezvous.Choose(resource, _shares);

    /// <summary>The master of a resource of this share; if it has none, <paramref name="asker"/> becomes it.</summary>
    public MemberId FindOrAdd(ResourceName resource, MemberId asker) => Share.FindOrAdd(resource, asker);

    /// <summary>
    /// <see cref="FindOrAdd"/> for a lookup. During a recovery the name is unused, so an entry from before it is out of date.
    /// </summary>
    public MemberId Answer(ResourceName resource, MemberId asker)
    {
        if (!view.IsRecovered
            && (Share.PlaceOf(resource) is not (>= 0 and int place) || Share.At(place).ToldIn != view.Generation))
        {
            BeforeChange?.Invoke(resource);
            Share.Exchange(new(resource, asker, view.Generation));
        }

        return Share.FindOrAdd(resource, asker);
    }

    /// <summary>In a recovery: a member says that it masters a resource of this share.</summary>
    public void Enter(ResourceName resource, MemberId master)
    {
        BeforeChange?.Invoke(resource);
        MasterDirectory.Entry known = Share.Exchange(new(resource, master, view.Generation));
        Invariant.Check(known.Master == master || !IsValid(known), "a resource has one master");
    }

    public void Remove(ResourceName resource)
    {
        BeforeChange?.Invoke(resource);
        Share.Remove(resource);
    }

    public void ChangeMaster(ResourceName resource, MemberId former, MemberId master)
    {
        Invariant.Check(Share.Find(resource) == former, "only its master gives a tree away");
        BeforeChange?.Invoke(resource);
        Share.Change(resource, master);
    }

    public void ServeLookup(MemberId from, ResourceName resource) =>
        channel.Send(from, new LockMessageBody.MasterIs(resource, Answer(resource, from), TokenFloor));

    public void ServeForget(MemberId master, ResourceName resource, ulong tokens)
    {
        if (Share.Find(resource) == master)
        {
            Remove(resource);
            TokenFloor = Math.Max(TokenFloor, tokens);
        }
    }

    /// <summary>This member has stopped mastering a resource, and its tokens have counted to <paramref name="tokens"/>.</summary>
    public void GiveBack(ResourceName resource, ulong tokens)
    {
        MemberId member = MemberFor(resource);
        if (member == view.Self)
        {
            ServeForget(view.Self, resource, tokens);
        }
        else
        {
            channel.Send(member, new LockMessageBody.Forget(resource, tokens));
        }
    }

    private bool IsValid(MasterDirectory.Entry entry) => entry.ToldIn == view.Generation || peers.Continues(entry.Master);
}
