using System.Globalization;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Makes range locks of records. A file is a resource, an owner a family, and its locks are in PR or EX. Callbacks run only in
/// <see cref="Drain"/>.
/// </summary>
internal sealed class RangeMember(PosixView view, uint space, MemberId self)
{
    private readonly Dictionary<LockId, Action<LockStatus>> _awaited = [];

    // Locks in NL that have done their work. They are released with the next request, whose packet they share.
    private readonly List<LockId> _spent = [];

    public LockSpaceCore Core { get; } = new(new LockSpaceOptions
    {
        Self = self,
        JoinsFamilies = true,
        NotifiesHolders = false,
        Moving = view.Moving,

        // These links stand for the kernel's, which may be in use while they are idle.
        MaxMeshMembers = int.MaxValue,

        // Acknowledgements may wait for a tick, and the links lose messages only with their connection.
        RetransmitAfter = TimeSpan.FromSeconds(1),
        Mutations = MutationsOf(view),
    });

    private static LockSpaceMutations MutationsOf(PosixView view)
    {
        if (Mutants.IsOn(view.Mutation, PosixMutation.FreedBeforeFence))
        {
            return LockSpaceMutations.RecoverAtStop;
        }

        return LockSpaceMutations.None;
    }

    /// <summary>POSIX has no queue order: a request is granted as soon as no held lock is in its way.</summary>
    public LockId Lock(in PlockRecord wanted, Action<LockStatus> completed)
    {
        LockFlags flags = wanted.Waits ? LockFlags.NoOrder : LockFlags.NoOrder | LockFlags.NoQueue;
        LockId id = Request(wanted, ModeOf(wanted), flags, tests: null);
        _awaited.Add(id, completed);
        return id;
    }

    /// <summary>Claims a lock of an earlier generation, before <see cref="Start"/>.</summary>
    public LockId Restore(in PlockRecord held)
    {
        LockId id = Request(held, ModeOf(held), LockFlags.NoOrder, tests: null);
        Core.Restore(id, new RestoredLock(self, FencingToken.None));
        return id;
    }

    /// <summary>The core takes restored locks only from a member that has departed: here, that is its own predecessor.</summary>
    public void Start(Generation generation, IReadOnlyList<GroupMember> members)
    {
        Core.SetLease(view.LeaseDeadline, view.Now);
        Core.Start(generation, members, departed: [members.First(member => member.Id == self)], view.Now);
    }

    /// <summary>Answers F_GETLK.</summary>
    public void Test(PlockRecord wanted, Action<PlockRecord> answered)
    {
        LockId id = Request(wanted, LockMode.NL, LockFlags.NoOrder | LockFlags.NoQueue, tests: ModeOf(wanted));
        _awaited.Add(id, status =>
        {
            Invariant.Check(status == LockStatus.Granted, "nothing is in the way of NL");
            _spent.Add(id);
            answered(Core.RangeOf(id)!.Conflict is not { } conflict ? wanted with { Result = PlockResult.Success } : wanted with
            {
                Result = PlockResult.Conflict,
                IsExclusive = conflict.Mode == LockMode.EX,
                First = conflict.Range.First,
                Last = Math.Min(conflict.Range.Last, PlockRecord.EndOfFile),
                Process = conflict.Process,
                Node = conflict.Node.Value,
            });
        });
    }

    /// <summary>A master does not answer an unlock, so this is a conversion to NL.</summary>
    public void Release(LockId id, Action released)
    {
        LockCallResult result = Core.Convert(id, LockMode.NL, LockFlags.NoOrder, view.Now);
        Invariant.Check(result == LockCallResult.Accepted, "only a lock that is granted and idle is released");
        _awaited.Add(id, status =>
        {
            Invariant.Check(status == LockStatus.Granted, "nothing is in the way of NL");
            _spent.Add(id);
            released();
        });
    }

    /// <summary>Gives up a request, whether or not its master has granted it. Needs no answer from there.</summary>
    public void Withdraw(LockId id)
    {
        _awaited.Remove(id);
        Core.Unlock(id, view.Now, LockFlags.ForceUnlock);
    }

    public void Tick()
    {
        DropSpent();
        if (Core.NextTick <= view.Now)
        {
            Core.Tick(view.Now);
        }
    }

    /// <summary>After each input: runs the callbacks, which may make further inputs, and passes the messages on.</summary>
    public void Drain(Action recovered)
    {
        LockSpaceEffects effects = Core.Effects;
        for (int done = 0; done < effects.Completions.Count || effects.Recovered.Count > 0;)
        {
            if (effects.Recovered.Count > 0)
            {
                effects.Recovered.Clear();
                recovered();
                continue;
            }

            LockCompletion completion = effects.Completions[done++];
            Invariant.Check(completion.Status != LockStatus.Lost, "no other node holds a lock that is in this node's ledger");
            if (_awaited.Remove(completion.Id, out Action<LockStatus>? completed))
            {
                completed(completion.Status);
            }
        }

        foreach (OutgoingMessage message in effects.Messages)
        {
            view.Messages.Add((space, message));
        }

        effects.Clear();
    }

    private static LockMode ModeOf(in PlockRecord record) => record.IsExclusive ? LockMode.EX : LockMode.PR;

    private LockId Request(in PlockRecord record, LockMode mode, LockFlags flags, LockMode? tests)
    {
        DropSpent();
        LockRange range = new(record.First, record.Last == PlockRecord.EndOfFile ? ulong.MaxValue : record.Last);
        WaitTerms terms = new(record.Owner.ToString("x", CultureInfo.InvariantCulture))
        {
            Range = new RangeTerms(range) { Family = 1, Scope = record.Owner, Process = record.Process, Tests = tests },
        };
        ResourceName file = ResourceName.Create("inode-" + record.Inode.ToString(CultureInfo.InvariantCulture));
        return Core.Request(file, mode, flags, view.Now, terms);
    }

    private void DropSpent()
    {
        foreach (LockId id in _spent)
        {
            Core.Unlock(id, view.Now);
        }

        _spent.Clear();
    }
}
