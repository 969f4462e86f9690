using System.Diagnostics;
using System.Text.Json;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>
/// A cluster of QEMU guests with Debian's kernels and shared disks, each behind a BMC that kills its process. They are emulated
/// in software, so they need neither root nor virtualization. Disposing kills them; they also power off when this process ends.
/// </summary>
public sealed class GuestCluster : IAsyncDisposable
{
    /// <summary>The cluster's id, which file systems record.</summary>
    public const string Name = NodeFiles.ClusterId;

    /// <summary>The first feature level with groups that the kernel holds.</summary>
    private const int KernelFeatureLevel = 11;

    private readonly GuestMachines _machines;

    private GuestCluster(GuestMachines machines, LocalCluster local) => (_machines, Local) = (machines, local);

    /// <summary>The guests, ordered by node id.</summary>
    public IReadOnlyList<Guest> Guests => _machines.Guests;

    /// <summary>The network among them.</summary>
    public GuestNetwork Network => _machines.Network;

    /// <summary>The nodes and their BMCs. Its HTTP clients reach the guests' APIs whatever is cut.</summary>
    public LocalCluster Local { get; }

    /// <summary><c>/host</c> in the guests. They do not cache it, so what a guest has written there survives it.</summary>
    public string Folder => Local.Options.Folder;

    /// <summary>Boots the guests. With daemons, it returns after <see cref="WaitUntilUpAsync"/>.</summary>
    /// <exception cref="InvalidOperationException">The image is missing, or a guest did not boot.</exception>
    /// <exception cref="TimeoutException">It took too long; the message has the logs.</exception>
    public static async Task<GuestCluster> StartAsync(GuestClusterOptions options, CancellationToken cancellation)
    {
        if (GuestImage.Missing([.. options.Kernels]) is { } missing)
        {
            throw new InvalidOperationException($"guests can't boot: {missing}");
        }

        GuestMachines machines = new(options);
        GuestCluster? cluster = null;
        try
        {
            cluster = new(machines, await LocalCluster.StartAsync(On(machines, options), cancellation).ConfigureAwait(false));
            await Task.WhenAll(cluster.Guests.Select(guest => guest.WaitForBootAsync(1, cancellation))).ConfigureAwait(false);
            if (options.WithDaemons)
            {
                await cluster.WaitUntilUpAsync(cancellation).ConfigureAwait(false);
            }

            return cluster;
        }
        catch
        {
            await (cluster?.DisposeAsync().AsTask() ?? Task.CompletedTask).ConfigureAwait(false);
            machines.Dispose();
            throw;
        }
    }

    /// <summary>
    /// Waits until every guest holds a lease and sees all nodes up, and its cluster-dlmd is ready. Then it has each BMC probed:
    /// "off" is evidence only from a BMC that has reported its node as on.
    /// </summary>
    /// <exception cref="TimeoutException">It took too long; the message has the logs.</exception>
    public async Task WaitUntilUpAsync(CancellationToken cancellation)
    {
        using HttpClient http = Local.NewHttpClient(TimeSpan.FromSeconds(20));
        long start = Stopwatch.GetTimestamp();
        while (await FirstMissingAsync(http, cancellation).ConfigureAwait(false) is { } missing)
        {
            if (Local.Options.OnDown == "off" && Guests.FirstOrDefault(guest => guest.Power.Done is [.., "off"]) is { } fenced)
            {
                throw new InvalidOperationException($"{fenced.Name} was switched off while the cluster formed\n{Diagnose()}");
            }

            if (Stopwatch.GetElapsedTime(start) > 2 * Guest.DefaultLimit)
            {
                throw new TimeoutException($"the guests did not form a cluster: {missing}\n{Diagnose()}");
            }

            await Task.Delay(500, cancellation).ConfigureAwait(false);
        }

        await Task.WhenAll(Guests.Select((guest, at) => guest.RunAsync(
            $"""
            [ -d /run/systemd/system ] || svc wait cluster-dlmd
            curl -sS -X POST --unix-socket /run/cluster/api.sock http://localhost/v1/fencing/devices/bmc-{Next(at).Name}/probe
            """,
            cancellation))).ConfigureAwait(false);

        Guest Next(int at) => Guests[(at + 1) % Guests.Count];
    }

    /// <summary>The ends of all guests' logs.</summary>
    public string Diagnose() => string.Join('\n', Guests.Select(guest => guest.Logs()));

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        try
        {
            await Local.DisposeAsync().ConfigureAwait(false);
        }
        finally
        {
            _machines.Dispose();
        }
    }

    private static LocalClusterOptions On(GuestMachines machines, GuestClusterOptions options) => new()
    {
        Machines = machines,
        Folder = options.Folder,
        NodeCount = options.Kernels.Count,
        Timing = options.Timing,
        Tolerance = options.Tolerance,
        OnDown = options.OnDown,
        BmcTrouble = options.BmcTrouble,
        Engine = options.Engine,
        AttemptDeadline = options.AttemptDeadline,
        AnonymousRole = options.AnonymousRole,
        MoreConfiguration = options.MoreConfiguration,
        WithIdentities = options.WithIdentities,
        WithLockd = options.WithLockd,
        WithWorkload = options.WithWorkload,
    };

    private static bool IsFormed(JsonElement cluster) =>
        cluster.GetProperty("featureLevel").GetInt32() >= KernelFeatureLevel
        && cluster.GetProperty("quorum").GetProperty("lease").GetProperty("held").GetBoolean()
        && cluster.GetProperty("nodes").EnumerateArray().All(node => node.GetProperty("state").ValueEquals("up"));

    private async Task<string?> FirstMissingAsync(HttpClient http, CancellationToken cancellation)
    {
        if (Guests.FirstOrDefault(guest => !guest.IsUp) is { } off)
        {
            return $"{off.Name} is off or booting";
        }

        foreach (Guest guest in Guests)
        {
            try
            {
                string text = await http.GetStringAsync(new Uri(guest.Node.ApiUrl, "/v1/cluster"), cancellation)
                    .ConfigureAwait(false);
                using JsonDocument cluster = JsonDocument.Parse(text);
                if (!IsFormed(cluster.RootElement))
                {
                    return $"{guest.Name} reports {text}";
                }
            }
            catch (Exception error) when (error is HttpRequestException or OperationCanceledException)
            {
                cancellation.ThrowIfCancellationRequested();
                return $"{guest.Name} does not respond: {error.Message}";
            }
        }

        return null;
    }
}
