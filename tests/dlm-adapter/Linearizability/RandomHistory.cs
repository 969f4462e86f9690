using Cluster.Linearizability.Locks;
using Cluster.Locks;
using ValueBlock = Cluster.Linearizability.Locks.ValueBlock;

namespace Cluster.Linearizability.Tests;

/// <summary>
/// Histories that are linearizable by their making: each operation is given to the specification at a moment between its call and
/// its answer, and the answer is what the state says. Clients take a lock, use it, convert it, release it, and die now and then.
/// Every value is written once.
/// </summary>
internal sealed class RandomHistory
{
    private readonly GuardedRegister _specification = new();
    private readonly Dictionary<string, GuardedState> _states = [];
    private readonly List<Operation<GuardedCall>> _history = [];
    private readonly Random _random;
    private readonly int _keys;
    private readonly (string Key, int Lock)?[] _held;
    private int _locks;
    private int _values;
    private ulong _tokens;

    private RandomHistory(int seed, int clients, int keys)
    {
        _random = new Random(seed);
        _keys = keys;
        _held = new (string, int)?[clients];
    }

    public static List<Operation<GuardedCall>> Make(int seed, int operations, int clients, int keys)
    {
        RandomHistory made = new(seed, clients, keys);
        // The client whose next operation takes effect first is next.
        PriorityQueue<Moment, int> moments = new();
        for (int client = 0; client < clients; client++)
        {
            made.Plan(moments, client, after: 0);
        }

        while (made._history.Count < operations)
        {
            Moment moment = moments.Dequeue();
            made.Act(moment);
            made.Plan(moments, moment.Client, moment.Answered);
        }

        return made._history;
    }

    private void Plan(PriorityQueue<Moment, int> moments, int client, int after)
    {
        int called = after + 1 + _random.Next(20);
        int effect = called + _random.Next(100);
        moments.Enqueue(new Moment(client, called, effect + _random.Next(100)), effect);
    }

    private void Act(Moment moment)
    {
        if (_held[moment.Client] is not { } held)
        {
            string key = $"r{_random.Next(_keys)}";
            int number = _locks + 1;
            if (TryGrant(moment, key, LockAction.Lock, number))
            {
                _locks = number;
                _held[moment.Client] = (key, number);
            }

            return;
        }

        GuardedState state = _states[held.Key];
        switch (_random.Next(10))
        {
            case < 3:
                Try(moment, held.Key, new GuardedCall.Read(held.Lock, state.Value));
                break;
            case < 6:
                Try(moment, held.Key, new GuardedCall.Write(held.Lock, ++_values));
                break;
            case < 8:
                TryGrant(moment, held.Key, LockAction.Convert, held.Lock);
                break;
            case 8 when _random.Next(10) == 0:
                Die(moment, held.Key, held.Lock);
                break;
            default:
                LockCall unlock = new(LockAction.Unlock, held.Lock) { Given = $"v{++_values}" };
                Try(moment, held.Key, new GuardedCall.OfLock(unlock));
                _held[moment.Client] = null;
                break;
        }
    }

    private bool TryGrant(Moment moment, string key, LockAction action, int number)
    {
        ValueBlock value = State(key).Lock.Value;
        LockCall call = new(action, number, (LockMode)_random.Next(6), Story.Token(_tokens + 1)) { Given = $"v{++_values}" };
        // What returns no value block refuses one.
        if (Try(moment, key, new GuardedCall.OfLock(call with { Returned = value }))
            || Try(moment, key, new GuardedCall.OfLock(call)))
        {
            _tokens++;
            return true;
        }

        return false;
    }

    // In the middle of a write, which may have been done or not.
    private void Die(Moment moment, string key, int number)
    {
        GuardedCall write = new GuardedCall.Write(number, ++_values);
        if (_random.Next(2) == 0)
        {
            _states[key] = _specification.Step(State(key), write) ?? State(key);
        }

        GuardedCall lose = new GuardedCall.OfLock(new LockCall(LockAction.Lose, number));
        _states[key] = _specification.Step(State(key), lose)!;
        Record(moment with { Answered = int.MaxValue }, key, write);
        Record(moment with { Answered = int.MaxValue }, key, lose);
        _held[moment.Client] = null;
    }

    private bool Try(Moment moment, string key, GuardedCall call)
    {
        if (_specification.Step(State(key), call) is not { } next)
        {
            return false;
        }

        _states[key] = next;
        Record(moment, key, call);
        return true;
    }

    private GuardedState State(string key) => _states.GetValueOrDefault(key, _specification.Initial);

    private void Record(Moment moment, string key, GuardedCall call) => _history.Add(new Operation<GuardedCall>(
        key,
        moment.Client,
        TimeSpan.FromMicroseconds(moment.Called),
        moment.Answered == int.MaxValue ? null : TimeSpan.FromMicroseconds(moment.Answered),
        call));

    private readonly record struct Moment(int Client, int Called, int Answered);
}
