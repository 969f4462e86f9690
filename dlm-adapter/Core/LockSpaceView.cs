using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// All that the parts of a <see cref="LockSpaceCore"/> share: who this member is, the time, the lease, the generation and its
/// members, the effects and the timer. It holds no lock and no message.
/// </summary>
internal sealed class LockSpaceView(LockSpaceOptions options)
{
    private readonly HashSet<MemberId> _memberSet = [];
    private HashSet<MemberId> _unfencedSet = [];
    private MonotonicTime _leaseDeadline = MonotonicTime.DistantPast;

    public LockSpaceOptions Options { get; } = options;

    public MemberId Self { get; } = options.Self;

    public LockSpaceMutations Mutations { get; } = options.Mutations;

    public LockSpaceEffects Effects { get; } = new();

    public MemberAbilities Abilities => field ??= new MemberAbilities(this);

    public MemberLoads Loads => field ??= new MemberLoads(this);

    public MeshLimit MeshLimit => field ??= new MeshLimit(this);

    public WorkSlice Slice => field ??= new WorkSlice(this);

    /// <summary>The generation's policy, directory or lowest slot; see <see cref="PolicySwitch"/>.</summary>
    public MasteringPolicy Policy { get; set; } =
        options.Policy == MasteringPolicy.Directory ? MasteringPolicy.Directory : MasteringPolicy.LowestSlot;

    /// <summary>The lowest slot masters everything because a member can't do otherwise.</summary>
    public bool HasFallenBack => Options.Policy == MasteringPolicy.DirectoryIfAllCan && Policy == MasteringPolicy.LowestSlot;

    public LockMessageBody.Introduction Introduction => new(Options.Weight)
    {
        Abilities = Abilities.Own,
        IsBusy = Loads.Own.IsBusy,
        MaxMeshMembers = MeshLimit.Own,
    };

    /// <summary>The time of the current input. It never goes back.</summary>
    public MonotonicTime Now { get; private set; } = MonotonicTime.DistantPast;

    /// <summary>The earliest time for which a part has armed the timer.</summary>
    public MonotonicTime? NextTick { get; private set; }

    public LockSpaceState State { get; private set; }

    /// <summary>The newest generation that has started here.</summary>
    public Generation Generation { get; private set; }

    /// <summary>The newest generation that was recovered in full here.</summary>
    public Generation LastCompleted { get; private set; }

    /// <summary>When <see cref="LastCompleted"/> was recovered.</summary>
    public MonotonicTime CompletedAt { get; private set; }

    /// <summary>The members of <see cref="Generation"/>, ordered by slot.</summary>
    public IReadOnlyList<GroupMember> Members { get; private set; } = [];

    /// <summary>The members of <see cref="Generation"/>, in the order in which they joined.</summary>
    public MemberId[] MemberIds { get; private set; } = [];

    /// <summary><see cref="MemberIds"/> without this member.</summary>
    public MemberId[] Peers { get; private set; } = [];

    /// <summary>The departed members that keep their locks in <see cref="Generation"/>, which is an interim one then.</summary>
    public IReadOnlyList<UnfencedMember> Unfenced { get; private set; } = [];

    /// <summary>It has declared its users' locks, so nothing may be granted or reported any more.</summary>
    public bool HasDeclared { get; set; }

    /// <summary>Null if this member keeps none.</summary>
    public OwnSummary? Summary { get; set; }

    public InterimMutation InterimMutation { get; set; }

    /// <summary>The member with the lowest slot.</summary>
    public MemberId Server { get; private set; } = MemberId.None;

    /// <summary>
    /// The generation is recovered here. It is served after its end too: no member serves the next before all have begun it.
    /// </summary>
    public bool IsServing => IsRecovered && !HasDeclared;

    public bool IsRecovered => State == LockSpaceState.Granting
        || (State == LockSpaceState.Stopped && LastCompleted == Generation && Generation != Generation.Zero);

    /// <summary>A master may serve: its generation is recovered and its node holds the lease at this very moment (S2).</summary>
    public bool MayServe => IsServing && HoldsLease(Now);

    public bool HoldsLease(MonotonicTime now)
    {
        if (Mutants.IsOn(Mutations, LockSpaceMutations.IgnoreLease))
        {
            return true;
        }

        return now < _leaseDeadline;
    }

    public bool IsMember(MemberId member) => _memberSet.Contains(member);

    public bool IsUnfenced(MemberId member) => _unfencedSet.Contains(member);

    public GroupMember? FindOwner(MemberId id) =>
        Members.Concat(Unfenced.Select(gone => gone.Member)).FirstOrDefault(member => member.Id == id);

    /// <summary>Asks for a tick at <paramref name="at"/> or earlier. Each tick disarms the timer.</summary>
    public void Arm(MonotonicTime at)
    {
        if (NextTick is not MonotonicTime armed || at < armed)
        {
            NextTick = at;
        }
    }

    public void Disarm() => NextTick = null;

    public void Advance(MonotonicTime now) => Now = MonotonicTime.Max(Now, now);

    public void ExtendLease(MonotonicTime deadline) => _leaseDeadline = MonotonicTime.Max(_leaseDeadline, deadline);

    public void Stop() => State = LockSpaceState.Stopped;

    public void BeginGeneration(Generation generation, IReadOnlyList<GroupMember> members, IReadOnlyList<UnfencedMember> unfenced)
    {
        Unfenced = unfenced;
        _unfencedSet = [.. unfenced.Select(gone => gone.Member.Id)];
        Generation = generation;
        Members = [.. members.OrderBy(member => member.Slot)];
        MemberIds = [.. Members.Select(member => member.Id).Order()];
        Peers = [.. MemberIds.Where(member => member != Self)];
        _memberSet.Clear();
        _memberSet.UnionWith(MemberIds);
        Invariant.Check(IsMember(Self), "a process that is notified of a start is a member of that generation");
        Server = Members[0].Id;
        State = LockSpaceState.Recovering;
        Abilities.BeginGeneration();
        MeshLimit.BeginGeneration();
        Loads.BeginGeneration();
    }

    public void CompleteGeneration()
    {
        LastCompleted = Generation;
        CompletedAt = Now;
        State = LockSpaceState.Granting;
        Effects.Recovered.Clear();
        Effects.Recovered.Add(Generation);
    }

    public void End() => State = LockSpaceState.Ended;
}
