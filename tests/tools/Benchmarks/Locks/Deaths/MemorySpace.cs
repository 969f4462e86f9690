using Cluster.Consensus;
using Cluster.Locks;
using Cluster.Locks.Mastering;
using Cluster.Membership;

namespace Cluster.Benchmarks.Locks.Deaths;

/// <summary>
/// A lock space whose members are pure cores in one thread, with messages handed over as objects and a virtual clock. Whoever holds a lock keeps it until
/// somebody else wants the resource. Members meet messages, users and changes of the group in a random order; messages of one to another stay in theirs.
/// </summary>
internal sealed class MemorySpace
{
    private const int MostAtOnce = 16;
    private static readonly TimeSpan s_step = TimeSpan.FromMicroseconds(50);
    private static readonly TimeSpan s_tick = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan s_settleLimit = TimeSpan.FromMinutes(1);

    private readonly ResourceName[] _names;
    private readonly GrantJudge _judge;
    private readonly LockSpaceMutations _mutations;
    private readonly Random _random;
    private readonly int _slots;
    private readonly List<MemoryMember> _members = [];
    private readonly Dictionary<MemberId, MemoryMember> _byId = [];
    private MonotonicTime _now = new(1_000_000_000);
    private MonotonicTime _nextTick;
    private Generation _generation;
    private ulong _lastId;

    public MemorySpace(int members, ResourceName[] names, GrantJudge judge, LockSpaceMutations mutations, int seed)
    {
        _names = names;
        _judge = judge;
        _mutations = mutations;
        _random = new Random(seed);
        _slots = members;
        for (int slot = 0; slot < members; slot++)
        {
            Add(slot);
        }

        Start();
        Settle();
    }

    /// <summary>Locks that members have, and locks that masters know.</summary>
    public (long Held, long Mastered) Locks => (_members.Sum(m => m.Core.Counters.LocalLocks), _members.Sum(m => m.Core.Counters.MasteredLocks));

    /// <summary>Each resource is locked by somebody.</summary>
    public void LockAll()
    {
        for (int resource = 0; resource < _names.Length; resource++)
        {
            Ask(_members[resource % _members.Count], resource, LockMode.EX);
            if (resource % 1000 == 0)
            {
                Settle();
            }
        }

        Settle();
    }

    /// <summary>Users go on for so many operations, while messages arrive.</summary>
    public void Live(int operations)
    {
        for (int i = 0; i < operations; i++)
        {
            // A tenth of all is about a few resources.
            int resource = _random.Next(10) == 0 ? _random.Next(Math.Min(100, _names.Length)) : _random.Next(_names.Length);
            Ask(Any(), resource, _random.Next(2) == 0 ? LockMode.EX : LockMode.PR);
            DeliverSome();
            Pass(s_step);
        }
    }

    /// <summary>A member dies; the others go on as far as they may; once it is proven stopped another takes its place, and its locks.</summary>
    public void Replace(int operationsMeanwhile)
    {
        MemoryMember dead = Any();
        _members.Remove(dead);
        _byId.Remove(dead.Id);
        foreach (MemoryMember member in _members)
        {
            Do(member, core => core.Stop(_generation, [dead.Id], _now));
            Live(operationsMeanwhile / _members.Count);
        }

        int[] left = [.. dead.Held];
        Array.ForEach(left, _judge.Ended);
        MemoryMember successor = Add(dead.Group.Slot);
        Start();
        Settle();
        foreach (int resource in left)
        {
            Ask(successor, resource, LockMode.EX);
            DeliverSome();
        }

        Settle();
    }

    /// <summary>Until nobody has anything to do any more.</summary>
    public void Settle()
    {
        MonotonicTime deadline = _now + s_settleLimit;
        for (int quiet = 0; quiet < 100; quiet++)
        {
            if (_now > deadline)
            {
                throw new InvalidOperationException($"the members still exchange messages after {s_settleLimit} of virtual time");
            }

            foreach (MemoryMember member in _members)
            {
                while (member.Inbox.Count > 0)
                {
                    // Heartbeats and their acknowledgements never end.
                    quiet = member.Inbox.Peek().Message.Body is null or LockMessageBody.Introduction ? quiet : 0;
                    Deliver(member);
                }
            }

            Pass(s_tick / 10);
        }
    }

    private MemoryMember Add(int slot)
    {
        MemoryMember added = new(++_lastId, slot, 2 * _names.Length / _slots, _mutations);
        _members.Add(added);
        _byId.Add(added.Id, added);
        Do(added, core => core.SetLease(_now + TimeSpan.FromDays(1), _now));
        return added;
    }

    private void Start()
    {
        _generation = _generation.Next;
        GroupMember[] members = [.. _members.Select(m => m.Group).OrderBy(m => m.Slot)];
        foreach (MemoryMember member in _members)
        {
            Do(member, core => core.Start(_generation, members, [], _now));
            DeliverSome();
        }
    }

    private MemoryMember Any() => _members[_random.Next(_members.Count)];

    private void DeliverSome()
    {
        MemoryMember member = Any();
        for (int left = _random.Next(MostAtOnce); left > 0 && member.Inbox.Count > 0; left--)
        {
            Deliver(member);
        }
    }

    private void Deliver(MemoryMember member)
    {
        (MemberId from, LockMessage message) = member.Inbox.Dequeue();
        Do(member, core => core.Receive(from, message, _now));
    }

    private void Pass(TimeSpan time)
    {
        _now += time;
        if (_now >= _nextTick)
        {
            _nextTick = _now + s_tick;
            foreach (MemoryMember member in _members)
            {
                if (member.Core.NextTick <= _now)
                {
                    Do(member, core => core.Tick(_now));
                }
            }
        }
    }

    private void Ask(MemoryMember member, int resource, LockMode mode)
    {
        LockId id = member.Core.Request(_names[resource], mode, LockFlags.None, _now);
        member.Asked(id, resource, mode);
        CarryOut(member);
    }

    private void Do(MemoryMember member, Action<LockSpaceCore> input)
    {
        input(member.Core);
        CarryOut(member);
    }

    private void CarryOut(MemoryMember member)
    {
        LockSpaceEffects effects = member.Core.Effects;
        for (int completed = 0, noticed = 0; completed < effects.Completions.Count || noticed < effects.BlockingNotices.Count;)
        {
            if (completed < effects.Completions.Count)
            {
                Complete(member, effects.Completions[completed++]);
            }
            else
            {
                GiveUp(member, effects.BlockingNotices[noticed++].Id); // that may put more into all lists
            }
        }

        for (int i = 0; i < effects.Messages.Count; i++)
        {
            if (_byId.TryGetValue(effects.Messages[i].To, out MemoryMember? to))
            {
                to.Inbox.Enqueue((member.Id, effects.Messages[i].Message));
            }
        }

        effects.Clear();
    }

    private void Complete(MemoryMember member, LockCompletion completion)
    {
        if (completion.Status != LockStatus.Granted)
        {
            throw new InvalidOperationException($"{completion.Id} was to wait for its lock, but ended as {completion.Status}");
        }

        MemoryMember.Use use = member.Find(completion.Id);
        _judge.Granted(use.Resource, use.Mode, completion.Token);
        member.SetHeld(completion.Id, true);
    }

    private void GiveUp(MemoryMember member, LockId id)
    {
        if (member.Find(id).IsHeld)
        {
            member.SetHeld(id, false);
            _judge.Ended(member.Find(id).Resource);
            member.Core.Unlock(id, _now);
        }
    }
}
