namespace Cluster.Fencing.PoisonPill;

/// <summary>
/// One device as the node's own thread for it sees it: opened again after a failure, so that a device that comes back is used again. A device that hangs holds up its own thread only.
/// </summary>
internal sealed class WatchedDevice(string path, Func<string, IBlockDevice> open, PillWatcherOptions options) : IDisposable
{
    private const long Never = long.MinValue;
    private PillDevice? _device;
    private OwnerBlock? _said;
    private long _goodSinceTicks = Never;
    private volatile Announcement _announced = new(options.Guard);
    private Announcement? _written;
    private volatile Announcement? _confirmed;
    private long _reads;
    private long _failures;
    private string _trouble = "";

    public string Path => path;

    /// <summary>When the newest good read began; null when there was none. From any thread.</summary>
    public TimeSpan? GoodSince => Volatile.Read(ref _goodSinceTicks) is var ticks && ticks == Never ? null : new TimeSpan(ticks);

    /// <summary>Opens it and finds out what it is.</summary>
    /// <exception cref="PoisonPillException">It is not what it must be.</exception>
    /// <exception cref="IOException">It can't be read.</exception>
    public Superblock Open(Superblock? expected)
    {
        var device = PillDevice.Open(open(path), options.Cluster);
        var found = device.Superblock;
        try
        {
            if (found.Count != options.Devices.Count)
            {
                throw new PoisonPillException(
                    $"{path} is one of {found.Count} devices that were initialised together, but {options.Devices.Count} are configured; name all of them, and no others");
            }

            if (expected is not null && (found.Set != expected.Set || found.ReadTimeout != expected.ReadTimeout))
            {
                throw new PoisonPillException($"{path} was not initialised together with the other devices; name devices of one set, or reinitialise all of them");
            }

            if (options.Slot > found.Slots)
            {
                throw new PoisonPillException($"{path} has room for the nodes 1 to {found.Slots}, but this one has number {options.Slot}; reinitialise the devices with more slots");
            }
        }
        catch
        {
            device.Dispose();
            throw;
        }

        _device = device;
        return found;
    }

    /// <summary>One look for a message. Sees to it first that the device says of this node what is true.</summary>
    /// <param name="set">A superblock of the set.</param>
    /// <param name="life">The node's present life; 0 for none.</param>
    /// <param name="clock">The clock that freshness is judged by.</param>
    /// <returns>The message, and when the look began; null when it can't be told.</returns>
    public (MessageBlock Message, TimeSpan Since)? Look(Superblock set, ulong life, Func<TimeSpan> clock)
    {
        try
        {
            if (_device is null)
            {
                Open(set);
            }

            var sequence = _said?.Sequence ?? _device!.ReadOwner(options.Slot)?.Sequence ?? 0;
            _written = _announced;
            Say(new OwnerBlock(set.Set, options.Slot, options.Node, life, _written.Guard, sequence));
            var since = clock();
            if (_device!.ReadMessage(options.Slot) is { } message)
            {
                if (message.Sequence > sequence)
                {
                    Say(_said! with { Sequence = message.Sequence });
                }

                _trouble = "";
                return (message, since);
            }

            Failed("the message for this node is damaged or half written");
        }
        catch (Exception error) when (error is IOException or PoisonPillException or ObjectDisposedException)
        {
            Failed(error.Message);
            Close();
        }

        return null;
    }

    /// <summary>Replaces the guard that the next look writes. From one thread at a time.</summary>
    /// <returns>Whether it has been written, and no pill was found after that.</returns>
    public bool Announce(TimeSpan guard)
    {
        if (_announced.Guard != guard)
        {
            _announced = new Announcement(guard);
        }

        return _confirmed == _announced;
    }

    /// <summary>Nothing was found that was begun to be looked for then.</summary>
    public void Good(TimeSpan since)
    {
        _confirmed = _written;
        Volatile.Write(ref _reads, _reads + 1);
        Volatile.Write(ref _goodSinceTicks, since.Ticks);
    }

    /// <summary>Says that no life of this node is to be stopped any more, if the device lets it.</summary>
    public void Farewell()
    {
        try
        {
            if (_device is not null && _said is not null)
            {
                Say(_said with { Life = 0 });
            }
        }
        catch (IOException)
        {
            // Then it says of a life that has left that it is guarded; nobody asks for that one any more.
        }
    }

    public PillDeviceStatus Status(TimeSpan now) =>
        new(path, GoodSince is { } since ? now - since : null, Volatile.Read(ref _reads), Volatile.Read(ref _failures), Volatile.Read(ref _trouble));

    public void Dispose() => Close();

    private void Say(OwnerBlock owner)
    {
        if (_said != owner)
        {
            _device!.WriteOwner(owner);
            _said = owner;
        }
    }

    private void Failed(string trouble)
    {
        Volatile.Write(ref _failures, _failures + 1);
        Volatile.Write(ref _trouble, trouble);
    }

    private void Close()
    {
        _device?.Dispose();
        _device = null;
        _said = null;
    }

    /// <summary>Compared by reference: another guard may have been written between two equal ones.</summary>
    private sealed class Announcement(TimeSpan guard)
    {
        public TimeSpan Guard => guard;
    }
}
