using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http;
using Cluster.Membership;

namespace Cluster.Api.Server.Events;

/// <summary>
/// Brings events to all streams. One reader follows the node's events and encodes each once (<see cref="EventFollower"/>); the newest frames are kept for all
/// streams together; each stream is a place in them. A stream that does not read holds up nobody: the frames it needs are pushed out by later ones, and it is
/// told so.
/// </summary>
internal sealed partial class EventHub : IAsyncDisposable
{
    private const int MaxFrames = 65_536;

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private readonly ILogger _log;
    private readonly EventRing _ring;
    private readonly StreamList _streams = new();
    private readonly EventFollower _follower;
    private readonly StreamTicker _ticker;
    private readonly StreamRouser _rouser;
    private Task? _running;
    private bool _isFollowing;
    private long _behind;
    private long _stalled;

    /// <summary>Makes a hub; it begins to follow events with the first stream.</summary>
    public EventHub(ICluster cluster, ApiLimits limits, ILogger<EventHub> log)
    {
        _log = log;
        _ring = new EventRing(limits.StreamBacklogBytes, MaxFrames);
        _follower = new EventFollower(this, cluster, log);
        _ticker = new StreamTicker(this, limits);
        _rouser = new StreamRouser(WakeAllAsync);
    }

    /// <summary>Streams that were ended because they were too slow, since the start.</summary>
    public long Behind => Interlocked.Read(ref _behind);

    /// <summary>Streams that were cut because their reader did not read for long, since the start.</summary>
    public long Stalled => Interlocked.Read(ref _stalled);

    /// <inheritdoc cref="StreamRouser.HandedOut"/>
    public Action<TimeSpan>? HandedOut
    {
        get => _rouser.HandedOut;
        set => _rouser.HandedOut = value;
    }

    /// <summary>The numbers of the frames that are kept.</summary>
    internal (long First, long Next) Kept
    {
        get
        {
            lock (_gate)
            {
                return (_ring.First, _ring.Next);
            }
        }
    }

    /// <summary>Waits until events are followed, then lists a stream, for <see cref="Leave"/> to take off.</summary>
    public async Task EnterAsync(EventSubscriber subscriber, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_stop.IsCancellationRequested)
            {
                return;
            }

            _streams.Add(subscriber);
            _running ??= Task.Run(() => Task.WhenAll(_follower.RunAsync(_stop.Token), _ticker.RunAsync(_stop.Token)), CancellationToken.None);
        }

        await _follower.Following.WaitAsync(cancellation).ConfigureAwait(false);
    }

    /// <summary>Puts a stream at its position among the frames that are kept.</summary>
    /// <returns>False when it needs older ones: those must come from elsewhere first.</returns>
    public bool TryPlace(EventSubscriber subscriber)
    {
        lock (_gate)
        {
            if (!_isFollowing || subscriber.Position < _ring.Before)
            {
                return false;
            }

            subscriber.Cursor = _ring.FirstAfter(subscriber.Position);
            return true;
        }
    }

    /// <summary>The next frames of a stream.</summary>
    public EventFound Take(EventSubscriber subscriber, List<ReadOnlyMemory<byte>> frames, int atMost)
    {
        lock (_gate)
        {
            frames.Clear();
            if (subscriber.HasLeft || _stop.IsCancellationRequested)
            {
                return EventFound.End;
            }

            if (subscriber.Cursor < _ring.First)
            {
                return subscriber.Cursor < _ring.Origin ? EventFound.Lost : EventFound.Behind;
            }

            for (; subscriber.Cursor < _ring.Next && frames.Count < atMost; subscriber.Cursor++)
            {
                EventRing.Slot slot = _ring[subscriber.Cursor];
                if (!slot.IsEvent)
                {
                    frames.Add(slot.Bytes);
                }
                else if (slot.Position > subscriber.Position)
                {
                    frames.Add(slot.Bytes);
                    subscriber.Position = slot.Position;
                }
            }

            return frames.Count > 0 ? EventFound.Frames : EventFound.Nothing;
        }
    }

    /// <summary>Waits until there is something to <see cref="Take"/>.</summary>
    public ValueTask WaitAsync(EventSubscriber subscriber)
    {
        lock (_gate)
        {
            return subscriber.HasLeft || _stop.IsCancellationRequested || subscriber.Cursor < _ring.Next
                ? ValueTask.CompletedTask
                : _streams.Wait(subscriber);
        }
    }

    /// <summary>A stream's request is over: it is woken if it waits, and forgotten.</summary>
    public void Leave(EventSubscriber subscriber)
    {
        bool waited;
        lock (_gate)
        {
            waited = _streams.Remove(subscriber);
        }

        if (waited)
        {
            subscriber.Wake();
        }
    }

    /// <summary>A stream was too slow.</summary>
    public void NoteBehind(EventSubscriber subscriber)
    {
        Interlocked.Increment(ref _behind);
        LogBehind(_log, subscriber.Position.ToString());
    }

    /// <summary>Ends all streams.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync().ConfigureAwait(false);
        _stop.Dispose();
    }

    /// <summary>Ends all streams; what is asked afterwards ends at once.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        if (_running is { } running)
        {
            await running.ConfigureAwait(false);
            await _rouser.Running.ConfigureAwait(false);
        }

        await WakeAllAsync().ConfigureAwait(false);
    }

    /// <summary>Events are followed from here on: what was kept is forgotten.</summary>
    internal void Restart(EventPosition before)
    {
        lock (_gate)
        {
            _ring.Clear(before);
            _isFollowing = true;
        }
    }

    /// <inheritdoc cref="StreamRouser.Rouse"/>
    internal void Rouse(long since) => _rouser.Rouse(since);

    /// <summary>Keeps an event's frame; <see cref="Rouse"/> then has it sent.</summary>
    internal void Add(EventPosition position, ReadOnlyMemory<byte> frame)
    {
        lock (_gate)
        {
            _ring.Add(position, frame);
        }
    }

    /// <summary>Keeps a comment, if streams are there to be sent it and nothing has come since the number was looked up.</summary>
    internal bool TryAddComment(ReadOnlyMemory<byte> frame, long next)
    {
        lock (_gate)
        {
            if (!_isFollowing || _streams.Count == 0 || _ring.Next != next)
            {
                return false;
            }

            _ring.AddComment(frame);
            return true;
        }
    }

    /// <summary>Wakes those that wait; ends when each has sent what there is, or waits for its reader.</summary>
    /// <returns>Whether any waited.</returns>
    internal async Task<bool> WakeAllAsync()
    {
        List<EventSubscriber>? woken;
        lock (_gate)
        {
            woken = _streams.TakeWaiting();
        }

        if (woken is null)
        {
            return false;
        }

        await StreamWaker.WakeAsync(woken).ConfigureAwait(false);
        lock (_gate)
        {
            _streams.Return(woken);
        }

        return true;
    }

    /// <summary>Cuts the connections of streams whose readers have not read for this long.</summary>
    internal void CutStalled(TimeSpan limit)
    {
        List<EventSubscriber> stalled;
        lock (_gate)
        {
            stalled = _streams.Stalled(limit);
        }

        foreach (EventSubscriber subscriber in stalled)
        {
            Interlocked.Increment(ref _stalled);
            LogStalled(_log, subscriber.Position.ToString(), limit.TotalSeconds);
            subscriber.Abort();
        }
    }

    [LoggerMessage(5401, LogLevel.Information, "Closed an event stream at {Position}: its reader is too slow; it can resume from there")]
    private static partial void LogBehind(ILogger log, string position);

    [LoggerMessage(5402, LogLevel.Information, "Aborted an event stream at {Position}: its reader has not read for {Seconds} s; it can resume from there")]
    private static partial void LogStalled(ILogger log, string position, double seconds);
}
