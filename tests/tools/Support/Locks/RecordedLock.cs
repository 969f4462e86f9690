using Cluster.Linearizability.Locks;
using Cluster.Locks.Contract;

namespace Cluster.Locks.Tests.Support;

/// <summary>A held lock, and the register that it guards.</summary>
public sealed partial class RecordedLock
{
    private readonly LockHistory _history;
    private readonly LockUser _user;
    private readonly int _userNumber;
    private readonly HeldLock _held;

    internal RecordedLock(LockHistory history, LockUser user, int userNumber, HeldLock held)
    {
        _history = history;
        _user = user;
        _userNumber = userNumber;
        _held = held;
        Number = history.NextLock();
    }

    /// <summary>The mode that is held.</summary>
    public LockMode Mode => _held.Mode;

    internal int Number { get; }

    /// <summary>Reads the register. Legal in any mode but NL.</summary>
    public void Read()
    {
        TimeSpan called = Begin();
        long value = Volatile.Read(ref _history.Register(_held.Resource));
        Record(called, _history.Now, new GuardedCall.Read(Number, value));
    }

    /// <summary>Writes a new value to the register. Legal in CW, PW and EX.</summary>
    public void Write()
    {
        TimeSpan called = Begin();
        long value = _history.NextValue();
        Volatile.Write(ref _history.Register(_held.Resource), value);
        Record(called, _history.Now, new GuardedCall.Write(Number, value));
    }

    /// <summary>Asks for another mode. Returns as well when it is refused.</summary>
    /// <exception cref="OperationCanceledException">The machine is off.</exception>
    public async Task ConvertAsync(LockMode mode, LockFlags flags)
    {
        LockMode before = _held.Mode;
        (string? given, bool invalidates) = Leaving(mode, flags);
        TimeSpan called = Begin();
        try
        {
            await _held.ConvertAsync(mode, new LockRequestOptions { Flags = flags }).AsTask().WaitAsync(_user.Power);
        }
        catch (Exception e) when (e is LockDeadlockException or LockNotAvailableException)
        {
            // Perhaps it was converted all the same, or others had the resource meanwhile.
            if (_held.Mode != before || _held.WasDemoted)
            {
                // What it knows of the value block is what it knew before.
                Record(called, _history.Now, LockCall.Conversion(Number, before, _held.Mode, FencingToken.None, _held.WasDemoted));
            }

            return;
        }
        catch (Exception e) when (e is OperationCanceledException or LockLostException)
        {
            foreach (LockMode possible in new[] { mode, LockFlagRules.Alternate(mode, flags) }.Distinct())
            {
                bool mayBeDemoted = flags.HasFlag(LockFlags.ConvDeadlk);
                Record(called, null, LockCall.Conversion(Number, before, possible, FencingToken.None, mayBeDemoted, given, null, invalidates));
            }

            throw;
        }

        var seen = _isSet ? null : Seen();
        _isSet &= before == LockMode.PW && mode == LockMode.EX;
        TimeSpan answered = _history.Now;
        Record(called, answered, LockCall.Conversion(Number, before, _held.Mode, _held.Token, _held.WasDemoted, given, seen, invalidates));
        _history.Granted(_held.Resource, _held.Mode);
    }

    /// <summary>Releases the lock.</summary>
    public async Task UnlockAsync()
    {
        TimeSpan called = Begin();
        LockMode held = _held.Mode;
        LockCall unlock = new(LockAction.Unlock, Number) { Given = _isSet ? Text(_held.ValueBlock) : null };
        await _held.UnlockAsync();
        if (LockCompatibility.IsExclusive(held))
        {
            _history.Released(_held.Resource, _userNumber, called, held, unlock);
        }
        else
        {
            Record(called, _history.Now, unlock);
        }

        _user.Released();
    }

    internal void Record(TimeSpan called, TimeSpan? answered, LockCall call) =>
        Record(called, answered, new GuardedCall.OfLock(call));

    private void Record(TimeSpan called, TimeSpan? answered, GuardedCall call) =>
        _history.Add(_held.Resource, _userNumber, called, answered, call);

    private TimeSpan Begin()
    {
        _user.Power.ThrowIfCancellationRequested();
        return _history.Now;
    }

    private void Record(TimeSpan called, TimeSpan? answered, IEnumerable<LockCall> calls)
    {
        foreach (LockCall call in calls)
        {
            Record(called, answered, call);
        }
    }
}
