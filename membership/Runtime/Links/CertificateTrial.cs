using Cluster.Transport;

namespace Cluster.Runtime.Links;

/// <summary>
/// Only a new handshake shows whether two nodes accept each other's present certificates. One that succeeds replaces the bulk
/// connection to that peer, which is then made again as after any break.
/// </summary>
internal static class CertificateTrial
{
    private const int MaxPeers = 8;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(3);

    /// <summary>Connects anew to some of the peers that are connected.</summary>
    /// <returns>Why a certificate is refused; null if none is. A peer that does not answer shows nothing.</returns>
    public static async Task<string?> RunAsync(LinkOptions options, IEnumerable<PeerLink> peers)
    {
        IEnumerable<Task<string?>> trials =
            from peer in peers
            let path = peer.Current
            where path?.Link.IsConnected(LinkPriority.Urgent) == true
            select TryAsync(options, peer.Node, path.Address);
        return Array.Find(await Task.WhenAll(trials.Take(MaxPeers)).ConfigureAwait(false), problem => problem is not null);
    }

    private static async Task<string?> TryAsync(LinkOptions options, NodePeer peer, PeerAddress address)
    {
        TaskCompletionSource<LinkFailure?> ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        OutboundLink link = new(options, peer.Id.Value, PeerEndPoint.Of(address), status =>
        {
            if (status.IsConnected || status.Failure is not null)
            {
                ended.TrySetResult(status.Failure);
            }
        });
        await using (link.ConfigureAwait(false))
        {
            link.TrySend(ReadOnlyMemory<byte>.Empty);
            await ((Task)ended.Task).WaitAsync(s_timeout).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            ended.TrySetResult(null);
        }

        return await ended.Task.ConfigureAwait(false) is { Kind: LinkFailureKind.Tls, IsBrokenHandshake: false } failure
            ? $"a new connection to {peer.Name} fails: {failure.Reason}"
            : null;
    }
}
