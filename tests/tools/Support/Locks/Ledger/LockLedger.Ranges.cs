using Cluster.Linearizability.Locks;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>S6 and S8 among locks that overlap.</content>
internal sealed partial class LockLedger
{
    private readonly List<(UserLock Lock, LockMode Mode, FencingToken Token)> _grants = [];

    public bool HasRanges { get; set; }

    /// <summary>Grants of more than was requested.</summary>
    public int Grown { get; private set; }

    /// <summary>Grants beside a holder of an incompatible mode on the same resource.</summary>
    public int SideBySide { get; private set; }

    /// <summary>True when two locks on one resource overlap and are not of one family.</summary>
    public static bool Meet(LockId one, RangeTerms? ofOne, LockId other, RangeTerms? ofOther) =>
        ofOne is null
        || ofOther is null
        || (Math.Max(ofOne.Range.First, ofOther.Range.First) <= Math.Min(ofOne.Range.Last, ofOther.Range.Last)
            && (ofOne.Family == 0 || ofOne.Family != ofOther.Family || one.Owner != other.Owner));

    /// <summary>Takes the range that a member reports with a completion, before the completion itself.</summary>
    public void LearnRange(LockCompletion completion, RangeTerms? reported)
    {
        if (completion.Status != LockStatus.Granted || Find(completion.Id) is not { Terms: { } asked } user)
        {
            return;
        }

        bool mayGrow = asked.Grows && !user.IsHeld;
        if (reported is null || !(mayGrow ? reported.Range.Contains(asked.Range) : reported.Range == asked.Range))
        {
            throw new Violation($"range: {user} was granted {reported}");
        }

        Grown += reported.Range == asked.Range ? 0 : 1;
        user.Terms = asked with { Range = reported.Range };
    }

    private static bool Meet(UserLock one, UserLock other) =>
        one.Resource == other.Resource && Meet(one.Id, one.Terms, other.Id, other.Terms);

    private static LockCall WithRange(LockCall call, UserLock user) => user.Terms is not { } terms
        ? call
        : call with { Range = terms.Range, Family = terms.Family == 0 ? 0 : (user.Id.Owner.Value << 8) | terms.Family };

    private void CheckTokenInRange(UserLock user, FencingToken token)
    {
        foreach ((UserLock earlier, LockMode mode, FencingToken its) in _grants)
        {
            if (token <= its && !LockCompatibility.AreCompatible(mode, user.Mode) && Meet(earlier, user))
            {
                throw new Violation($"S6: {user} has token {token}, but {mode} was granted to {earlier} with {its} before");
            }
        }

        _grants.Add((user, user.Mode, token));
        SideBySide += _locks.Values.Any(other => other is { IsHeld: true } && other != user
            && other.Resource == user.Resource && !LockCompatibility.AreCompatible(other.Mode, user.Mode)) ? 1 : 0;
    }
}
