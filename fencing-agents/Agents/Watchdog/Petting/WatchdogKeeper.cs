using Microsoft.Extensions.Logging;
using static Cluster.Fencing.Watchdog.WatchdogLog;

namespace Cluster.Fencing.Watchdog;

/// <summary>
/// Pets a watchdog as long as <see cref="PettingRule"/> allows it, on a thread of its own: neither the thread pool nor the core can hold it up, and it asks neither for anything but
/// what stands in memory.
/// </summary>
public sealed class WatchdogKeeper : IDisposable
{
    // Five chances before the machine is reset; no more than one a second is of use to anybody.
    private const int PetsPerTimeout = 5;
    private const int RechecksPerPause = 10;
    private static readonly TimeSpan s_longestPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_leastPatience = TimeSpan.FromSeconds(1);

    private readonly IWatchdogDevice _device;
    private readonly ArmedMark? _mark;
    private readonly PettingRule _rule;
    private readonly bool _hasPills;
    private readonly Func<TimeSpan> _clock;
    private readonly ILogger _logger;
    private readonly ManualResetEventSlim _stop = new();
    private readonly Thread _thread;
    private readonly Lock _ending = new();
    private Func<WatchdogVitals> _vitals = static () => WatchdogVitals.Unborn;
    private State _state;
    private TimeSpan? _withheldSince;
    private bool _ended;

    /// <summary>Takes over an open watchdog, whose timer runs since now.</summary>
    /// <param name="device">Disposed with this.</param>
    /// <param name="mark">Taken away when the watchdog was disarmed; null for none.</param>
    /// <param name="pills">Where poison pills are looked for; null for nowhere.</param>
    /// <param name="clock">The clock by which leases are measured.</param>
    /// <param name="logger">Tells people.</param>
    public WatchdogKeeper(IWatchdogDevice device, ArmedMark? mark, IPillGuard? pills, Func<TimeSpan> clock, ILogger logger)
    {
        _device = device;
        _mark = mark;
        _hasPills = pills is not null;
        _clock = clock;
        _logger = logger;
        _rule = new PettingRule(PatienceOf(device.Timeout), pills);
        _state = new State(clock(), TimeSpan.Zero, PetVerdict.HoldsNothing, 0);
        _thread = new Thread(Run) { IsBackground = true, Name = "cluster watchdog" };
    }

    /// <summary>Resets the machine before an armed device is closed; null leaves that to the timer.</summary>
    public IMachineReset? Machine { get; init; }

    /// <summary>Changes the timeout while the watchdog runs; null keeps it.</summary>
    public TimeoutTuner? Tuner { get; init; }

    /// <summary>By how much the time between two pets can exceed an outage: a pause before it, and a recheck after it.</summary>
    internal static TimeSpan MaxLag => s_longestPause + (s_longestPause / RechecksPerPause);

    /// <summary>How it is doing. From any thread.</summary>
    public WatchdogStatus Status
    {
        get
        {
            var state = Volatile.Read(ref _state);
            return new WatchdogStatus(_device.Identity, _device.Timeout, _clock() - state.PettedAt, state.WorstGap, state.Verdict, state.Pets);
        }
    }

    /// <summary>Within which time after the end of its last lease this machine has been reset: what the node promises the others.</summary>
    public TimeSpan Guard => SelfFencingTime.Guard(_device.Timeout);

    /// <summary>For how long the core may stand still before the watchdog is not petted any more.</summary>
    public static TimeSpan PatienceOf(TimeSpan timeout) => timeout / 2 > s_leastPatience ? timeout / 2 : s_leastPatience;

    /// <summary>How long the keeper sleeps between a pet and its next decision.</summary>
    public static TimeSpan PauseOf(TimeSpan timeout) =>
        timeout / PetsPerTimeout < s_longestPause ? timeout / PetsPerTimeout : s_longestPause;

    /// <summary>Begins to pet.</summary>
    public void Start()
    {
        LogArmed(_logger, _device.Identity, _device.Timeout.TotalSeconds);
        if (_device.ResetTheMachineLast == true)
        {
            LogResetLast(_logger, _device.Identity);
        }

        if (!_device.CanDisarm)
        {
            LogNoWayOut(_logger, _device.Identity);
        }

        _thread.Start();
    }

    /// <summary>From now on what this says decides. Until then the node counts as one that is nothing yet.</summary>
    public void Follow(Func<WatchdogVitals> vitals) => Volatile.Write(ref _vitals, vitals);

    /// <summary>
    /// Ends the petting. The watchdog is disarmed only when nothing on this machine can hold anything any more;
    /// otherwise the machine is reset, as the others expect.
    /// </summary>
    /// <param name="inOrder">Whether the node left the cluster in good order, or never was a member.</param>
    /// <returns>True when it was disarmed.</returns>
    public bool Stop(bool inOrder)
    {
        if (!EndPetting())
        {
            return false;
        }

        if (!inOrder || !Volatile.Read(ref _vitals)().HoldsNothing || Volatile.Read(ref _state).Verdict == PetVerdict.Poisoned)
        {
            ResetAndClose();
            return false;
        }

        Machine?.Release();
        var disarmed = TryDisarm();
        _device.Dispose();
        return disarmed;
    }

    /// <summary>Ends the petting and leaves the watchdog armed and open, for the next clusterd to pet within its timeout.</summary>
    /// <remarks>
    /// The rule is asked once more after the last pet, and after the usual pause. The pet that this allows is left to the next
    /// daemon, where it is the late pet of <see cref="SelfFencingTime"/>: so the promise stands, and that daemon has a whole
    /// timeout to get a lease. After that it pets for nothing but a new lease or its devices.
    /// </remarks>
    /// <param name="sleep">Lets time pass.</param>
    /// <returns>Whether the next daemon may have it (<see cref="ArmedMark.HandOver"/>); if not, the machine is reset.</returns>
    public bool HandOver(Action<TimeSpan> sleep)
    {
        if (!EndPetting())
        {
            return false;
        }

        // Only the wait for a poison pill counts on the pause.
        var pause = PauseOf(_device.Timeout);
        var beforeDecision = _hasPills ? pause : TimeSpan.Zero;
        for (var tries = 1; tries < PetsPerTimeout; tries++)
        {
            sleep(tries > 1 ? pause : beforeDecision);
            var pets = _state.Pets;
            Round();
            if (_state.Pets == pets)
            {
                continue;
            }

            sleep(beforeDecision);
            if (_rule.Judge(Volatile.Read(ref _vitals)(), _clock()) == PetVerdict.HasLease)
            {
                _device.HandOver();
                return true;
            }
        }

        ResetAndClose();
        return false;
    }

    /// <summary>Ends the petting without disarming: the machine is reset.</summary>
    public void Dispose()
    {
        Stop(inOrder: false);
        _stop.Dispose();
    }

    /// <summary>One look, and a pet if it may be.</summary>
    internal void Round()
    {
        var vitals = Volatile.Read(ref _vitals)();
        var now = _clock();
        var verdict = _rule.Judge(vitals, now);
        var before = _state;
        if (verdict != before.Verdict)
        {
            Tell(before.Verdict, verdict);
        }

        var petted = PettingRule.Allows(verdict) && TryPet(verdict);
        var at = _clock();
        var gap = at - before.PettedAt;
        Volatile.Write(ref _state, petted
            ? new State(at, gap > before.WorstGap ? gap : before.WorstGap, verdict, before.Pets + 1)
            : before with { Verdict = verdict });

        // The kernel stops many timers when it begins to reboot, kexec or power off, while processes still run.
        _withheldSince = PettingRule.Allows(verdict) ? null : _withheldSince ?? now;
        if (now - _withheldSince > _device.Timeout)
        {
            LogOverdue(_logger, _device.Identity);
            Machine?.Reset();
            _withheldSince = null;
        }
    }

    /// <summary>The device stays open meanwhile, which keeps every other program out.</summary>
    private void ResetAndClose()
    {
        LogLeftArmed(_logger, _device.Identity, _device.Timeout.TotalSeconds);
        Machine?.Reset();
        _device.Dispose();
    }

    /// <returns>False if it had ended before.</returns>
    private bool EndPetting()
    {
        lock (_ending)
        {
            if (_ended)
            {
                return false;
            }

            _ended = true;
        }

        _stop.Set();
        if (_thread.IsAlive)
        {
            _thread.Join();
        }

        return true;
    }

    private void Run()
    {
        // Opening the device was the first pet. PillTime.Guard relies on a pause between every pet and the next decision.
        var pause = PauseOf(_device.Timeout);
        while (!_stop.Wait(PettingRule.Allows(_state.Verdict) ? pause : pause / RechecksPerPause))
        {
            Round();
        }
    }

    private bool TrySetTimeout(TimeoutTuner tuner, TimeSpan timeout)
    {
        var isAccepted = true;
        try
        {
            _device.SetTimeout(timeout);
            LogArmed(_logger, _device.Identity, _device.Timeout.TotalSeconds);
        }
        catch (IOException error)
        {
            LogTimeoutRefused(_logger, _device.Identity, timeout.TotalSeconds, error.Message);
            isAccepted = false;
        }

        tuner.Asked(timeout, _device.Timeout, isAccepted);
        return isAccepted;
    }

    private bool TryPet(PetVerdict verdict)
    {
        if (Tuner?.Decide(verdict) is { } timeout)
        {
            return TrySetTimeout(Tuner, timeout);
        }

        try
        {
            _device.Pet();
            Tuner?.Petted(_device.Timeout);
            return true;
        }
        catch (IOException error)
        {
            LogNotPetted(_logger, _device.Identity, error.Message);
            return false;
        }
    }

    private bool TryDisarm()
    {
        if (!_device.CanDisarm)
        {
            LogNoWayOut(_logger, _device.Identity);
            return false;
        }

        try
        {
            _device.Disarm();
        }
        catch (IOException error)
        {
            LogNotDisarmed(_logger, _device.Identity, error.Message);
            return false;
        }

        _mark?.Remove();
        LogDisarmed(_logger, _device.Identity);
        return true;
    }

    private void Tell(PetVerdict before, PetVerdict now)
    {
        if (!PettingRule.Allows(now))
        {
            LogWithheld(_logger, _device.Identity, Words(now), _device.Timeout.TotalSeconds);
        }
        else if (!PettingRule.Allows(before))
        {
            LogResumed(_logger, _device.Identity);
        }
    }

    private sealed record State(TimeSpan PettedAt, TimeSpan WorstGap, PetVerdict Verdict, long Pets);
}
