namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>What users do.</content>
internal sealed partial class SimulatedSpace
{
    private const int MostLocksOfOne = 4;
    private static readonly string[] Roots = ["a", "b", "c", "d"];
    private const string SubResource = "x";
    private ulong _lastValue;

    private void UserActs(SimulatedMember member)
    {
        if (!member.Runs)
        {
            return;
        }

        if (Judge is not null)
        {
            TransactionActs(member);
            CarryOut(member);
            return;
        }

        List<UserLock> own = [.. Ledger.Locks.Where(user => user.Id.Owner == member.Id)];
        if (own.Count == 0 || (own.Count < (_isRoaming ? 2 : MostLocksOfOne) && _random.Chance(0.4)))
        {
            Request(member);
        }
        else
        {
            Use(member, own[(int)_random.Below((ulong)own.Count)]);
        }

        CarryOut(member);
    }

    private void Request(SimulatedMember member)
    {
        LockMode mode = _isRoaming && _random.Chance(0.7) ? LockMode.PR : RandomMode();
        LockFlags flags = LockFlags.None;
        flags |= RandomFlags();
        flags |= mode == LockMode.NL && _random.Chance(0.5) ? LockFlags.Expedite : 0;
        flags |= _random.Chance(0.6) ? LockFlags.ValBlk : 0;
        flags |= RandomAlternate();
        UserLock[] parents = _random.Chance(0.5)
            ? [.. Ledger.Locks.Where(user => user.Id.Owner == member.Id && user.IsHeld && user.Resource.Length <= 3)]
            : [];
        UserLock? parent = parents.Length == 0 ? null : parents[(int)_random.Below((ulong)parents.Length)];
        string name = parent is null ? Roots[(int)_random.Below(_isRoaming ? 2 : (ulong)Roots.Length)] : SubResource;
        var terms = new WaitTerms { Range = RandomRange() };
        flags = FitToRanges(flags, terms.Range);
        FencingToken? foreseen = parent is null && terms.Range == default ? Foresee(member, name) : null;
        LockId id = member.Core.Request(ResourceName.Create(name), mode, flags, _now, terms, parent?.Id ?? default);
        Ledger.Requested(id, parent is null ? name : $"{parent.Resource}/{name}", mode, flags, parent);
        Ledger.Find(id)!.Terms = terms.Range;
        CheckForeseen(member, id, foreseen);
    }

    private void Use(SimulatedMember member, UserLock user)
    {
        if (user.IsAsking)
        {
            if (_random.Chance(0.1) && !user.CancelTried)
            {
                user.CancelTried = true;
                Expect(LockCallResult.Accepted, member.Core.Cancel(user.Id, _now), user);
            }
            else if (_random.Chance(0.1))
            {
                Expect(LockCallResult.Busy, member.Core.Unlock(user.Id, _now), user);
            }
            else if (_random.Chance(0.1))
            {
                Unlock(member, user, LockFlags.ForceUnlock);
            }

            return;
        }

        if (_random.Chance(0.6))
        {
            Unlock(member, user, LockFlags.None);
            return;
        }

        LockMode mode = RandomMode();
        LockFlags flags = LockFlags.None;
        flags |= RandomFlags();
        flags |= _random.Chance(0.1) ? LockFlags.QueCvt : 0;
        flags |= _random.Chance(0.1) ? LockFlags.ConvDeadlk : 0;
        flags |= _random.Chance(0.05) ? LockFlags.NoDlckWt : 0;
        flags |= _random.Chance(0.6) ? LockFlags.ValBlk : 0;
        flags |= _random.Chance(0.05) ? LockFlags.IvValBlk : 0;
        flags |= RandomAlternate();
        flags = FitToRanges(flags, user.Terms);
        LockMode held = user.Mode;
        if (ValueBlockRules.OnGrant(held, mode) == ValueTransfer.Written)
        {
            // Nobody could say whether a conversion that was given up for a deadlock had written before.
            flags &= ~LockFlags.ConvDeadlk;
        }

        ValueContents writing = NewValue();
        if (!LockFlagRules.FitConversion(held, mode, flags))
        {
            Expect(LockCallResult.InvalidArgument, member.Core.Convert(user.Id, mode, flags, _now, value: writing), user);
            return;
        }

        Ledger.Converting(user.Id, mode, flags, writing);
        Expect(LockCallResult.Accepted, member.Core.Convert(user.Id, mode, flags, _now, value: writing), user);
    }

    private void Unlock(SimulatedMember member, UserLock user, LockFlags flags)
    {
        UserLock[] below = [.. Ledger.Locks.Where(other => other.Parent == user)];
        if (below.Length > 0)
        {
            Expect(LockCallResult.HasSubLocks, member.Core.Unlock(user.Id, _now, flags), user);
            foreach (UserLock each in below)
            {
                Unlock(member, each, LockFlags.ForceUnlock);
                CarryOut(member); // one may have been granted what another one held
            }
        }

        flags |= _random.Chance(0.5) ? LockFlags.ValBlk : 0;
        flags |= _random.Chance(0.05) ? LockFlags.IvValBlk : 0;
        flags = FitToRanges(flags, user.Terms);
        ValueContents left = NewValue();
        Ledger.Unlocked(user.Id, flags, left);
        Expect(LockCallResult.Accepted, member.Core.Unlock(user.Id, _now, flags, left), user);
    }

    // Those that fit requests and conversions.
    private LockFlags RandomFlags() => _random.Below(20) switch
    {
        0 => LockFlags.NoQueue,
        1 => LockFlags.NoQueue | LockFlags.NoQueueBast,
        2 => LockFlags.NoOrder,
        3 => LockFlags.HeadQue,
        _ => LockFlags.None,
    };

    private LockFlags RandomAlternate() => _random.Below(16) switch
    {
        0 => LockFlags.AltPr,
        1 => LockFlags.AltCw,
        _ => LockFlags.None,
    };

    // No two are the same.
    private ValueContents NewValue() => ValueContents.Copy(BitConverter.GetBytes(++_lastValue));

    private LockMode RandomMode() => _random.Below(8) switch
    {
        0 => LockMode.NL,
        1 => LockMode.CR,
        2 => LockMode.CW,
        3 or 4 => LockMode.PR,
        5 => LockMode.PW,
        _ => LockMode.EX,
    };

    private static void Expect(LockCallResult expected, LockCallResult actual, UserLock user)
    {
        if (expected != actual)
        {
            throw new Violation($"{user}: the call was {actual}, not {expected}");
        }
    }
}
