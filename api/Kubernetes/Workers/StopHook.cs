using System.Text.Json.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Contract;
using Cluster.Fencing.Http;
using Cluster.Fencing.Kubernetes;

namespace Cluster.Api.Cli.Kubernetes.Workers;

/// <summary>Tells the cluster why the daemon's pod stops, before the daemon gets SIGTERM.</summary>
internal sealed class StopHook(KubeConnection kubernetes, Installation installation, ApiClient own, RoundLog log)
{
    /// <summary>Once it is known that the pod has its own grace period.</summary>
    public static readonly TimeSpan LongLimit = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan s_retry = TimeSpan.FromMilliseconds(500);

    private volatile bool _isUnselected;

    /// <summary>The kubelet deducts the hook from the grace period, which is often 10 s in a graceful node shutdown.</summary>
    public TimeSpan Limit { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Asked at the <see cref="Limit"/>: a deleted pod has the time to wait for a slow API server.</summary>
    public Func<bool> IsPodDeleted { get; init; } = () => false;

    public async Task RunAsync(Func<Enrollment> read, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task expiry = ExpireAsync(limit);
        Func<Task>? tell = null;
        try
        {
            while (!await log.TryAsync(TryAsync).ConfigureAwait(false))
            {
                await Task.Delay(s_retry, limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException)
        {
            log.Write("Stopping without a drain. If the cluster then lacks this vote, select the Node again.");
        }
        finally
        {
            await limit.CancelAsync().ConfigureAwait(false);
            await expiry.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        async Task<bool> TryAsync()
        {
            tell ??= await ChooseAsync(read, limit).ConfigureAwait(false);
            await (tell?.Invoke() ?? Task.CompletedTask).ConfigureAwait(false);
            return true;
        }
    }

    private async Task ExpireAsync(CancellationTokenSource limit)
    {
        await Task.Delay(Limit, limit.Token).ConfigureAwait(false);
        limit.CancelAfter(Limit < LongLimit && (_isUnselected || IsPodDeleted()) ? LongLimit - Limit : TimeSpan.Zero);
    }

    /// <returns>Null if there is nothing to tell.</returns>
    private async Task<Func<Task>?> ChooseAsync(Func<Enrollment> read, CancellationTokenSource limit)
    {
        try
        {
            Enrollment stored = read();
            string name = stored.Self.Name;
            KubeApi api = kubernetes.Begin(LongLimit, limit.Token);
            Func<JsonObject, bool> selects = await installation.ReadSelectorAsync(api).ConfigureAwait(false);
            if (await api.GetAsync($"api/v1/nodes/{stored.Node}").ConfigureAwait(false) is not { } json || !selects(json))
            {
                // Kubernetes stops the pod sooner than the issuer notices.
                _isUnselected = true;
                return () => DrainAsync(name, "its Node is not selected", limit.Token);
            }

            KubeNode node = new(api, json);
            if (node.IsShuttingDown)
            {
                // A daemon that kept its locks for a next pod would get the machine fenced.
                return () => DrainAsync(name, "its Node is shutting down", limit.Token);
            }

            if (node.IsReady)
            {
                return () => AnnounceNextPodAsync(name, limit.Token);
            }
        }
        catch (Exception error) when (error is CliException or HttpFailure { MayPass: false })
        {
            // After an uninstall the DaemonSet and the account are gone.
            log.Write(error.Message);
        }

        return null;
    }

    private async Task DrainAsync(string name, string reason, CancellationToken cancellation)
    {
        await MemberApi.DrainAsync(own, name, on: true, cancellation).ConfigureAwait(false);
        log.Write($"Draining {name}, because {reason}.");
    }

    private async Task AnnounceNextPodAsync(string name, CancellationToken cancellation)
    {
        (NodeDocument member, _) =
            await own.GetAsync($"/v1/nodes/{name}", ApiJson.Default.NodeDocument, cancellation).ConfigureAwait(false);
        await MemberApi.LabelAsync(own, member, Membership.NodeLabels.Replacing, $"{member.Incarnation}", cancellation)
            .ConfigureAwait(false);
    }
}
