using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Membership;
using RecordedValue = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// What the users know: who holds what, which operations are under way, and the greatest tokens seen. Checks S6, S8 and that each
/// operation ends once; and in the end that all of it could have happened in one order.
/// </summary>
internal sealed partial class LockLedger
{
    private readonly Dictionary<LockId, UserLock> _locks = [];
    private readonly Dictionary<(string Resource, LockMode Mode), FencingToken> _greatest = [];
    private readonly List<Operation<LockCall>> _history = [];
    private int _moments;
    private int _numbers;

    public int Granted { get; private set; }

    public int Deadlocks { get; private set; }

    /// <summary>The history left so much open that nobody could look at all orders: the tests bound how often that may be.</summary>
    public bool IsUndecided { get; private set; }

    public IReadOnlyCollection<UserLock> Locks => _locks.Values;

    public UserLock? Find(LockId id) => _locks.GetValueOrDefault(id);

    public void Requested(LockId id, string resource, LockMode mode, LockFlags flags, UserLock? parent) =>
        _locks.Add(
            id,
            new UserLock(id, resource)
            {
                Number = ++_numbers,
                Parent = parent,
                Called = Moment(),
                Operation = 1,
                IsAsking = true,
                Flags = flags,
                Asked = mode,
            });

    public void Converting(LockId id, LockMode mode, LockFlags flags, ValueContents writing)
    {
        UserLock converting = _locks[id];
        converting.Operation++;
        converting.IsAsking = true;
        converting.Flags = flags;
        converting.Writing = writing;
        converting.Called = Moment();
        converting.Before = converting.Mode;
        converting.Asked = mode;
        converting.Mode = flags.HasFlag(LockFlags.ConvDeadlk)
            ? LockMode.NL // the user has agreed to lose it
            : LockCompatibility.WhileConverting(LockCompatibility.WhileConverting(converting.Mode, mode), LockFlagRules.Alternate(mode, flags));
    }

    public void Unlocked(LockId id, LockFlags flags = LockFlags.None, ValueContents writing = default)
    {
        _locks.Remove(id, out UserLock? released);
        if (released is { IsAsking: true, IsHeld: false })
        {
            _givenUp.Add(released);
            return;
        }

        // Only to the value block it matters when this happens, and whether a conversion under way came before.
        bool isExclusive = LockCompatibility.IsExclusive(released!.Mode);
        if (released.IsAsking)
        {
            isExclusive |= LockCompatibility.IsExclusive(released.Before) || LockCompatibility.IsExclusive(released.Asked);
        }

        bool mayWrite = isExclusive && (released.MayHaveValue || (flags & (LockFlags.ValBlk | LockFlags.IvValBlk)) != 0);
        if (released.IsAsking && mayWrite)
        {
            RecordUnheard(released);
        }
        else if (released.IsAsking)
        {
            // What is certain of the conversion: nobody can tell from when on more of it was true.
            Record(released, Moment(), [new LockCall(LockAction.Convert, released.Number, released.Mode)]);
        }

        released.Called = Moment();
        var call = new LockCall(LockAction.Unlock, released.Number)
        {
            Given = flags.HasFlag(LockFlags.ValBlk) ? Text(writing) : null,
            Invalidates = flags.HasFlag(LockFlags.IvValBlk),
        };
        if (mayWrite)
        {
            _left.Add(new Leaving(released, call));
        }
        else
        {
            Record(released, Moment(), [call]);
        }
    }

    /// <summary>The member is proven stopped: nobody uses its locks any more.</summary>
    public void Departed(MemberId member)
    {
        foreach (LockId id in _locks.Keys.Where(id => id.Owner == member).ToArray())
        {
            Lose(_locks[id]);
        }

        LoseWhatWasLeft(member);
    }

    /// <summary>
    /// Whether everything that the users were told could have happened in one order, by the sequential specification.
    /// </summary>
    public void CheckHistory(int limit = LinearizabilityChecker.DefaultLimit)
    {
        _left.ForEach(leaving => Record(leaving.Lock, null, [leaving.Call]));
        CheckResult<LockCall> result = HasRanges
            ? LinearizabilityChecker.Check(new RangeSpecification(), _history, limit)
            : LinearizabilityChecker.Check(new LockSpecification(), _history, limit);
        if (result.Verdict == Verdict.NotLinearizable)
        {
            throw new Violation($"history: {result}");
        }

        IsUndecided = result.Verdict == Verdict.Unknown;
    }

    public void Completed(LockCompletion completion, RecordedValue value)
    {
        if (!_locks.TryGetValue(completion.Id, out UserLock? user) || !user.IsAsking || user.Operation != completion.Operation)
        {
            throw new Violation($"nobody waits for {completion}");
        }

        user.IsAsking = false;
        user.CancelTried = false;
        switch (completion.Status)
        {
            case LockStatus.Granted:
                user.Mode = completion.Mode;
                CheckCompatible(user);
                CheckToken(user, completion.Token);
                SettleWhatWasLeft(user);
                Record(user, completion, value);
                user.IsHeld = true;
                Granted++;
                break;
            case LockStatus.Lost:
                Lose(user);
                break;
            default:
                Deadlocks += completion.Status == LockStatus.Deadlock ? 1 : 0;
                if (!user.IsHeld)
                {
                    _givenUp.Add(user);
                    _locks.Remove(completion.Id);
                }
                else
                {
                    user.Mode = completion.Mode;
                    CheckCompatible(user);
                    if (completion.Demoted || user.Mode != user.Before)
                    {
                        // What it knows of the value block is what it knew before.
                        Record(
                            user,
                            Moment(),
                            LockCall.Conversion(user.Number, user.Before, user.Mode, FencingToken.None, completion.Demoted));
                    }
                }

                break;
        }
    }

    public void Noticed(BlockingNotice notice)
    {
        if (!_locks.TryGetValue(notice.Id, out UserLock? user) || !user.IsHeld)
        {
            throw new Violation($"S8: a notice for {notice.Id}, which is not held");
        }
    }

    // From now on others may have it.
    private void Lose(UserLock lost)
    {
        _locks.Remove(lost.Id);
        if (lost.IsHeld)
        {
            if (lost.IsAsking)
            {
                RecordUnheard(lost);
            }

            lost.Called = Moment();
            Record(lost, null, [new LockCall(LockAction.Lose, lost.Number)]);
        }
        else
        {
            LoseUnheard(lost);
        }
    }

    private void Record(UserLock user, LockCompletion completion, RecordedValue value)
    {
        NotValid += user.UsesValue && !value.IsValid ? 1 : 0;
        ValuesRead += user.UsesValue && value is { IsValid: true, Contents.Length: > 0 } ? 1 : 0;
        Record(
            user,
            Moment(),
            user.IsHeld
                ? Conversion(user, completion.Mode, completion.Token, completion.Demoted, value)
                : [new LockCall(LockAction.Lock, user.Number, completion.Mode, completion.Token) { Returned = user.UsesValue ? value : null }]);
    }

    private void Record(UserLock user, TimeSpan? answered, IEnumerable<LockCall> calls) =>
        _history.AddRange(calls.Select(
            call => new Operation<LockCall>(user.Resource, (int)user.Id.Owner.Value, user.Called, answered, WithRange(call, user))));

    // Each call and each answer has a moment of its own: one thread does it all.
    private TimeSpan Moment() => TimeSpan.FromMilliseconds(++_moments);

    private void CheckCompatible(UserLock user)
    {
        foreach (UserLock other in _locks.Values)
        {
            if (other != user && other.IsHeld && Meet(other, user) && !LockCompatibility.AreCompatible(other.Mode, user.Mode))
            {
                throw new Violation($"S8: {user} and {other} on {user.Resource}");
            }
        }
    }

    // A grant that excludes an earlier one came after it was given up: its token must be greater. (Compatible grants may be told
    // in another order.)
    private void CheckToken(UserLock user, FencingToken token)
    {
        if (HasRanges)
        {
            CheckTokenInRange(user, token);
            return;
        }

        for (LockMode mode = LockMode.NL; mode <= LockMode.EX; mode++)
        {
            if (!LockCompatibility.AreCompatible(mode, user.Mode)
                && _greatest.TryGetValue((user.Resource, mode), out FencingToken earlier)
                && token <= earlier)
            {
                throw new Violation($"S6: {user} has token {token}, but {mode} was granted with {earlier} before");
            }
        }

        (string, LockMode) key = (user.Resource, user.Mode);
        _greatest[key] = _greatest.TryGetValue(key, out FencingToken greatest) && greatest > token ? greatest : token;
    }
}
