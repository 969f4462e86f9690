using Cluster.Consensus;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Writers on three members raise a counter in one value block, convert and release, while the resource moves and generations
/// change. Checked: each glimpse returns a number that the counter had between its start and its end, and ends with an answer.
/// A recovery that interrupts a move may lose the value. It is then marked as not valid until the next writer sets it.
/// </summary>
internal sealed class GlimpseSimulation(ulong seed, InquiryMutations mutations)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);

    private readonly LockSpaceDriver _space = new(seed % 2 == 0 ? MasteringPolicy.Directory : MasteringPolicy.LowestSlot);
    private readonly User[] _users = [new(1), new(2), new(3)];
    private SplitMix64 _random = new(seed);
    private long _counter;
    private long? _counterAtRecovery;

    public int FromWriters { get; private set; }

    public int FromMaster { get; private set; }

    public void Run()
    {
        MovingOptions moving = new() { Period = 20 * Step, PeriodsAhead = 1, LeastRate = 1 };
        _space.Options = _space.Options with { ValueBlockSize = 8, Moving = moving };
        Array.ForEach(_users, user => _space.Add(user.Member, (int)user.Member));
        _space.Started();
        foreach (User user in _users)
        {
            _space[user.Member].InquiryMutations = mutations;
            user.Keeper = _space.Request(user.Member, "r", LockMode.NL, LockFlags.Expedite);
            _space.DeliverAll();
        }

        for (int step = 1; step < 4000; step++)
        {
            if (step % 1500 == 0 && seed % 3 == 0)
            {
                _counterAtRecovery = _counter;
                _space.StopAll((ulong)step / 1500);
                _space.StartAll(1 + ((ulong)step / 1500));
            }

            _space.Tick(Step);
            (ulong sender, ulong receiver) = (1 + _random.Below(3), 1 + _random.Below(3));
            _space.DeliverAll((from, to) => from == sender && to == receiver);
            _space.TryAudit();
            User acting = _users[_random.Below(3)];
            Write(acting);
            Glimpse(acting);
        }
    }

    private static long Number(ValueContents value) => BitConverter.ToInt64(value.Span);

    private void Write(User user)
    {
        TakeGrants();
        if (user.Lock == default)
        {
            user.IsAsking = true;
            user.Lock = _space.Request(user.Member, "r", _random.Chance(0.5) ? LockMode.PW : LockMode.EX, LockFlags.ValBlk);
        }
        else if (!user.IsAsking)
        {
            Change(user);
        }

        TakeGrants();
    }

    private void Change(User user)
    {
        switch (user.IsValid ? _random.Below(8) : 3)
        {
            case 0 or 1:
                _space.Unlock(user.Lock, LockFlags.ValBlk, user.Value);
                (user.Lock, user.Value, user.IsSet) = (default, default, false);
                break;
            case 2:
                LockMode mode = _random.Chance(0.5) ? LockMode.PW : LockMode.EX;
                user.IsAsking = true;
                _space.Convert(user.Lock, mode, LockFlags.ValBlk, user.Value);
                break;
            case 3 or 4:
                (user.Value, user.IsSet, user.IsValid) = (ValueContents.Copy(BitConverter.GetBytes(++_counter)), true, true);
                break;
            default:
                break;
        }
    }

    // As the host does: all grants reach their users before any question does.
    private void TakeGrants()
    {
        foreach (User user in _users)
        {
            if (_space.IsGranted(user.Lock))
            {
                user.IsAsking = false;
                if (!user.IsSet)
                {
                    user.Value = _space[user.Member].ValueOf(user.Lock, out bool isValid);
                    user.IsValid = isValid;
                }
            }
        }

        _space.Forget();
        foreach (User user in _users)
        {
            while (_space[user.Member].WriterQuestions.TryDequeue(out WriterQuestion question))
            {
                WriterAnswer answer =
                    question.Lock == user.Lock ? new(WriterOutcome.Answered, user.Value, user.IsValid) : default;
                _space.Do(user.Member, core => core.AnswerGlimpse(question, answer, _space.Now));
            }
        }
    }

    private void Glimpse(User user)
    {
        if (user.CounterAtStart is null)
        {
            user.CounterAtStart = _counter;
            _space.Do(
                user.Member, core => core.Inquire(user.Keeper, InquiryTopic.Writers, 0, _space.Now + (1000 * Step), _space.Now));
        }
        else if (_space[user.Member].InquiryResults.TryDequeue(out InquiryResult result))
        {
            MasterReport report = result.Report ?? throw new Violation($"unanswered: {result.End}");
            WriterAnswer? writer = report.Writers is [var only] ? only.Answer : null;
            long seen = writer is { Outcome: not WriterOutcome.Answered } ? throw new Violation($"unanswered: {writer}")
                : Number(writer is { Value.IsNone: false } ? writer.Value.Value : report.Value);
            bool isValid = writer is { Value.IsNone: false } ? writer.Value.IsValueValid : report.IsValueValid;
            if (!isValid && (_counterAtRecovery is null || _counterAtRecovery < user.CounterAtStart))
            {
                throw new Violation($"not valid at {_counter}, though the last recovery began at {_counterAtRecovery}");
            }

            if (isValid && (seen < user.CounterAtStart || seen > _counter))
            {
                throw new Violation($"stale: {seen}, while the counter went from {user.CounterAtStart} to {_counter}");
            }

            user.CounterAtStart = null;
            (FromWriters, FromMaster) = writer is null ? (FromWriters, FromMaster + 1) : (FromWriters + 1, FromMaster);
        }
    }

    private sealed class User(ulong member)
    {
        public ulong Member => member;

        public LockId Keeper { get; set; }

        public LockId Lock { get; set; }

        public bool IsAsking { get; set; }

        public ValueContents Value { get; set; }

        public bool IsSet { get; set; }

        public bool IsValid { get; set; }

        public long? CounterAtStart { get; set; }
    }
}
