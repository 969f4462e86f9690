using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>
/// Three guests that serve many tests, because a boot costs more than most tests. They run different kernels, which tests
/// each kernel and that they work together. After a failure the next test gets new guests.
/// </summary>
public sealed class SharedGuests : IAsyncDisposable
{
    private RunningGuests? _running;

    public async ValueTask DisposeAsync()
    {
        if (_running is { } running)
        {
            _running = null;
            await running.DisposeAsync();
        }
    }

    /// <summary>Runs a test with both file systems mounted everywhere, and checks which nodes were fenced meanwhile.</summary>
    /// <param name="test">Gets the guests n1, n2 and n3 too. It must leave n1 running.</param>
    /// <param name="fenced">The nodes that the test has fenced.</param>
    internal async Task RunAsync(Func<RunningGuests, Guest, Guest, Guest, Task> test, params string[] fenced)
    {
        IReadOnlyList<string> kernels = KernelSettings.Kernels;
        RunningGuests running =
            _running ??= await RunningGuests.StartAsync([kernels[0], kernels[kernels.Count / 2], kernels[^1]]);
        try
        {
            await running.WithLogsAsync(async () =>
            {
                IReadOnlyList<Guest> guests = running.Guests;
                int before = (await running.LedgerAsync(guests[0])).Count;
                await running.MountEverywhereAsync();
                await test(running, guests[0], guests[1], guests[2]);
                Assert.Equal(fenced, (await running.LedgerAsync(guests[0])).Skip(before).Select(operation => operation.Node));
            });
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }
}

[CollectionDefinition(nameof(SharedGuests))]
public sealed class SharedGuestsCollection : ICollectionFixture<SharedGuests>;
