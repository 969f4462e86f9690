using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;

namespace Cluster.Locks.Mastering;

/// <summary>
/// A member that exits before its users lists their locks to the others, and grants them nothing more. The list is complete, so
/// an interim generation withholds no tree for that member.
/// </summary>
internal sealed class Declarations(LockSpaceView view, LocalLocks locks, ReliableChannel channel, Testimonies testimonies)
{
    private readonly SortedDictionary<MemberId, (TestimonyReader? Reader, Testimony[] Whole)> _received = [];
    private MemberId[] _sentTo = [];

    /// <summary>One acknowledgement is enough, because the members exchange what they have.</summary>
    public bool IsUnderWay => _sentTo.Length > 0 && Array.TrueForAll(_sentTo, peer => channel.IdleSince(peer) is null);

    public Action<MemberId, string>? Dropped { get; set; }

    public void Declare(IEnumerable<MemberId> peers)
    {
        if (view.LastCompleted == Generation.Zero || view.HasDeclared)
        {
            return; // No master has judged its replayed locks yet.
        }

        view.HasDeclared = true;
        if (Mutants.IsOn(view.InterimMutation, InterimMutation.GrantAfterDeclaring))
        {
            view.HasDeclared = false;
        }

        Testimony own = new(view.Self, Generation.Zero, Serial: 1)
        {
            Members = [(view.Self, view.Options.Weight, view.FindOwner(view.Self)!.KeyFingerprint)],
            Subjects = [view.Self],
            Served = [],
            Mastered = [],
            Referrals = [],
            Locks = ListHeld(),
        };

        // A release without this ability does not know the message.
        _sentTo = [.. peers.Where(peer => view.Abilities.Has(peer, Abilities.UseQuestions))];
        _ = testimonies.Send([own], _sentTo, isOwnDeclaration: true).Count(); // In one step: it serves no user any more.
    }

    public void Receive(MemberId from, LockMessageBody.TestimonyPart part)
    {
        _received.TryAdd(from, (new TestimonyReader(), []));
        if (_received[from].Reader is not { } reader)
        {
            return;
        }

        try
        {
            reader.Add(part.Bytes.Span);
            if (part.IsLast)
            {
                _received[from] = (null, reader.Finish());
            }
        }
        catch (LockMessageFormatException malformed)
        {
            _received[from] = (null, []); // As without a declaration, its trees are withheld.
            Dropped?.Invoke(from, malformed.Message);
        }
    }

    /// <summary>A declaration becomes a testimony only at a start, so that it is part of the exchange.</summary>
    public void BeginGeneration()
    {
        foreach (MemberId gone in _received.Keys.Where(member => !view.IsMember(member)).ToArray())
        {
            _received.Remove(gone, out (TestimonyReader? Reader, Testimony[] Whole) declared);
            if (view.IsUnfenced(gone))
            {
                Array.ForEach(declared.Whole, testimonies.Add);
            }
        }
    }

    private List<LockRecord> ListHeld()
    {
        List<LockRecord> held = [];
        for (int place = 0; place < locks.PackedCount; place++)
        {
            LockEntry packed = locks.PackedAt(place);
            held.Add(RecordOf(packed.Resource, packed.IdNumber, packed.Mode, packed.Operation, packed.Token));
        }

        for (LocalLock? local = locks.First; local is not null; local = local.Next)
        {
            if (local.IsHeld && local.State != LocalLockState.Releasing)
            {
                held.Add(LockTable.Settle(RecordOf(local.Resource, local.Number, local.Mode, local.Operation, local.Token) with
                {
                    Parent = local.Branch?.ParentNumber is > 0 and ulong parent ? new LockId(view.Self, parent) : default,
                    State = local.State == LocalLockState.Asking ? TableLockState.Converting : TableLockState.Granted,
                    Requested = local.Requested,
                    Flags = local.Flags,
                    Range = local.Range,
                }));
            }
        }

        return held;
    }

    private LockRecord RecordOf(ResourceName resource, ulong number, LockMode mode, uint operation, FencingToken token) => new(
        resource, new LockId(view.Self, number), Parent: default, TableLockState.Granted, mode, mode, LockFlags.None,
        LockAttributes.None, Told: 0, operation, token, TimeLeft: null);
}
