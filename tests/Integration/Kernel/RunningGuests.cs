using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>Guests for a test, and what it asks of them. A fenced guest stays off until the test switches it on.</summary>
internal sealed class RunningGuests : IAsyncDisposable
{
    private readonly TemporaryFolder _folder;
    private readonly HttpClient _http;
    private bool _isFormatted;

    private RunningGuests(TemporaryFolder folder, GuestCluster cluster) =>
        (_folder, Cluster, _http) = (folder, cluster, cluster.Local.NewHttpClient(TimeSpan.FromMinutes(1)));

    /// <summary>Both are mounted side by side, so that each boot and each failure tests both.</summary>
    public static IReadOnlyList<Volume> Volumes { get; } = [Volume.Gfs2, Volume.Ocfs2];

    public GuestCluster Cluster { get; }

    public IReadOnlyList<Guest> Guests => Cluster.Guests;

    private static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    /// <summary>The groups of <see cref="Volumes"/>.</summary>
    public static IEnumerable<GroupDocument> Spaces(ClusterDocument seen) =>
        Volumes.Select(volume => seen.Groups.Single(group => group.KernelLockSpace == volume.LockSpace));

    /// <summary>Boots one guest for each kernel; skips the test where that can't be done.</summary>
    public static async Task<RunningGuests> StartAsync(string[] kernels, bool withDaemons = true)
    {
        string? missing = GuestImage.Missing(kernels) ?? (Programs.Installed("cc") ? null : Programs.Missing("cc"));
        Assert.SkipWhen(missing is not null, missing ?? "");
        TemporaryFolder folder = new();
        try
        {
            await Locker.BuildAsync(folder.Path);
            GuestClusterOptions options = new()
            {
                Folder = folder.Path,
                Kernels = kernels,
                SharedDisks = 6,
                SharedDiskMiB = 512,
                OnDown = "off",
                Tolerance = TimeSpan.Zero,
                MoreConfiguration = "  rebootsMax: 100000\n",
                WithDaemons = withDaemons,

                // An emulated guest needs long to start a daemon that is not compiled ahead of time.
                BootScript = @"sed -i 's/^members:/&\n  restartGrace: 60s/' /etc/cluster/clusterd.yaml",
            };
            return new RunningGuests(folder, await GuestCluster.StartAsync(options, Cancellation));
        }
        catch
        {
            folder.Dispose();
            throw;
        }
    }

    /// <summary>Runs a test. Its failure carries the guests' logs, as their folder does not outlive it.</summary>
    public async Task WithLogsAsync(Func<Task> test)
    {
        try
        {
            await test();
        }
        catch (Exception failure) when (!Cancellation.IsCancellationRequested)
        {
            // A guest that hangs does not answer; its other logs have to do.
            const string Record = "ps -eo stat,wchan:30,args | grep ^D >/host/$NODE/blocked.log";
            Task recorded = Task.WhenAll(Guests.Where(guest => guest.IsUp).Select(
                async guest => await guest.TryRunAsync(Record, Cancellation, TimeSpan.FromSeconds(15))));
            await recorded.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw new InvalidOperationException($"{failure.Message}\n{Cluster.Diagnose()}", failure);
        }
    }

    /// <summary>Repairs the network, boots the guests that are off, and has <see cref="Volumes"/> mounted on all.</summary>
    public async Task MountEverywhereAsync()
    {
        Cluster.Network.Heal();
        Cluster.Network.BmcsReachable = true;
        Guest[] off = [.. Guests.Where(guest => !guest.Power.IsOn)];
        await Task.WhenAll(off.Select(BootAsync));
        await Cluster.WaitUntilUpAsync(Cancellation);
        if (!_isFormatted)
        {
            await Task.WhenAll(Volumes.Select((volume, at) => volume.FormatAsync(Guests[at], Cancellation)));
            _isFormatted = true;
        }

        foreach (Volume volume in Volumes)
        {
            await Task.WhenAll(Guests.Select(guest => volume.MountAsync(guest, Cancellation)));
        }
    }

    public Task BootAsync(Guest guest)
    {
        int boot = guest.Boots + 1;
        guest.Power.On();
        return guest.WaitForBootAsync(boot, Cancellation);
    }

    /// <summary>Waits until a guest's view of the cluster fits.</summary>
    public async Task<ClusterDocument> UntilAsync(string what, Guest asked, Func<ClusterDocument, bool> fits)
    {
        Uri address = new(asked.Node.ApiUrl, "/v1/cluster");
        ClusterDocument? seen = null;
        await GuestWait.UntilAsync(
            async () => (seen = await WholeAnswer.TryGetAsync(_http, address, ApiJson.Default.ClusterDocument, Cancellation))
                is not null && fits(seen),
            () => $"{what}; last seen: {JsonSerializer.Serialize(seen!, ApiJson.Default.ClusterDocument)}",
            Cancellation);
        return seen!;
    }

    /// <summary>All fence operations, oldest first.</summary>
    public async Task<IReadOnlyList<FenceOperationDocument>> LedgerAsync(Guest asked) => JsonSerializer.Deserialize(
        await GetAsync(asked, "/v1/fencing/operations?limit=500&after=0"), ApiJson.Default.FenceOperationPage)!.Operations;

    public Task<string> GetAsync(Guest asked, string path) =>
        _http.GetStringAsync(new Uri(asked.Node.ApiUrl, path), Cancellation);

    /// <summary>Runs <c>clusterctl</c> on the host, against a guest.</summary>
    public async Task<string> CtlAsync(Guest asked, params string[] arguments)
    {
        ProcessResult result = await ProcessRunner.RunAsync(
            ProgramPaths.Clusterctl, ["--endpoint", asked.Node.ApiUrl.ToString(), .. arguments], GuestWait.Deadline);
        Assert.True(result.ExitCode == 0, $"clusterctl {string.Join(' ', arguments)}: {result}");
        return result.Output;
    }

    public async ValueTask DisposeAsync()
    {
        await Cluster.DisposeAsync();
        _http.Dispose();
        _folder.Dispose();
    }
}
