using System.Globalization;
using Cluster.Kernel.Tests;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Failover.Tests;

/// <summary>On each guest and file system, one process writes files, and two count under flock and fcntl.</summary>
internal sealed class WriteLoad
{
    private const string Files = "files";

    private readonly List<Writer> _writers = [];

    public int Writes => _writers.Sum(writer => writer.Writes);

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>Starts the writers of a guest's present boot.</summary>
    public void Start(Guest guest)
    {
        foreach (Volume volume in RunningGuests.Volumes)
        {
            // A folder that no other node touches stays in its writer's cache, so only a replay of the journal brings it back.
            Start(guest, Files, $"{volume.Folder}/{guest.Name}-boot-{guest.Boots}");
            Start(guest, "count flock", $"{volume.Folder}/flock-counter");
            Start(guest, "count fcntl", $"{volume.Folder}/fcntl-counter");
        }
    }

    /// <summary>Waits until each writer on these guests has completed further writes.</summary>
    public Task AdvanceAsync(IEnumerable<Guest> guests)
    {
        Dictionary<Writer, int> before = Latest(guests).ToDictionary(writer => writer, writer => writer.Writes);
        IEnumerable<Writer> behind = before.Keys.Where(writer => writer.Writes < before[writer] + 3);
        return GuestWait.UntilAsync(
            () => before.Keys.FirstOrDefault(writer => writer.Job.Completion.IsCompleted) is { } ended
                ? throw new InvalidOperationException($"{ended} has ended: {ended.Job.Completion.Result}")
                : !behind.Any(),
            () => $"writes of {string.Join(", ", behind)}",
            Cancellation);
    }

    public async Task StopAsync(IReadOnlyList<Guest> guests)
    {
        await Task.WhenAll(guests.Select(guest => guest.RunAsync("touch /run/stop-load", Cancellation)));
        foreach (Writer writer in Latest(guests))
        {
            ProcessResult result = await writer.Job.Completion.WaitAsync(GuestWait.Deadline, Cancellation);
            Assert.True(result.ExitCode == 0, $"{writer}: {result}");
        }
    }

    /// <summary>Checks the files that some guests wrote before they failed.</summary>
    public Task AuditFilesAsync(Guest reader, IEnumerable<Guest> writers) => AuditFilesAsync(reader, Latest(writers));

    /// <summary>Checks all files and counters after <see cref="StopAsync"/>.</summary>
    public async Task AuditAsync(Guest reader)
    {
        await AuditFilesAsync(reader, _writers);
        IEnumerable<Writer> counting = _writers.Where(writer => writer.Work != Files);
        foreach (IGrouping<string, Writer> counter in counting.GroupBy(writer => writer.Target))
        {
            long final = long.Parse(await reader.RunAsync($"cat {counter.Key}", Cancellation), CultureInfo.InvariantCulture);
            Promise.Kept(
                LoadAudit.Counter([.. counter.Select(writer => writer.Log)], final).Select(found => $"{counter.Key}: {found}"));
        }
    }

    private static async Task AuditFilesAsync(Guest reader, IEnumerable<Writer> writers)
    {
        foreach (Writer writer in writers.Where(writer => writer.Work == Files))
        {
            string sums = await reader.RunAsync($"cd {writer.Target}; sha256sum *", Cancellation);
            Promise.Kept(LoadAudit.Files(writer.Target, writer.Log, sums));
        }
    }

    private void Start(Guest guest, string work, string target) =>
        _writers.Add(new Writer(guest, guest.Boots, work, target, guest.Start($"exec {Locker.Program} {work} {target}")));

    /// <summary>The writers that were started last on these guests.</summary>
    private IEnumerable<Writer> Latest(IEnumerable<Guest> guests) =>
        guests.SelectMany(guest => _writers.Where(writer => writer.Guest == guest).GroupBy(writer => writer.Boot).Last());

    private sealed record Writer(Guest Guest, int Boot, string Work, string Target, GuestJob Job)
    {
        public string Log => Job.Output;

        public int Writes => LoadAudit.Done(Log).Count();

        public override string ToString() => $"'{Work} {Target}' on {Guest.Name}";
    }
}
