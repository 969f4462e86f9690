using Cluster.Consensus;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using RecordedValue = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Several members of one lock space, their links and the cluster around them, driven by one seed. The cluster declares a member
/// down only when its lease has run out, and starts the next generation only when what departed is stopped: that is what the
/// cores may rely on.
/// </summary>
internal sealed partial class SimulatedSpace
{
    private static readonly TimeSpan LeaseTime = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestInterval = TimeSpan.FromMilliseconds(100);
    private static readonly string[] Resources = ["a", "b", "c", "d", "e", "f"];
    private static readonly ResourceName[] ResourceNames = [.. Resources.Select(ResourceName.Create)];

    private readonly LockSpaceOptions _template;
    private readonly List<SimulatedMember> _members = [];
    private readonly Dictionary<(MemberId, MemberId), SimulatedLink> _links = [];
    private readonly List<SimulatedLink> _linkList = [];
    private readonly List<GroupEntry> _log = [];
    private readonly Dictionary<(MemberId, MemberId), ulong> _newest = [];
    private readonly BarrierJudge _barriers = new();
    private SplitMix64 _random;
    private MonotonicTime _now = new(1_000_000_000);
    private ulong _lastId = 100;
    private Generation _generation;
    private readonly bool _faulty;

    // Users hold few locks briefly, and members seldom fail. So trees move often, and past members that have no lock in them.
    private readonly bool _isRoaming;
    private readonly List<string>? _trace;
    private bool _isStopped = true;
    private List<SimulatedMember> _current = [];

    public SimulatedSpace(ulong seed, LockSpaceMutations mutations, List<string>? trace = null, bool transactions = false)
        : this(seed, mutations, ranges: null, trace, transactions)
    {
    }

    /// <summary>With <paramref name="ranges"/>, most locks have a range and none a value block.</summary>
    public SimulatedSpace(
        ulong seed, LockSpaceMutations mutations, RangeMutations? ranges, List<string>? trace, bool transactions)
    {
        Ledger.HasRanges = ranges is not null;
        _trace = trace;
        SliceSize = 2 << (int)(seed / 3 % 4);
        _random = new SplitMix64(seed);
        _isHectic = transactions && seed % 3 == 0;
        _faulty = seed % 5 != 0 && !_isHectic; // some runs are calm, for the crowd at the locks
        _isRoaming = !transactions && seed % 7 < 3;
        _template = new LockSpaceOptions
        {
            Self = new MemberId(1),
            Policy = seed % 4 == 1 ? MasteringPolicy.LowestSlot : MasteringPolicy.Directory,
            Mutations = mutations,
            RangeMutations = ranges ?? RangeMutations.None,
            IdleResource = TimeSpan.FromMilliseconds(20 + (30 * (double)(seed % 3))),
            RetransmitAfter = TimeSpan.FromMilliseconds(60),
            AcknowledgeAfter = TimeSpan.FromMilliseconds(5),
            CheckHeldLocksEvery = TimeSpan.FromMilliseconds(25),
            ValueBlockSize = 8,
            BatchSize = 1 + (int)(seed % 4),
            MaxEarlyMessages = 4 + (int)(seed % 60),
            LocksAtHand = (int)(seed / 4 % 4) * 2,
            MaxUnacknowledged = seed % 3 == 0 ? 3 + (int)(seed % 5) : 1000,
            Moving = new MovingOptions
            {
                Period = TimeSpan.FromMilliseconds(2 + (seed % 5)),
                PeriodsAhead = 1,
                LeastRate = 1,
                MostLocks = 4 + (int)(seed % 16),
                MostAtOnce = seed % 16 == 0 ? 0 : 1 + (int)(seed / 2 % 3), // with 0 none
                Patience = TimeSpan.FromMilliseconds(20 + (30 * (seed % 7))),
            },
            DeadlockInterval = transactions ? LongestInterval / (_isHectic ? 8 : 1) : TimeSpan.FromSeconds(1),
        };
        Judge = transactions ? new DeadlockJudge(LongestInterval, Ledger, id => _transactionOf[id]) : null;
    }

    public LockLedger Ledger { get; } = new();

    /// <summary>The most entries that one input may visit.</summary>
    public int SliceSize { get; init; }

    public int HistoryLimit { get; init; } = Cluster.Linearizability.LinearizabilityChecker.DefaultLimit;

    public int Deaths { get; private set; }

    /// <summary>Trees that moved to another master.</summary>
    public long Moves { get; private set; }

    public int Generations => (int)_generation.Value;

    public void Run(int steps)
    {
        _mayDelay = !_isHectic;
        int first = 2 + (int)_random.Below(3);
        for (int i = 0; i < first; i++)
        {
            Join();
        }

        for (int step = 0; step < steps; step++)
        {
            _now += TimeSpan.FromMicroseconds(_random.Below(1500));
            Step();
            ChangeReleasesAndLoads();
            TryAudit();
        }

        Heal();
        Moves += _members.Sum(m => m.Core.Counters.TreesTaken);
        Ledger.CheckHistory(HistoryLimit);
    }

    private void Step()
    {
        ulong choice = _random.Below(1000);
        switch (choice)
        {
            case < 8 when _mayDelay:
                BeginOrEndDelay();
                break;
            case < 100 when _isRoaming:
                TickOne(Any(_members));
                break;
            case < 200 when _isRoaming:
                PassRound(TimeSpan.Zero);
                break;
            case < 500:
                DeliverOne();
                break;
            case < 760:
                UserActs(Any(_members));
                break;
            case < 840:
                TellGroup(Any(_members));
                break;
            case < 890:
                TickOne(Any(_members));
                break;
            case < 970:
                RenewLease(Any(_members));
                break;
            case < 980 when _faulty && (!_isRoaming || _random.Chance(0.2)):
                BreakOrMend();
                break;
            case < 983 when _faulty && (!_isRoaming || _random.Chance(0.3)):
                CutOff();
                break;
            case < 985 when !_isHectic && (!_isRoaming || _members.Count < 3 || _random.Chance(0.1)):
                Join();
                break;
            default:
                ClusterActs();
                break;
        }
    }

    private SimulatedMember Any(List<SimulatedMember> members) => members[(int)_random.Below((ulong)members.Count)];

    private void DeliverOne()
    {
        if (_linkList.Count == 0)
        {
            return;
        }

        SimulatedLink link = _linkList[(int)_random.Below((ulong)_linkList.Count)];
        bool toLow = _random.Chance(0.5);
        for (ulong burst = 1 + _random.Below(4); burst > 0; burst--)
        {
            Deliver(link, toLow);
        }
    }

    private bool Deliver(SimulatedLink link, bool toLow)
    {
        SimulatedMember to = toLow ? link.Low : link.High;
        SimulatedMember from = toLow ? link.High : link.Low;
        bool mustNotice = toLow ? link.LowMustNotice : link.HighMustNotice;
        if (!to.Runs || IsSlow(link, toLow))
        {
            return false;
        }

        if (mustNotice)
        {
            if (toLow)
            {
                link.LowMustNotice = false;
            }
            else
            {
                link.HighMustNotice = false;
            }

            to.Core.PeerReset(from.Id, _now);
            CarryOut(to);
            return true;
        }

        if (!(toLow ? link.ToLow : link.ToHigh).TryDequeue(out byte[]? bytes))
        {
            return false;
        }

        LockMessage message = LockMessageCodec.Decode(bytes);
        _trace?.Add($"{_now} {to.Id} <- {from.Id}: {Describe(message)}");
        LetTimePass(to);
        _barriers.Delivered(from.Id, to.Id, message.Sequence);
        to.Core.Receive(from.Id, message, _now);
        CarryOut(to);
        return true;
    }

    private void TickOne(SimulatedMember member)
    {
        if (member.Runs)
        {
            LetTimePass(member);
            member.Core.Tick(_now);
            CarryOut(member);
        }
    }

    private void RenewLease(SimulatedMember member)
    {
        if (member.Runs && !member.IsCutOff)
        {
            member.Lease = _now + LeaseTime;
            member.Core.SetLease(member.Lease, _now);
            CarryOut(member);
        }
    }

    private void BreakOrMend()
    {
        if (_linkList.Count == 0)
        {
            return;
        }

        SimulatedLink link = _linkList[(int)_random.Below((ulong)_linkList.Count)];
        if (link.IsCut)
        {
            link.IsCut = false;
        }
        else
        {
            link.Break();
            link.IsCut = _random.Chance(0.3);
        }
    }

    // A member loses the cluster (and may find it again), or dies at once.
    private void CutOff()
    {
        SimulatedMember victim = Any(_members);
        if (victim.IsCutOff && victim.Runs && !victim.IsDeclaredDown)
        {
            victim.IsCutOff = false;
            return;
        }

        if (!victim.Runs || _members.Count(m => m.Runs && !m.IsCutOff) <= 1)
        {
            return;
        }

        victim.IsCutOff = true;
        _othersChanged = true;
        if (_random.Chance(0.5))
        {
            victim.Runs = false;
        }
    }

    private void CarryOut(SimulatedMember member)
    {
        if (member.Core.Visited > SliceSize)
        {
            throw new Violation($"work: {member.Id} visited {member.Core.Visited} entries in one input");
        }

        JudgeDeadlocks(member);
        CheckAgreement(member);
        NoteThresholds(member);
        if (IsLarge)
        {
            _barriers.Check(member.Core);
        }

        LockSpaceEffects effects = member.Core.Effects;
        bool hasLease = _now < member.Lease;
        foreach (OutgoingMessage outgoing in effects.Messages)
        {
            _trace?.Add($"{_now} {member.Id} -> {outgoing.To}: {Describe(outgoing.Message)}");
            bool isRepeat = !IsFirstSent(member, outgoing);
            if (!hasLease && !isRepeat && outgoing.Message.Body is LockMessageBody.Completed { Status: LockStatus.Granted })
            {
                throw new Violation($"S2: {member.Id} granted without a lease: {outgoing.Message.Body}");
            }

            if (_links.TryGetValue(Key(member.Id, outgoing.To), out SimulatedLink? link))
            {
                link.Send(member, LockMessageCodec.Encode(outgoing.Message));
                DelaySometimes(link, toLow: member == link.High, isRepeat ? null : outgoing.Message.Body);
            }
        }

        foreach (LockCompletion completion in effects.Completions)
        {
            if (!hasLease && completion.Status == LockStatus.Granted)
            {
                throw new Violation($"S2: {member.Id} reported a grant without a lease: {completion}");
            }

            if (effects.Missing.Contains(completion.Id))
            {
                throw new Violation($"missing: the master of {completion.Id} does not know it");
            }

            _trace?.Add($"{_now} {member.Id}: {completion}");
            EarlyGrants += completion.Status == LockStatus.Granted && member.Core.State == LockSpaceState.Recovering ? 1 : 0;
            ValueContents value = member.Core.ValueOf(completion.Id, out bool isValid);
            Ledger.LearnRange(completion, member.Core.RangeOf(completion.Id));
            Ledger.Completed(completion, new RecordedValue(isValid ? LockLedger.Text(value) : "", isValid));
        }

        foreach (BlockingNotice notice in effects.BlockingNotices)
        {
            Ledger.Noticed(notice);
        }

        foreach (Generation recovered in effects.Recovered)
        {
            member.Acknowledged = recovered;
        }

        bool hadEffects = !effects.IsEmpty;
        effects.Clear();
        LookForDeadlocks(member, hadEffects);
    }

    // Repeats of old messages need no lease.
    private bool IsFirstSent(SimulatedMember member, OutgoingMessage outgoing)
    {
        ulong newest = _newest.GetValueOrDefault((member.Id, outgoing.To));
        _newest[(member.Id, outgoing.To)] = Math.Max(newest, outgoing.Message.Sequence);
        return outgoing.Message.Sequence > newest;
    }

    private static string Describe(LockMessage message)
    {
        string body = message.Body switch
        {
            LockMessageBody.Holding holding => string.Join(", ", holding.Locks),
            LockMessageBody.Mastered mastered => $"Mastered {string.Join(", ", mastered.Resources)}",
            LockMessageBody.Probe probe => $"Probe {probe.Search} {string.Join(", ", probe.Edges)} {string.Join(", ", probe.Blockers)}",
            LockMessageBody.Confirm confirm => $"Confirm {confirm.Step} {confirm.Role} of {string.Join(", ", confirm.Cycle)}",
            null => "acknowledgement",
            _ => message.Body.ToString(),
        };
        return $"{message.Generation} {message.Sequence} {body}";
    }

    private static (MemberId Low, MemberId High) Key(MemberId left, MemberId right) => left < right ? (left, right) : (right, left);
}
