using Cluster.Consensus;
using Cluster.Linearizability;
using Cluster.Linearizability.Locks;
using Cluster.Locks.Caching;
using Cluster.Locks.Eviction;
using static Cluster.Locks.Mastering.Tests.Simulation.SimulatedClient;

namespace Cluster.Locks.Mastering.Tests.Simulation;

/// <summary>
/// Caching clients on three members, beside a fourth that may be a master and dies, driven by one seed. With evictions, clients
/// also freeze. Checked: the users' history is linearizable (S6, S8), no request starves, and only late holders are evicted.
/// </summary>
internal sealed partial class CacheSimulation(ulong seed)
{
    private const int Steps = 6000;
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(1);
    private static readonly LockMode[] Modes =
        [LockMode.CR, LockMode.CW, LockMode.PR, LockMode.PR, LockMode.PW, LockMode.EX, LockMode.EX];

    private readonly LockSpaceDriver _space = new(seed % 2 == 0 ? MasteringPolicy.Directory : MasteringPolicy.LowestSlot);
    private readonly SimulatedClient[] _clients = new SimulatedClient[3];
    private readonly Dictionary<LockId, Kept> _locks = [];
    private readonly Dictionary<(ulong Member, ulong Inquiry), Action<InquiryResult>> _inquiries = [];
    private readonly List<Operation<GuardedCall>> _history = [];
    private readonly Dictionary<string, long> _registers = [];
    private SplitMix64 _random = new(seed);
    private long _moments;
    private int _uses;

    public CacheMutations CacheFaults { get; init; }

    public InquiryMutations InquiryFaults { get; init; }

    public int Hits { get; private set; }

    public int Lowered { get; private set; }

    private MonotonicTime Now => _space.Now;

    private TimeSpan MaxWait => TimeSpan.FromSeconds(Evicts ? 4 : 2);

    public void Run()
    {
        MovingOptions moving = new() { Period = 20 * Step, PeriodsAhead = 1, LeastRate = 1 };
        _space.Options = _space.Options with { Moving = moving, IdleResource = 30 * Step };
        for (int slot = 0; slot < 4; slot++)
        {
            _space.Add((ulong)slot + 1, slot);
            _space[(ulong)slot + 1].InquiryMutations = InquiryFaults;
        }

        _space.Started();
        for (int at = 0; at < _clients.Length; at++)
        {
            _clients[at] = NewClient((ulong)at + 2);
        }

        for (int step = 0; step < Steps; step++)
        {
            if (step == Steps / 2 && seed % 3 == 0)
            {
                _space.Kill(1);
                _space.StopAll(1, 1);
                _space.StartAll(2);
            }

            _space.Tick(Step);
            ulong link = _random.Below(4) + 1;
            _space.DeliverAll((from, to) => from == link && to % 2 == (ulong)step % 2);
            _space.TryAudit();
            PassEffects();
            Array.ForEach(_clients, Run);
            RunDeadlines();
        }

        CheckResult<GuardedCall> result = LinearizabilityChecker.Check(new GuardedRegister(), _history);
        if (result.Verdict != Verdict.Linearizable)
        {
            throw new Violation($"history: {result}");
        }
    }

    private SimulatedClient NewClient(ulong member) => new(
        member,
        new CacheTable(2 + (int)(seed % 5), seed % 4 == 1 ? 40 * Step : TimeSpan.FromHours(1)) { Mutations = CacheFaults },
        new NoticeDeadlines<Kept>(NoticeTimeout, kept => kept.Grant) { Mutations = DeadlineFaults });

    // The lock servers' part: it goes on while a client is frozen.
    private void PassEffects()
    {
        foreach (LockCompletion granted in _space.Completions.Where(each => each.Status == LockStatus.Granted))
        {
            if (_locks.TryGetValue(granted.Id, out Kept? kept))
            {
                (kept.Grant, kept.QuietSince) = (granted.Token, null);
                Post(kept, () => Begin(granted.Operation == 1 ? UserOf(kept) : null, granted.Token));
            }
        }

        foreach (Kept blocking in _space.Notices.Select(notice => _locks.GetValueOrDefault(notice.Id)).OfType<Kept>())
        {
            Notify(blocking);
        }

        _space.Forget();
        foreach (SimulatedClient client in _clients)
        {
            while (_space[client.Member].InquiryResults.TryDequeue(out InquiryResult result))
            {
                _inquiries[(client.Member, result.Inquiry)](result);
            }
        }
    }

    private void Notify(Kept blocking)
    {
        blocking.QuietSince ??= Now;
        blocking.Client.Deadlines.OnNotice(blocking, Now);
        Post(blocking, () => blocking.Client.Cache.OnBlocking(blocking));
    }

    private static void Post(Kept about, Action message) => about.Client.Inbox.Enqueue(message);

    private static User? UserOf(Kept kept) => Array.Find(kept.Client.Users, user => user.Lock == kept && user.Number == 0);

    private void Inquire(Kept kept, InquiryTopic topic, int tokens, Action<InquiryResult> then) => _space.Do(
        kept.Client.Member,
        core => _inquiries[(kept.Client.Member, core.Inquire(kept.Id, topic, tokens, Now + (200 * Step), Now))] = then);

    private void Run(SimulatedClient client)
    {
        if (Now < client.FrozenUntil)
        {
            return;
        }

        // An evicted process has not read of that yet, and goes on with what it holds.
        while (client.KillAt is null && _random.Chance(0.7) && client.Inbox.TryDequeue(out Action? message))
        {
            message();
            CarryOut(client);
        }

        foreach (User user in client.Users)
        {
            if (user.Number != 0)
            {
                Use(user);
            }
            else if (client.KillAt is null)
            {
                Want(client, user);
            }

            CarryOut(client);
        }

        client.Cache.Expire(Now);
        CarryOut(client);
    }

    private void Want(SimulatedClient client, User user)
    {
        if (user.Lock is null && _random.Chance(0.1))
        {
            // Mostly a resource of its own process.
            string resource = $"r{(_random.Chance(0.93) ? client.Member : 2 + _random.Below(3))}.{_random.Below(2)}";
            (user.Mode, user.Called, user.AskedAt) = (Modes[_random.Below((ulong)Modes.Length)], Moment(), Now);
            user.Until = _random.Chance(0.2) ? Now + (30 * Step) : MonotonicTime.DistantFuture;
            Take(client, user, new CacheRequest(resource, user.Mode, Terms: ""));
        }
        else if (user.Lock is { } asked && Now > user.Until && asked.Grant == FencingToken.None)
        {
            user.Lock = null;
            Release(asked);
        }
        else if (user.Lock is { } starved && Now - user.AskedAt > MaxWait && client.FrozenUntil < user.AskedAt)
        {
            throw new Violation($"starved: {user.Mode} on {starved.Resource} at member {client.Member} since {user.AskedAt}");
        }
    }

    private void Take(SimulatedClient client, User user, CacheRequest request)
    {
        user.Lock = (Kept?)client.Cache.Take(request);
        if (user.Lock is not { } taken)
        {
            Request(client, user, request);
        }
        else if (!TryUse(user, taken))
        {
            Inquire(taken, InquiryTopic.Tokens, taken.TokensToReserve, result => Post(taken, () =>
            {
                client.Cache.AddTokens(taken, result.Report?.FirstToken ?? default);
                if (user.Lock == taken && !TryUse(user, taken))
                {
                    client.Cache.GiveBack(taken);
                    Request(client, user, request);
                }
            }));
        }
    }

    private bool TryUse(User user, Kept taken)
    {
        if (!taken.Client.Cache.TryUse(taken, out FencingToken token))
        {
            return false;
        }

        Hits++;
        Begin(user, token);
        return true;
    }

    private void Request(SimulatedClient client, User user, CacheRequest request)
    {
        CarryOut(client);
        Kept kept = user.Lock = new Kept(request, client);
        kept.Id = _space.Request(client.Member, request.Resource, request.Mode);
        _locks.Add(kept.Id, kept);
        client.Locks.Add(kept);
    }

    private void Begin(User? user, FencingToken token)
    {
        if (user is not null)
        {
            user.Number = ++_uses;
            user.Until = Now + (Evicts && _random.Chance(0.005) ? 3 * NoticeTimeout : _random.Below(6) * Step);
            Record(user, user.Called, new GuardedCall.OfLock(new LockCall(LockAction.Lock, user.Number, user.Mode, token)));
        }
    }

    private void Use(User user)
    {
        Kept held = user.Lock!;
        if (_random.Chance(0.3))
        {
            ReportProgress(held);
            Record(user, Moment(), new GuardedCall.Read(user.Number, _registers.GetValueOrDefault(held.Resource)));
            if (user.Mode is LockMode.CW or LockMode.PW or LockMode.EX)
            {
                Record(user, Moment(), new GuardedCall.Write(user.Number, _registers[held.Resource] = _moments));
            }
        }

        if (Now >= user.Until)
        {
            Record(user, Moment(), new GuardedCall.OfLock(new LockCall(LockAction.Unlock, user.Number)));
            (user.Lock, user.Number) = (null, 0);
            if (user.Mode == LockMode.CR)
            {
                held.Client.Cache.GiveBack(held);
            }
            else
            {
                held.Client.Cache.Put(held, Now);
            }
        }
    }

    private void CarryOut(SimulatedClient client)
    {
        client.Cache.Released.ForEach(each => Release((Kept)each));
        client.Cache.Lowered.ForEach(each => _space.Convert(((Kept)each).Id, each.Mode));
        Lowered += client.Cache.Lowered.Count;
        client.Cache.Released.Clear();
        client.Cache.Lowered.Clear();
    }

    private void Release(Kept kept)
    {
        kept.Grant = FencingToken.None;
        kept.Client.Locks.Remove(kept);
        if (_locks.Remove(kept.Id))
        {
            _space.Unlock(kept.Id, LockFlags.ForceUnlock);
        }
    }

    private TimeSpan Moment() => new(++_moments);

    private void Record(User user, TimeSpan called, GuardedCall call) =>
        _history.Add(new Operation<GuardedCall>(user.Lock!.Resource, (int)user.Lock.Client.Member, called, Moment(), call));
}
