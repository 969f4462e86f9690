using Cluster.Consensus;

namespace Cluster.Locks.Leases.Tests;

/// <summary>
/// One remote client that holds a lock, the real <see cref="RemoteLease"/>, and models of the ways in which the lock passes on.
/// Time goes in milliseconds of the node's clock; the client's clock has another origin and rate.
/// </summary>
internal sealed class RemoteLeaseSimulation
{
    private const int TimeoutMs = 3000;

    private readonly Random _random;
    private readonly RemoteLease _lease;
    private readonly Bug _bug;
    private readonly double _clientRate;
    private readonly double _clientOrigin;
    private readonly int _nodeLeaseMs;
    private readonly int _maxDelayMs;
    private readonly int _faultAt;
    private readonly PriorityQueue<Action, (int At, int Order)> _inFlight = new();
    private int _now;
    private int _order;
    private int _nodeDeadline;
    private int _pausedUntil;
    private int _quorumLostUntil;
    private int? _lockdSeenDeadAt;
    private double _clientUntil = double.MinValue;
    private bool _isLockdDead;
    private bool _isNodeCutOff;
    private bool _isClientCutOff;
    private bool _hasUnlocked;

    public RemoteLeaseSimulation(int seed, RemoteLeaseMutations mutations = RemoteLeaseMutations.None, Bug bug = Bug.None)
    {
        (_random, _bug) = (new Random(seed), bug);
        _lease = new RemoteLease(TimeSpan.FromMilliseconds(TimeoutMs), mutations);
        double slowest = 100.0 / RemoteLease.ClockRatePercent;
        _clientRate = _random.Next(2) == 0 ? slowest : slowest + (_random.NextDouble() / 2);
        _clientOrigin = _random.Next(1_000_000);
        _nodeLeaseMs = ((int[])[200, 700, 4000])[_random.Next(3)];
        _maxDelayMs = ((int[])[2, 40, 900])[_random.Next(3)];
        _faultAt = _random.Next(500, 4000);
        Fault = Enum.GetValues<Failure>()[_random.Next(Enum.GetValues<Failure>().Length)];
    }

    /// <summary>Bugs outside the core, in what its argument relies on.</summary>
    public enum Bug
    {
        None,
        DaemonDoesNotLinger,
        ClientCountsFromAnswer,
    }

    public enum Failure
    {
        ClientUnlocks,
        ClientCutOff,
        SessionEnded,
        LockdKilled,
        LockdKilledAndDaemonRestarted,
        NodeCutOff,
        NodePoweredOff,
    }

    public Failure Fault { get; }

    /// <summary>For how many milliseconds the client was allowed to act.</summary>
    public int Acted { get; private set; }

    private MonotonicTime Now => At(_now);

    private double ClientClock => _clientOrigin + (_now * _clientRate);

    /// <summary>Null, or the promise that was broken.</summary>
    public string? Run()
    {
        // A request may still be under way when the client is cut off.
        int limit = _faultAt + _maxDelayMs + TimeoutMs + _nodeLeaseMs + (2 * (int)RemoteLease.MaxLength.TotalMilliseconds);
        int? passedOnAt = null;
        _lease.Grant(Now);
        for (; _now < limit; _now++)
        {
            if (_now == _faultAt)
            {
                Inject();
            }

            StepNode();
            StepClient();
            while (_inFlight.TryPeek(out _, out (int At, int) due) && due.At <= _now)
            {
                _inFlight.Dequeue()();
            }

            passedOnAt ??= PassesOn() ? _now : null;
            if (!_hasUnlocked && ClientClock < _clientUntil)
            {
                Acted++;
                if (passedOnAt is not null)
                {
                    return $"overlap: after {Fault} the lock passed on at {passedOnAt} ms, and the client acts at {_now} ms";
                }
            }
        }

        return passedOnAt is null ? $"stuck: after {Fault} at {_faultAt} ms the lock never passed on" : null;
    }

    private static MonotonicTime At(int milliseconds) => new(milliseconds * 1_000_000L);

    private void Inject()
    {
        _hasUnlocked = Fault == Failure.ClientUnlocks;
        _isClientCutOff = Fault == Failure.ClientCutOff;
        _isNodeCutOff = Fault is Failure.NodeCutOff or Failure.NodePoweredOff;
        _isLockdDead = Fault is Failure.LockdKilled or Failure.LockdKilledAndDaemonRestarted or Failure.NodePoweredOff;
        switch (Fault)
        {
            case Failure.ClientUnlocks:
                Send(_lease.Return);
                break;
            case Failure.SessionEnded:
                _lease.Stop(); // The client is not listening.
                break;
            case Failure.LockdKilled:
                _lockdSeenDeadAt = _now;
                break;
            case Failure.LockdKilledAndDaemonRestarted:
                _lockdSeenDeadAt = _now + _random.Next(1000);
                break;
        }
    }

    private void StepNode()
    {
        // Without quorum the lease lapses, and the node is not declared down.
        _quorumLostUntil = _random.Next(4000) == 0 ? _now + _random.Next(1500) : _quorumLostUntil;
        if (!_isNodeCutOff && _now >= _quorumLostUntil && _now % (_nodeLeaseMs / 7) == 0)
        {
            _nodeDeadline = _now + _nodeLeaseMs;
        }
    }

    private void StepClient()
    {
        _pausedUntil = _random.Next(5000) == 0 ? _now + _random.Next(4000) : _pausedUntil;
        if (_hasUnlocked || _isClientCutOff || _now < _pausedUntil || _now % 50 != 0)
        {
            return;
        }

        double asked = ClientClock;
        Send(() =>
        {
            if (!_isLockdDead && _lease.Renew(Now, At(_nodeDeadline)) is { } length)
            {
                Send(() =>
                {
                    double from = _bug == Bug.ClientCountsFromAnswer ? ClientClock : asked;
                    _clientUntil = Math.Max(_clientUntil, from + (uint)length.TotalMilliseconds - 1e-6); // rounding of doubles
                });
            }
        });
    }

    // Lost, delayed, reordered or duplicated.
    private void Send(Action arrive)
    {
        for (int copies = _random.Next(10) switch { 0 => 0, 1 => 2, _ => 1 }; copies > 0; copies--)
        {
            _inFlight.Enqueue(arrive, (_now + _random.Next(_maxDelayMs), _order++));
        }
    }

    // Each at the earliest moment that its rule allows.
    private bool PassesOn()
    {
        _lease.Advance(Now);
        int linger = _bug == Bug.DaemonDoesNotLinger ? 0 : (int)RemoteLease.MaxLength.TotalMilliseconds;
        return (!_isLockdDead && _lease.MayRelease(Now))
            || _now >= _lockdSeenDeadAt + linger
            || (_isNodeCutOff && _now >= _nodeDeadline);
    }
}
