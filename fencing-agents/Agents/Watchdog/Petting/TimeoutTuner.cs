namespace Cluster.Fencing.Watchdog;

/// <summary>
/// Changes a running watchdog's timeout so that it outlasts the cluster's tolerance (L5), without ever exceeding what the other
/// nodes wait for (S3). It does no I/O. One thread calls <see cref="Plan"/> and <see cref="Promised"/>, and another one pets.
/// </summary>
/// <remarks>
/// <para><b>L5.</b> A stalled daemon pets nothing, so only the timer itself can cover a stall. The last pet came at most one
/// pause before the outage, and the next comes at most one recheck after it. <see cref="TimeoutFor"/> adds the three.</para>
/// <para><b>S3.</b> <see cref="SelfFencingTime"/> counts three runs of the timer: from the last pet before the last decision,
/// from the late pet, and from the close. Its bound holds if the promise covers the timeout of each of them:</para>
/// <para>1. Setting the timeout may pet, so it takes the place of a pet, and is decided only while the lease holds.</para>
/// <para>2. The timeout is raised only after the longer promise is known. The log accepts a promise only while the node is up,
/// and an executor reads it only after the node is down. A driver may round up, so twice the new timeout is promised until it has
/// answered.</para>
/// <para>3. The promise is shortened only after a pet with the shorter timeout, and a later decision with a lease. None of the
/// three runs can then have the longer one.</para>
/// <para>The tolerance appears in none of this. A node that is cut off while it changes keeps both timeout and promise.</para>
/// </remarks>
/// <param name="configured">The timeout without a tolerance.</param>
/// <param name="followsTolerance">False if the operator has chosen that timeout.</param>
/// <param name="present">The device's timeout, which a former daemon may have raised.</param>
public sealed class TimeoutTuner(TimeSpan configured, bool followsTolerance, TimeSpan present)
{
    private const int MaxRoundingFactor = 2;

    private readonly Lock _lock = new();
    private TimeSpan _target = present;
    private TimeSpan _accepted = present;

    // The longest timeout of the present run of the timer, and of all runs that the bound may still count.
    private TimeSpan _running = present;
    private TimeSpan _counted = present;
    private TimeSpan _promised;
    private TimeSpan? _refused;
    private long _petsUntilRetry;
    private long _backoffPets = 4;

    /// <summary>Whether the driver has yet to be asked for the planned timeout.</summary>
    public bool IsChanging
    {
        get
        {
            lock (_lock)
            {
                return IsDue && _refused != _target;
            }
        }
    }

    internal PettingMutations Mutations { get; init; }

    private bool IsDue => _refused is null ? _target != _accepted : _target != _refused || _petsUntilRetry <= 0;

    private TimeSpan Headroom => IsDue && _target > _accepted ? MaxRoundingFactor * _target : TimeSpan.Zero;

    /// <summary>The shortest timeout, in whole seconds, that outlasts a time without pets; zero for none.</summary>
    public static TimeSpan TimeoutFor(TimeSpan outage) => outage > TimeSpan.Zero
        ? TimeSpan.FromSeconds(Math.Ceiling((outage + WatchdogKeeper.MaxLag).TotalSeconds))
        : TimeSpan.Zero;

    /// <summary>Sets the time without pets that the machine is to survive.</summary>
    /// <returns>The timeout that the node's promise must cover from now on.</returns>
    public TimeSpan Plan(TimeSpan outage)
    {
        lock (_lock)
        {
            _target = followsTolerance ? Max(configured, TimeoutFor(outage)) : configured;
            if (Mutants.IsOn(Mutations, PettingMutations.KeepsConfiguredTimeout))
            {
                _target = configured;
            }

            var covered = Max(Max(configured, _counted), Headroom);
            if (Mutants.IsOn(Mutations, PettingMutations.ShortensPromiseFirst))
            {
                covered = Max(_target, Headroom);
            }

            _promised = covered < _promised ? covered : _promised;
            return covered;
        }
    }

    /// <summary>What to commit for a result of <see cref="Plan"/>: zero, once nothing is left of a tolerance.</summary>
    public TimeSpan GuardFor(TimeSpan covered, TimeSpan outage) =>
        outage > TimeSpan.Zero || covered > configured ? SelfFencingTime.Guard(covered) : TimeSpan.Zero;

    /// <summary>The other nodes now wait for what the latest <see cref="Plan"/> returned.</summary>
    public void Promised(TimeSpan covered)
    {
        lock (_lock)
        {
            _promised = covered;
        }
    }

    /// <summary>The timeout to set instead of the pet that a verdict allows; null for a plain pet.</summary>
    internal TimeSpan? Decide(PetVerdict verdict)
    {
        if (verdict != PetVerdict.HasLease)
        {
            return null;
        }

        lock (_lock)
        {
            var isAllowed = IsDue && _promised >= Headroom;
            if (Mutants.IsOn(Mutations, PettingMutations.RaisesBeforePromise))
            {
                isAllowed = IsDue;
            }

            _counted = isAllowed ? Max(_running, Headroom) : _running;
            return isAllowed ? _target : null;
        }
    }

    /// <summary>A plain pet has restarted the timer with the device's timeout.</summary>
    internal void Petted(TimeSpan timeout)
    {
        lock (_lock)
        {
            _running = timeout;
            _petsUntilRetry--;
        }
    }

    /// <summary>The driver was asked for a timeout. One that it refuses is tried again, ever more rarely.</summary>
    internal void Asked(TimeSpan asked, TimeSpan timeout, bool isAccepted)
    {
        lock (_lock)
        {
            _running = Max(_running, timeout);
            _counted = Max(_counted, _running);
            if (isAccepted)
            {
                (_accepted, _refused) = (asked, null);
            }
            else
            {
                _backoffPets = Math.Min(2 * _backoffPets, int.MaxValue);
                (_refused, _petsUntilRetry) = (asked, _backoffPets);
            }
        }
    }

    private static TimeSpan Max(TimeSpan one, TimeSpan other) => one > other ? one : other;
}
