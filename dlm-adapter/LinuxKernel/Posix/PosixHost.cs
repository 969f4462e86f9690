using Cluster.Client;
using Cluster.Consensus;
using Cluster.Locks.Mastering;
using Microsoft.Extensions.Logging;

namespace Cluster.Locks.LinuxKernel.Posix;

/// <summary>
/// Runs a <see cref="PosixDriver"/> under one lock. Whichever thread brings an input carries out its effects: the one that reads
/// the device sends the request, and the one that reads the master's answer writes to the device. No operation changes threads.
/// </summary>
internal sealed class PosixHost : IDisposable
{
    private const int TickMs = 100;
    private const int PauseMs = 10;

    private readonly IPlockDevice _device;
    private readonly JournalFile _journal;
    private readonly ILease _lease;
    private readonly ILogger _logger;
    private readonly PosixDriver _driver;
    private readonly Thread _thread;
    private MonotonicTime _leaseDeadline = MonotonicTime.DistantPast;
    private volatile bool _isStopped;

    /// <exception cref="FormatException">The journal has another format.</exception>
    public PosixHost(IPlockDevice device, JournalFile journal, ILease lease, ILogger logger, bool movesTrees)
    {
        (_device, _journal, _lease, _logger) = (device, journal, lease, logger);
        _driver = new PosixDriver(journal, device, Send, movesTrees: movesTrees);
        _thread = new Thread(Run) { Name = "posix locks", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Guards all other members.</summary>
    public Lock Gate { get; } = new();

    /// <summary>For looking at. Inputs go through <see cref="Input"/>.</summary>
    public PosixCore Core => _driver.Core;

    public Dictionary<uint, SpaceLinks> Links { get; } = [];

    /// <summary>Why the journal takes nothing more; null while it does.</summary>
    public string? Stall { get; private set; }

    /// <summary>Makes an input, whose effects are left to the next <see cref="CarryOut"/>.</summary>
    public void Input(Action<PosixCore> input) => Guard(() =>
    {
        Advance();
        input(Core);
    });

    public void CarryOut() => Guard(CarryOutAndLog);

    /// <summary>Stops as a crash would, leaving the journal to a successor.</summary>
    public void Dispose()
    {
        lock (Gate)
        {
            _isStopped = true;
        }

        _thread.Join();
    }

    private void Run()
    {
        bool mayRead = false;
        MonotonicTime nextTick = MonotonicTime.DistantPast;
        while (!_isStopped)
        {
            bool hasRecord = mayRead && _device.Wait(TickMs);
            Guard(() =>
            {
                MonotonicTime now = Advance();
                if (hasRecord)
                {
                    _driver.Read();
                }

                if (!hasRecord || now >= nextTick)
                {
                    nextTick = now + TimeSpan.FromMilliseconds(TickMs);
                    Core.Tick();
                }

                CarryOutAndLog();
                mayRead = _driver.MayRead;
            });
            if (!mayRead)
            {
                Thread.Sleep(_driver.IsStalled ? TickMs : PauseMs);
            }
        }
    }

    private MonotonicTime Advance()
    {
        if (_lease.Deadline is var deadline && deadline > _leaseDeadline && _lease.IsHeld)
        {
            _leaseDeadline = deadline;
        }

        MonotonicTime now = BootTime.Now;
        Core.Advance(now, _leaseDeadline);
        return now;
    }

    private void CarryOutAndLog()
    {
        _driver.CarryOut();
        if (_driver.IsStalled && Stall is null)
        {
            Stall = $"room for {_journal.Path} ({_journal.Error})";
            PosixLog.Stalled(_logger, _journal.Path, _journal.Error);
        }
        else if (!_driver.IsStalled && Stall is not null)
        {
            Stall = null;
            PosixLog.Resumed(_logger, _journal.Path);
        }
    }

    private void Send(List<(uint Space, OutgoingMessage Message)> messages)
    {
        foreach ((uint space, OutgoingMessage message) in messages)
        {
            Links.GetValueOrDefault(space)?.Port.Queue(message);
        }

        foreach (SpaceLinks links in Links.Values)
        {
            links.Port.Flush(now: true);
        }
    }

    // After a failure the memory can't be trusted, but the journal can: the next process starts from it.
    private void Guard(Action step)
    {
        lock (Gate)
        {
            try
            {
                if (!_isStopped)
                {
                    step();
                }
            }
            catch (Exception e)
            {
                Environment.FailFast("cluster-dlmd: internal error in POSIX locks; the kernel keeps its locks", e);
            }
        }
    }
}
