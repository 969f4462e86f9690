using System.Globalization;
using Cluster.Api.Cli.Demo;
using Cluster.Api.Cli.Demo.Gfs2;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Counters;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Benchmarks.Demo;

/// <summary>The kernel's part of <c>demo --gfs2</c>: GFS2 on the guests' shared disk, with a workload of its own.</summary>
internal sealed class SharedFileSystem(GuestCluster cluster, TextWriter output) : ISharedFileSystem
{
    private const string Space = ISharedFileSystem.Space;
    private const string Disk = "/dev/shared0";
    private const string Holding = "holding";
    private const string StopFile = "gfs2.stop";

    /// <summary>Holds the node's own lock throughout, and prints each value of the counter that it has synced.</summary>
    private const string Workload = $"""
        cd /mnt
        renice -n 10 -p $$ >/dev/null
        exec 7>>home.$NODE
        flock 7
        echo {Holding}
        until [ -e /host/{StopFile} ]; do
          (flock 9; value=$(($(<counter) + 1)); echo $value 1<>counter; sync counter; echo $value) 9<counter
          sleep 1
        done
        """;

    private const string Waiter = "flock 8 & echo $! >/run/waiter; wait $!; echo ${EPOCHREALTIME/./}";

    /// <summary>Ends when the waiter is in flock(2), which is system call 73.</summary>
    private const string UntilWaiting = "until grep -qs '^73 ' /proc/$(cat /run/waiter)/syscall; do sleep 0.3; done";

    private readonly List<GuestJob> _workloads = [];
    private readonly List<(string Node, GuestJob Job)> _waiters = [];

    public LocalCluster Local => cluster.Local;

    public Gfs2Report? Report { get; private set; }

    public async Task StartAsync(CancellationToken cancellation)
    {
        string format = $"mkfs.gfs2 -OK -p lock_dlm -t {GuestCluster.Name}:{Space} -j {cluster.Guests.Count} -J 8 {Disk}";
        output.WriteLine($"{cluster.Guests[0].Name}# {format}");
        await cluster.Guests[0].RunAsync(format, cancellation).ConfigureAwait(false);
        foreach (Guest guest in cluster.Guests)
        {
            await MountAsync(guest, cancellation).ConfigureAwait(false);
        }
    }

    public async Task WatchAsync(string victim, CancellationToken cancellation)
    {
        foreach (Guest guest in cluster.Guests)
        {
            await guest.SetClockAsync(cancellation).ConfigureAwait(false);
            if (guest.Name != victim)
            {
                _waiters.Add((guest.Name, guest.Start($"exec 8</mnt/home.{victim}; {Waiter}")));
                await guest.RunAsync(UntilWaiting, cancellation).ConfigureAwait(false);
            }
        }
    }

    public TakeOver? FirstTakeOver() => _waiters
        .Where(waiter => waiter.Job.Completion is { IsCompleted: true, Result.ExitCode: 0 })
        .Select(waiter => new TakeOver("kernel", waiter.Node, "", DateTime.UnixEpoch.AddTicks(10 * Number(waiter.Job.Output))))
        .MinBy(takeOver => takeOver.At);

    public async Task ReturnAsync(string victim, CancellationToken cancellation)
    {
        foreach (Guest guest in cluster.Guests.Where(guest => guest.Name != victim))
        {
            string log = await guest.RunAsync("dmesg -t | sed -n '/jid=.*Replayed/p'", cancellation).ConfigureAwait(false);
            foreach (string line in log.Split('\n', StringSplitOptions.RemoveEmptyEntries))
            {
                output.WriteLine($"{guest.Name}'s kernel: {line}");
            }
        }

        await cluster.WaitUntilUpAsync(cancellation).ConfigureAwait(false);
        await MountAsync(cluster.Guests.First(guest => guest.Name == victim), cancellation).ConfigureAwait(false);
    }

    public async Task FinishAsync(CancellationToken cancellation)
    {
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, StopFile), "", cancellation).ConfigureAwait(false);
        ProcessResult[] ends = await Task.WhenAll(_workloads.Select(job => job.Completion))
            .WaitAsync(Guest.DefaultLimit, cancellation).ConfigureAwait(false);
        if (ends.FirstOrDefault(end => end.ExitCode is not (0 or GuestJob.PowerLost)) is { } failed)
        {
            throw new DemoFailedException($"a workload on GFS2 exited with {failed.ExitCode}: {failed.Error}");
        }

        Guest first = cluster.Guests[0];
        long counter = Number(await first.RunAsync("cat /mnt/counter", cancellation).ConfigureAwait(false));
        long[] confirmed =
        [
            .. ends.SelectMany(end => end.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries))
                .Where(line => line != Holding).Select(Number),
        ];
        foreach (Guest guest in cluster.Guests)
        {
            await guest.RunAsync("umount /mnt", cancellation).ConfigureAwait(false);
        }

        ProcessResult check = await first.TryRunAsync($"fsck.gfs2 -n {Disk}", cancellation).ConfigureAwait(false);
        if (Gfs2Check.HasOnlyWrongTotals(check))
        {
            output.WriteLine("fsck.gfs2 finds only the totals for df wrong, which the kernel's journal replay can cause");
        }

        Report = new Gfs2Report(
            (await first.RunAsync("uname -r", cancellation).ConfigureAwait(false)).Trim(),
            confirmed.Length,
            Gfs2Check.IsCounterExact(counter, confirmed),
            Gfs2Check.IsClean(check),
            cluster.Guests.Sum(guest => guest.Power.Done.Count(done => done == "off")));
    }

    public IEnumerable<string> Problems()
    {
        if (Report is { CounterExact: false })
        {
            yield return "the counter on GFS2 does not match the confirmed increments";
        }

        if (Report is { FsckClean: false })
        {
            yield return "fsck.gfs2 found errors";
        }

        if (Report is { PowerOffs: not 1 })
        {
            yield return $"the BMCs switched a guest off {Report.PowerOffs} times, not once";
        }
    }

    public ValueTask DisposeAsync() => cluster.DisposeAsync();

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private async Task MountAsync(Guest guest, CancellationToken cancellation)
    {
        const string Mount = $"mount -t gfs2 -o noatime {Disk} /mnt";
        output.WriteLine($"{guest.Name}# {Mount}");
        await guest.RunAsync($"{Mount}; [ -e /mnt/counter ] || echo 0 >/mnt/counter", cancellation).ConfigureAwait(false);
        GuestJob workload = guest.Start(Workload);
        _workloads.Add(workload);
        await workload.WaitForOutputAsync(Holding, cancellation).ConfigureAwait(false);
    }
}
