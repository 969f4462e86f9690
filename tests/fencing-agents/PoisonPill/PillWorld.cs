using Cluster.Fencing.Tests;
using Microsoft.Extensions.Logging.Abstractions;

namespace Cluster.Fencing.PoisonPill.Tests;

/// <summary>Some devices of one set, a node that looks at them, and one that leaves pills there. Time stands still until the test moves it.</summary>
internal sealed class PillWorld : ISelfStopper
{
    public const ulong Life = 17;
    private readonly List<(PillAction Action, TimeSpan At)> _stops = [];
    private TimeSpan _deadline;

    public PillWorld(int devices)
    {
        Disks = [.. Enumerable.Range(1, devices).Select(number => new FakeDisk($"/dev/pill{number}"))];
        for (int index = 1; index <= devices; index++)
        {
            using IBlockDevice device = Disks[index - 1].Open();
            PillDevice.Initialise(device, new Superblock("demo", Set, index, devices, 8, TimeSpan.FromSeconds(3)));
        }
    }

    public static Guid Set { get; } = new("11223344-5566-7788-99aa-bbccddeeff00");

    public static SelfFencing Known { get; } = new(Life, TimeSpan.Zero, TimeSpan.FromMilliseconds(770), 1.1);

    public IReadOnlyList<FakeDisk> Disks { get; }

    public CountingTime Time { get; } = new();

    public TimeSpan Now => Time.GetUtcNow() - Time.Start;

    /// <summary>The node's present life, as its core says.</summary>
    public ulong Present { get; set; } = Life;

    /// <summary>What the node was told to do to itself.</summary>
    public IReadOnlyList<PillAction> Stops
    {
        get
        {
            lock (_stops)
            {
                return _stops.ConvertAll(stop => stop.Action);
            }
        }
    }

    void ISelfStopper.Stop(PillAction action)
    {
        lock (_stops)
        {
            _stops.Add((action, Now));
        }
    }

    public PillWatcher Watch(int slot = 2, string node = "n2", string cluster = "demo", TimeSpan? guard = null, params string[] paths)
    {
        var options = new PillWatcherOptions
        {
            Devices = paths.Length > 0 ? paths : [.. Disks.Select(disk => disk.Path)],
            Cluster = cluster,
            Slot = slot,
            Node = node,
            Guard = guard ?? TimeSpan.FromSeconds(10),
            Interval = TimeSpan.FromMilliseconds(5),
        };
        PillWatcher watcher = PillWatcher.Open(options, this, () => Now, NullLogger.Instance, Open);
        watcher.Follow(() => Present);
        return watcher;
    }

    /// <summary>One look at each device.</summary>
    public static void Look(PillWatcher watcher)
    {
        foreach (WatchedDevice device in watcher.Devices)
        {
            watcher.Round(device);
        }
    }

    public PoisonPillAgent Agent(PillAction action = PillAction.Reset, string cluster = "demo") => new(
        new PillOptions([.. Disks.Select(disk => disk.Path)], action, TimeSpan.FromSeconds(1)), cluster, "n1", Open, Time);

    public Task<FenceResult> Off(PoisonPillAgent? agent = null, SelfFencing? known = null, TimeSpan? deadline = null, string target = "n2") =>
        (agent ?? Agent()).ExecuteAsync(new FenceRequest(target, FenceAction.Off, _deadline = deadline ?? TimeSpan.FromSeconds(20)) { SelfFencing = known ?? Known }, CancellationToken.None);

    /// <summary>On how many devices a message for this life stands.</summary>
    public int Standing(ulong life = Life, int slot = 2) => Disks.Count(disk =>
    {
        byte[] bytes = disk.Snapshot();
        int at = (int)DiskLayout.MessageBlock(8, slot) * DiskLayout.BlockBytes;
        return MessageBlock.Decode(bytes.AsSpan(at, DiskLayout.BlockBytes), Set, slot)?.Life == life;
    });

    /// <summary>Lets time pass until an attempt has ended.</summary>
    public async Task<FenceResult> RunAsync(Task<FenceResult> attempt, Action? eachStep = null)
    {
        await Eventually.Holds(
            () =>
            {
                eachStep?.Invoke();

                // The devices are read and written on real threads, which a timeout must not overtake.
                bool isTimeout = Time.NewestWait == _deadline || Time.NewestWait == TimeSpan.FromSeconds(2);
                if (Time.Waiting > 0 && (!isTimeout || 2 * Disks.Count(disk => disk.Hangs) >= Disks.Count))
                {
                    Time.Advance(TimeSpan.FromMilliseconds(250));
                }

                return attempt.IsCompleted;
            },
            "the attempt to end",
            () => $"{Time.Waiting} timers wait at {Now}");
        return await attempt;
    }

    public void Leave(FakeDisk disk, ulong life, PillAction action = PillAction.Reset, ulong sequence = 1)
    {
        using PillDevice device = PillDevice.Open(disk.Open(), "demo");
        device.WriteMessage(new MessageBlock(Set, 2, life, action, sequence, Guid.NewGuid(), "n1"));
    }

    private IBlockDevice Open(string path) => Disks.First(disk => disk.Path == path).Open();
}
