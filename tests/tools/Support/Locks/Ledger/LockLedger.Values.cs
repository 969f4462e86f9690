using Cluster.Linearizability.Locks;
using Cluster.Membership;
using RecordedValue = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <content>
/// Value blocks. Whoever releases a lock does not wait until its master knows: what it leaves in the value block is there at the
/// latest when somebody is granted what the released lock excluded, and never if its member dies first.
/// </content>
internal sealed partial class LockLedger
{
    private readonly List<Leaving> _left = [];

    // Requests that ended ungranted for their user: the master may have granted one before it heard that.
    private readonly List<UserLock> _givenUp = [];

    /// <summary>Times that somebody found a value block not valid.</summary>
    public int NotValid { get; private set; }

    /// <summary>Times that somebody was given what others had written.</summary>
    public int ValuesRead { get; private set; }

    /// <summary>From now on resources may get a new master, which has only what the holders know.</summary>
    public void Rebuilding(IEnumerable<string> resources)
    {
        foreach (string resource in resources)
        {
            _history.Add(new(resource, 0, Moment(), null, new LockCall(LockAction.Rebuild, 0)));
        }
    }

    /// <summary>The contents as the specification has them: a new block has zeros there, nothing here.</summary>
    public static string Text(ValueContents contents) => contents.Span.ContainsAnyExcept((byte)0) ? contents.ToString() : "";

    private IEnumerable<LockCall> Conversion(UserLock user, LockMode to, FencingToken token, bool demoted, RecordedValue? seen) =>
        LockCall.Conversion(
            user.Number,
            user.Before,
            to,
            token,
            demoted,
            user.UsesValue ? Text(user.Writing) : null,
            user.UsesValue ? seen : null,
            user.Flags.HasFlag(LockFlags.IvValBlk));

    // A conversion whose answer its user does not wait for: it may have happened.
    private void RecordUnheard(UserLock asking)
    {
        bool mayBeDemoted = asking.Flags.HasFlag(LockFlags.ConvDeadlk);
        Record(asking, null, Conversion(asking, asking.Asked, FencingToken.None, mayBeDemoted, null));
        LockMode alternate = LockFlagRules.Alternate(asking.Asked, asking.Flags);
        if (alternate != asking.Asked)
        {
            Record(asking, null, Conversion(asking, alternate, FencingToken.None, mayBeDemoted, null));
        }
    }

    private void SettleWhatWasLeft(UserLock granted)
    {
        foreach (Leaving leaving in _left.ToArray())
        {
            if (leaving.Lock.Resource == granted.Resource && !LockCompatibility.AreCompatible(leaving.Lock.Mode, granted.Mode))
            {
                Record(leaving.Lock, Moment(), [leaving.Call]);
                _left.Remove(leaving);
            }
        }
    }

    private void LoseWhatWasLeft(MemberId member)
    {
        foreach (Leaving leaving in _left.Where(l => l.Lock.Id.Owner == member).ToArray())
        {
            Record(leaving.Lock, null, [leaving.Call]);
            leaving.Lock.Called = Moment();
            Record(leaving.Lock, null, [new LockCall(LockAction.Lose, leaving.Lock.Number)]);
            _left.Remove(leaving);
        }

        foreach (UserLock givenUp in _givenUp.Where(u => u.Id.Owner == member))
        {
            LoseUnheard(givenUp);
        }

        _givenUp.RemoveAll(u => u.Id.Owner == member);
    }

    // Whoever was granted what lets it write may have done so, whether or not it has heard of it: its master can't know.
    private void LoseUnheard(UserLock lost)
    {
        if (lost.UsesValue && LockCompatibility.IsExclusive(lost.Asked))
        {
            Record(lost, null, [new LockCall(LockAction.Lock, lost.Number, lost.Asked) { Given = "" }]);
            lost.Called = Moment();
            Record(lost, null, [new LockCall(LockAction.Lose, lost.Number)]);
        }
    }

    private sealed record Leaving(UserLock Lock, LockCall Call);
}
