using Cluster.Membership;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>Users that run into deadlocks, and what is true of those.</content>
internal sealed partial class SimulatedSpace
{
    private const int TransactionsOfOne = 3;

    private readonly List<Transaction> _transactions = [];

    // Always the same members, many searches, and transactions that give up before one is through: else what was never a deadlock
    // hardly ever looks like one.
    private readonly bool _isHectic;
    private readonly Dictionary<LockId, Transaction> _transactionOf = [];
    private readonly Dictionary<MemberId, long> _deadlocksOf = [];
    private List<HashSet<LockId>> _deadlocks = [];

    // Users or the cluster have done something since the last look.
    private bool _othersChanged;

    /// <summary>Null when users do as they like.</summary>
    public DeadlockJudge? Judge { get; }

    private void TransactionActs(SimulatedMember member)
    {
        List<Transaction> own = [.. _transactions.Where(t => t.Member == member.Id)];
        if (own.Count < TransactionsOfOne)
        {
            string? owner = own.Count == 0 ? null : $"t{own.Count}";
            var begun = new Transaction(member.Id, owner, (int)_random.Below(3));
            _transactions.Add(begun);
            own.Add(begun);
        }

        Act(member, own[(int)_random.Below((ulong)own.Count)], mayBegin: true);
    }

    private void Act(SimulatedMember member, Transaction transaction, bool mayBegin)
    {
        transaction.Locks.RemoveAll(id => Ledger.Find(id) is null);
        List<UserLock> locks = [.. transaction.Locks.Select(id => Ledger.Find(id)!)];
        if (locks.Count == 0 && (transaction.IsEnding || transaction.StepsLeft == 0))
        {
            if (!mayBegin)
            {
                return;
            }

            transaction.IsEnding = false;
            transaction.StepsLeft = transaction.Owner is null ? 1 : 2 + (int)_random.Below(3);
        }

        int asking = locks.Count(user => user.IsAsking);
        if (asking > 0 && !transaction.IsEnding)
        {
            if (mayBegin && _random.Chance(_isHectic ? 0.2 : 0.02))
            {
                // It has enough of everything, or more often only of this wait: a time-out.
                transaction.IsEnding = _random.Chance(0.2);
                GiveUpAll(member, locks.Where(user => user.IsAsking || transaction.IsEnding));
                return;
            }

            if (asking > 1 || transaction.StepsLeft == 0 || !_random.Chance(0.03))
            {
                return;
            }
        }

        transaction.IsEnding |= transaction.StepsLeft == 0;
        if (transaction.IsEnding)
        {
            GiveUpAll(member, locks);
            return;
        }

        transaction.StepsLeft--;
        UserLock? converted = locks.Find(user => !user.IsAsking);
        if (converted is null || !_random.Chance(0.25) || !TryConvert(member, transaction, converted))
        {
            Take(member, transaction);
        }
    }

    private void Take(SimulatedMember member, Transaction transaction)
    {
        _othersChanged = true;
        string resource = Resources[(int)_random.Below(Ledger.HasRanges ? 2 : (ulong)Resources.Length)];
        LockMode mode = _isHectic && _random.Chance(0.3) ? LockMode.EX : RandomMode();
        LockFlags flags = _random.Chance(0.05) ? LockFlags.NoOrder : _random.Chance(0.05) ? LockFlags.HeadQue : LockFlags.None;
        var terms = new WaitTerms(transaction.Owner, transaction.Priority) { Range = RandomRange() };
        LockId id = member.Core.Request(ResourceName.Create(resource), mode, flags, _now, terms);
        Ledger.Requested(id, resource, mode, flags, parent: null);
        Ledger.Find(id)!.Terms = terms.Range;
        transaction.Locks.Add(id);
        _transactionOf.Add(id, transaction);
        Judge!.Asked(id, _now);
    }

    private bool TryConvert(SimulatedMember member, Transaction transaction, UserLock converted)
    {
        LockMode mode = RandomMode();
        LockFlags flags = _random.Chance(0.2) ? LockFlags.QueCvt : LockFlags.None;
        if (!LockFlagRules.FitConversion(converted.Mode, mode, flags))
        {
            return false;
        }

        _othersChanged = true;
        Ledger.Converting(converted.Id, mode, flags, default);
        var terms = new WaitTerms(null, transaction.Priority);
        Expect(LockCallResult.Accepted, member.Core.Convert(converted.Id, mode, flags, _now, terms), converted);
        Judge!.Asked(converted.Id, _now);
        return true;
    }

    private void GiveUpAll(SimulatedMember member, IEnumerable<UserLock> locks)
    {
        foreach (UserLock user in locks.ToList())
        {
            GiveUpNow(member, user);
            CarryOut(member); // it may have made another one of them grantable
        }
    }

    private void GiveUpNow(SimulatedMember member, UserLock user)
    {
        _othersChanged = true;
        if (!user.IsAsking)
        {
            Ledger.Unlocked(user.Id);
            Expect(LockCallResult.Accepted, member.Core.Unlock(user.Id, _now), user);
        }
        else if (!user.CancelTried)
        {
            user.CancelTried = true;
            Expect(LockCallResult.Accepted, member.Core.Cancel(user.Id, _now), user);
        }
    }

    // After the faults: everybody goes on to its end, and nobody begins again. True when somebody has still something to do.
    private bool TransactionsGoOn()
    {
        foreach (Transaction transaction in _transactions)
        {
            if (_members.Find(m => m.Id == transaction.Member) is { } member)
            {
                Act(member, transaction, mayBegin: false);
                CarryOut(member);
            }
        }

        return Ledger.Locks.Count > 0;
    }

    // A renewed lease sets free what a master has kept back. The judge has to see what comes of that before a search does.
    private void LetTimePass(SimulatedMember member)
    {
        if (Judge is not null)
        {
            member.Core.SetLease(member.Lease, _now);
            CarryOut(member);
        }
    }

    // Before the effects of an input are carried out the judge knows the world as it was before that input.
    private void JudgeDeadlocks(SimulatedMember member)
    {
        if (Judge is null)
        {
            return;
        }

        LockSpaceEffects effects = member.Core.Effects;
        long deadlocks = member.Core.Counters.Deadlocks;
        if (deadlocks > _deadlocksOf.GetValueOrDefault(member.Id))
        {
            _deadlocksOf[member.Id] = deadlocks;
            foreach (OutgoingMessage outgoing in effects.Messages)
            {
                if (outgoing.Message.Body is LockMessageBody.Completed { Status: LockStatus.Deadlock } refused)
                {
                    Judge.Refusing(new LockId(outgoing.To, refused.Number), refused.Operation);
                }
            }
        }

        foreach (BrokenDeadlock broken in effects.Deadlocks)
        {
            _trace?.Add($"{_now} {member.Id}: refused {broken.Id}, {string.Join(", ", broken.Cycle)}");
            Judge.Refused(broken, id => effects.Completions.Exists(each => each.Id == id && each.Status == LockStatus.Granted));
            _transactionOf[broken.Id].IsEnding = true;
        }

        // Without a search only conversions run into a deadlock: on their arrival.
        foreach (LockCompletion refused in effects.Completions.Where(completion => completion.Status == LockStatus.Deadlock))
        {
            bool isTold = effects.Deadlocks.Exists(broken => broken.Id == refused.Id && broken.Operation == refused.Operation);
            if (!isTold && Ledger.Find(refused.Id) is not { IsHeld: true })
            {
                throw new Violation($"untold: {refused} does not say who waited for whom");
            }
        }
    }

    // Looking is most of what a run costs, and most inputs change nothing.
    private void LookForDeadlocks(SimulatedMember member, bool hadEffects)
    {
        if (Judge is null)
        {
            return;
        }

        LockSpaceCore core = member.Core;
        var standing = (core.Counters, core.Generation, core.State, _now < member.Lease);
        if (hadEffects || _othersChanged || member.Standing != standing)
        {
            member.Standing = standing;
            _othersChanged = false;
            _deadlocks = FindDeadlocks();
        }

        Judge.Look(_deadlocks, _now);
    }

    private List<HashSet<LockId>> FindDeadlocks()
    {
        List<HashSet<LockId>> deadlocks = [];
        if (Ledger.Locks.Any(user => user.IsAsking))
        {
            // Members that are told late go on by the older generation, among themselves.
            foreach (var together in _members.Where(m => m.Runs).GroupBy(m => m.Core.Generation))
            {
                var graph = new WaitGraph(Ledger, id => _transactionOf[id]);
                foreach (SimulatedMember master in together)
                {
                    foreach (ResourceName resource in ResourceNames)
                    {
                        graph.Add(master.Core.LocksOn(resource));
                    }
                }

                deadlocks.AddRange(graph.Deadlocks());
            }
        }

        return deadlocks;
    }
}
