using Cluster.Tests.Support;
using Cluster.Tests.Support.Kubernetes;

namespace Cluster.Integration.Tests.Kubelets;

/// <summary>One installed <see cref="ChartRelease"/> for many tests. After a failure the next test gets a new one.</summary>
public sealed class SharedWorkers : IAsyncDisposable
{
    private (ChartRelease Release, TemporaryFolder Folder)? _running;

    internal static CancellationToken Cancellation => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        if (_running is var (release, folder))
        {
            _running = null;
            release.Dispose();
            await release.Guests.DisposeAsync();
            folder.Dispose();
        }
    }

    internal static void Log(string line) => TestContext.Current.TestOutputHelper?.WriteLine(line);

    /// <summary>Runs a test, and checks that the cluster heals by itself, and how often the machines were switched.</summary>
    /// <param name="test">It must undo what would disturb another test.</param>
    /// <param name="powerCycles">How many times a machine goes off and on again.</param>
    internal async Task RunAsync(Func<ChartRelease, KubeGuests, Task> test, int powerCycles = 0)
    {
        Assert.SkipWhen(KubeGuests.Missing() is not null, KubeGuests.Missing() ?? "");
        try
        {
            ChartRelease release = _running?.Release ?? await InstallAsync();
            int before = Orders(release);
            await test(release, release.Guests);
            await release.UntilHealthyAsync(Cancellation);
            Assert.Equal(2 * powerCycles, Orders(release) - before);
        }
        catch when (_running is var (failed, _))
        {
            Log(await failed.Guests.DiagnoseAsync());
            await DisposeAsync();
            throw;
        }
    }

    private static int Orders(ChartRelease release) => release.Guests.Workers.Sum(worker => worker.Power.Done.Count);

    private async Task<ChartRelease> InstallAsync()
    {
        TemporaryFolder folder = new();
        ChartRelease release = new(new KubeGuests(), folder.Path);
        _running = (release, folder);
        await release.BootAsync(Cancellation);
        await release.InstallAsync(Cancellation);
        Assert.All(release.Guests.Workers, worker => Assert.Equal(["on"], worker.Power.Done));
        return release;
    }
}

[CollectionDefinition(nameof(SharedWorkers))]
public sealed class SharedWorkersCollection : ICollectionFixture<SharedWorkers>;
