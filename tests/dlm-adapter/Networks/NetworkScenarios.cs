using System.Diagnostics;

namespace Cluster.Locks.Networks.Tests;

/// <summary>What <see cref="TwoNetworkTests"/> runs inside a namespace.</summary>
internal sealed class NetworkScenarios(TwoNetworks networks, ThreeManagers managers)
{
    private const int Reconnected = 4109;

    // The promise is 2 s. This leaves room for a busy machine, and is less than the 10 s after which TCP gives up by itself.
    private static readonly TimeSpan s_maxRound = TimeSpan.FromSeconds(3.5);

    public static async Task<int> RunAsync(string scenario, string addressing)
    {
        using TemporaryFolder folder = new();
        TwoNetworks networks = new(addressing);
        ThreeManagers managers = new(networks, folder);
        NetworkScenarios all = new(networks, managers);
        try
        {
            networks.Create();
            await (scenario switch
            {
                "untimed" => all.UntimedAsync(),
                "idle" => all.IdleAsync(),
                "faults" => all.FaultsAsync(),
                "busy" => all.BusyAsync(),
                "down-at-start" => all.DownAtStartAsync(),
                "missing-at-start" => all.MissingAtStartAsync(),
                "added" => all.AddedAsync(),
                _ => throw new ArgumentException($"there is no scenario {scenario}"),
            });
            await managers.AssertNothingIsLostAsync();
            return 0;
        }
        catch (Exception e)
        {
            await Console.Error.WriteLineAsync($"{e}\n{managers.Logger}");
            return 1;
        }
    }

    private async Task UntimedAsync()
    {
        // The probe of a joiner has a timeout of 2 s.
        await managers.StartAsync(probesJoiners: false);
        networks.Drop(0);
        await managers.RoundAsync();
        await Eventually.Holds(() => networks.HasConnections(1), "links on the second network");
        TwoNetworks.Heal();
        await ReturnAsync();
    }

    private async Task IdleAsync()
    {
        await managers.StartAsync();
        await AllListenAsync(1);
        await AfterAsync("a silent cut", () => networks.Drop(0));
        Assert.True(networks.HasConnections(1));
        TwoNetworks.Heal();
        await ReturnAsync();
    }

    private async Task FaultsAsync()
    {
        await managers.StartAsync();
        await ReturnAsync();
        int reconnects = managers.Logger.Count(Reconnected);
        await Task.Delay(TimeSpan.FromSeconds(3));
        await AfterAsync("a cut of the unused network", () => networks.Drop(1));
        Assert.Equal(reconnects, managers.Logger.Count(Reconnected));

        await AfterAsync("loss towards the listeners", () => networks.Drop(0, $"tcp dport {TwoNetworks.Ports()}"));
        await AfterAsync("loss from the listeners", () => networks.Drop(1, $"tcp sport {TwoNetworks.Ports()}"));
        TwoNetworks.Heal();
        await ReturnAsync();
        await AfterAsync("link down", () => networks.SetAddresses(0, arePresent: false));

        // TCP connects there, but no TLS handshake gets through.
        networks.Drop(0, "meta length > 200");
        networks.SetAddresses(0, arePresent: true);
        await KeepBusyAsync("a network that returns for small packets only", TimeSpan.FromSeconds(6));
        TwoNetworks.Heal();
        await ReturnAsync();
    }

    private async Task BusyAsync()
    {
        await managers.StartAsync();
        for (int turn = 0; turn < 4; turn++)
        {
            Task busy = KeepBusyAsync($"a cut of network {turn % 2} under load", TimeSpan.FromSeconds(2));
            networks.Drop(turn % 2);
            await busy;
        }
    }

    private async Task DownAtStartAsync()
    {
        networks.Drop(0);
        await managers.StartAsync();
        TwoNetworks.Heal();
        await ReturnAsync();
    }

    private async Task MissingAtStartAsync()
    {
        networks.SetAddresses(0, arePresent: false);
        await managers.StartAsync();
        networks.SetAddresses(0, arePresent: true);
        await AllListenAsync(0);
        await AfterAsync("a cut of the network that was there first", () => networks.Drop(1));
    }

    private async Task AddedAsync()
    {
        await managers.StartAsync(knownNetworks: 1);
        Assert.Equal(0, networks.Listeners(1));
        managers.Configure(knownNetworks: 2);
        await AllListenAsync(1);
        await managers.RoundAsync();
        await AfterAsync("a cut of the original network", () => networks.Drop(0));
        TwoNetworks.Heal();
        managers.Configure(knownNetworks: 1);
        await Eventually.Holds(() => networks.Listeners(1) == 0, "the ports of a removed address to close");
    }

    private Task AllListenAsync(int network) =>
        Eventually.Holds(() => networks.Listeners(network) == 3 * TwoNetworks.Nodes.Length, $"all ports on network {network}");

    private async Task ReturnAsync()
    {
        await Eventually.Holds(() => !networks.HasConnections(1), "all links to return to the first network");
        await managers.RoundAsync();
    }

    private async Task AfterAsync(string what, Action fault)
    {
        // Until the last acknowledgements have been sent.
        await Task.Delay(TimeSpan.FromMilliseconds(100));
        fault();
        await KeepBusyAsync(what, TimeSpan.Zero);
    }

    private async Task KeepBusyAsync(string what, TimeSpan duration)
    {
        long began = Stopwatch.GetTimestamp();
        List<TimeSpan> rounds = [];
        do
        {
            long round = Stopwatch.GetTimestamp();
            await managers.RoundAsync();
            rounds.Add(Stopwatch.GetElapsedTime(round));
            await Task.Delay(5);
        }
        while (Stopwatch.GetElapsedTime(began) < duration);

        Console.WriteLine($"{what}: the longest of {rounds.Count} rounds took {rounds.Max().TotalMilliseconds:F0} ms");
        Assert.InRange(rounds.Max(), TimeSpan.Zero, s_maxRound);
    }
}
