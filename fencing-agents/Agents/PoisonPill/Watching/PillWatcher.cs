using Cluster.Fencing.Watchdog;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// Looks on shared devices for a message that asks this node to stop, and obeys at once. Tells whoever pets the watchdog whether a majority of the devices was read lately: a node
/// that does not read them must not live on without a lease, because it would not see the pill.
/// </summary>
/// <remarks>
/// <para>Why a pill stops its target, whatever the devices do. Let a sender have written its message to a majority of the devices, and read it back from each, by t. Let the target
/// decide to pet at d on the strength of its devices, that is: of a majority of them a good read began at d − R or later (R: <see cref="Superblock.ReadTimeout"/>). The two majorities
/// share a device. If d − R ≥ t, the read of that one began when the message was there, so it was seen (it is not overwritten, or the sender says nothing: it looks again at the end),
/// and the target is poisoned and not petted. So d &lt; t + R. A damaged block is no good read, so a message that rots is no hole.</para>
/// <para>Only a message for a life of this very process, or one that it took over, is heeded. A device that was away and comes back with an old message can't stop the life that came after.</para>
/// </remarks>
public sealed partial class PillWatcher : IPillGuard, IDisposable
{
    private static readonly TimeSpan s_endPatience = TimeSpan.FromSeconds(2);

    private readonly PillWatcherOptions _options;
    private readonly ISelfStopper _stopper;
    private readonly Func<TimeSpan> _clock;
    private readonly ILogger _logger;
    private readonly List<WatchedDevice> _devices;
    private readonly List<Thread> _threads = [];
    private readonly ManualResetEventSlim _stop = new();
    private readonly Superblock _set;
    private Func<ulong> _life = static () => 0;
    private ulong[] _lives = [];
    private int _poisoned;
    private bool _farewell;
    private bool _ended;

    private PillWatcher(PillWatcherOptions options, List<WatchedDevice> devices, Superblock set, ISelfStopper stopper, Func<TimeSpan> clock, ILogger logger)
    {
        _options = options;
        _devices = devices;
        _set = set;
        _stopper = stopper;
        _clock = clock;
        _logger = logger;
    }

    /// <inheritdoc />
    public bool IsPoisoned => Volatile.Read(ref _poisoned) != 0;

    /// <summary>How the node gets on with its devices. From any thread.</summary>
    public IReadOnlyList<PillDeviceStatus> Status
    {
        get
        {
            var now = _clock();
            return _devices.ConvertAll(device => device.Status(now));
        }
    }

    /// <summary>How many of the devices were read lately enough.</summary>
    public int ReadLately(TimeSpan now) => _devices.Count(device => device.GoodSince is { } since && since >= now - _set.ReadTimeout);

    /// <inheritdoc />
    public bool ReadsMajority(TimeSpan now) => ReadLately(now) >= _set.Majority;

    /// <summary>Opens the devices. A majority of them must be good; the others are tried again and again.</summary>
    /// <param name="options">What to look for.</param>
    /// <param name="stopper">Stops this machine.</param>
    /// <param name="clock">The clock that the petting goes by.</param>
    /// <param name="logger">Tells people.</param>
    /// <exception cref="PoisonPillException">Too few can be used; the message says why.</exception>
    public static PillWatcher Open(PillWatcherOptions options, ISelfStopper stopper, Func<TimeSpan> clock, ILogger logger) =>
        Open(options, stopper, clock, logger, static path => DirectDevice.Open(path));

    /// <summary>The devices' errors while no majority can be read; otherwise null, also for wrong devices. Writes nothing.</summary>
    public static string? Unreadable(PillWatcherOptions options)
    {
        try
        {
            OpenSet(options, NullLogger.Instance, static path => DirectDevice.Open(path)).Devices.ForEach(device => device.Dispose());
            return null;
        }
        catch (PoisonPillException error)
        {
            return error.Unreadable;
        }
    }

    internal static PillWatcher Open(PillWatcherOptions options, ISelfStopper stopper, Func<TimeSpan> clock, ILogger logger, Func<string, IBlockDevice> open)
    {
        var (devices, set) = OpenSet(options, logger, open);
        return new PillWatcher(options, devices, set, stopper, clock, logger);
    }

    private static (List<WatchedDevice> Devices, Superblock Set) OpenSet(
        PillWatcherOptions options, ILogger logger, Func<string, IBlockDevice> open)
    {
        var devices = options.Devices.Select(path => new WatchedDevice(path, open, options)).ToList();
        Superblock? set = null;
        var indexes = new SortedSet<int>();
        var troubles = new List<string>();
        try
        {
            foreach (var device in devices)
            {
                try
                {
                    var found = device.Open(set);
                    set ??= found;
                    if (!indexes.Add(found.Index))
                    {
                        throw new PoisonPillException($"{device.Path} is the same device as another one that is configured; name each once");
                    }
                }
                catch (IOException error)
                {
                    troubles.Add(error.Message);
                }
            }

            if (set is null || indexes.Count < set.Majority)
            {
                var errors = string.Join("; ", troubles);
                throw new PoisonPillException(
                    $"no majority of the poison-pill devices can be read: {errors}; check this node's access to them")
                {
                    Unreadable = errors,
                };
            }
        }
        catch
        {
            devices.ForEach(device => device.Dispose());
            throw;
        }

        foreach (var trouble in troubles)
        {
            LogTrouble(logger, trouble);
        }

        return (devices, set);
    }

    /// <summary>Begins to look.</summary>
    public void Start()
    {
        foreach (var device in _devices)
        {
            var thread = new Thread(() => Run(device)) { IsBackground = true, Name = $"cluster pill {device.Path}" };
            _threads.Add(thread);
            thread.Start();
        }
    }

    /// <summary>From now on this tells the node's present life; 0 for none. Asked before each look.</summary>
    public void Follow(Func<ulong> life) => Volatile.Write(ref _life, life);

    /// <summary>Heeds pills for an incarnation that a former clusterd ran on this boot, too. To be called before <see cref="Start"/>.</summary>
    public void TakeOver(ulong life) => Remember(life);

    /// <summary>Replaces <see cref="PillWatcherOptions.Guard"/> on the devices. From one thread at a time.</summary>
    /// <returns>
    /// True once every sender waits for it. On a majority, this node has then written the guard and afterwards found no pill. A
    /// sender writes its pill and afterwards reads the guard, so it finds this one on a device that the two majorities share.
    /// </returns>
    public bool Announce(TimeSpan guard) => _devices.Count(device => device.Announce(guard)) >= _set.Majority;

    /// <summary>Ends the looking.</summary>
    /// <param name="inOrder">Whether the node left in good order: then the devices say that nobody of it is to be stopped.</param>
    public void Stop(bool inOrder)
    {
        if (_ended)
        {
            return;
        }

        _ended = true;
        _farewell = inOrder;
        _stop.Set();

        // One whose device hangs is left behind.
        foreach (var thread in _threads)
        {
            thread.Join(s_endPatience);
        }
    }

    /// <summary>Ends the looking without a farewell.</summary>
    public void Dispose() => Stop(inOrder: false);

    /// <summary>One look at one device.</summary>
    internal void Round(WatchedDevice device)
    {
        var life = Remember(Volatile.Read(ref _life)());
        var troubled = device.Status(_clock()).Trouble;
        if (device.Look(_set, life, _clock) is not var (message, since))
        {
            var trouble = device.Status(_clock()).Trouble;
            if (trouble != troubled)
            {
                LogTrouble(_logger, trouble);
            }

            return;
        }

        if (troubled.Length > 0)
        {
            LogReadAgain(_logger, device.Path);
        }

        Heed(device, message, since);
    }

    internal IReadOnlyList<WatchedDevice> Devices => _devices;

    private void Heed(WatchedDevice device, MessageBlock message, TimeSpan since)
    {
        var isMine = message.Life != 0 && Array.IndexOf(Volatile.Read(ref _lives), message.Life) >= 0;
        if (isMine && message.Action is (PillAction.Off or PillAction.Reset))
        {
            // First of all: from now on nobody pets the watchdog.
            if (Interlocked.Exchange(ref _poisoned, 1) == 0)
            {
                LogPoisoned(_logger, device.Path, message.Sender, message.Action.ToString().ToLowerInvariant());
                _stopper.Stop(message.Action);
            }

            return;
        }

        device.Good(since);
    }

    /// <returns>
    /// The life that others may want to stop: the present one, or else the last. A node that has learned that it was declared down has none any more, yet what it held waits for proof
    /// that it is stopped, and a pill may be the only one to be had.
    /// </returns>
    private ulong Remember(ulong life)
    {
        lock (_devices)
        {
            if (life != 0 && Array.IndexOf(_lives, life) < 0)
            {
                Volatile.Write(ref _lives, [.. _lives, life]);
            }

            return life != 0 ? life : _lives.LastOrDefault();
        }
    }

    private void Run(WatchedDevice device)
    {
        do
        {
            Round(device);
        }
        while (!_stop.Wait(_options.Interval * (0.8 + (0.4 * Random.Shared.NextDouble()))));

        if (_farewell)
        {
            device.Farewell();
        }

        device.Dispose();
    }

    [LoggerMessage(5701, LogLevel.Warning, "poison-pill devices: {Trouble}")]
    private static partial void LogTrouble(ILogger logger, string trouble);

    [LoggerMessage(5702, LogLevel.Information, "poison-pill devices: {Device} is readable again")]
    private static partial void LogReadAgain(ILogger logger, string device);

    [LoggerMessage(5703, LogLevel.Critical, "{Device} holds a poison pill from {Sender} for this node ({Action}): stopping now")]
    private static partial void LogPoisoned(ILogger logger, string device, string sender, string action);
}
