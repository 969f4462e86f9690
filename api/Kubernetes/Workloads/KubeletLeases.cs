using System.Net;
using System.Net.Sockets;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Api.Server.Kubernetes;

/// <summary>
/// Lets a kubelet behind a firewall answer through its Lease, which is read only while its daemon is silent. Every voter tests
/// its own paths, for when it leads.
/// </summary>
internal sealed class KubeletLeases(WorkloadContext context, NodeId self)
{
    private const int MaxTestsInARound = 32;

    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(2);

    private readonly KubeletPaths _paths = new(TimeProvider.System);
    private readonly LeaseRenewals _renewals = new();
    private volatile string[] _filtered = [];

    public IReadOnlyList<AttentionDocument> Findings => _filtered is { Length: > 0 } names
        ? [Advice.Warning(
            AttentionCauses.Kubernetes,
            "kubelets",
            $"this node can't reach the kubelet of {Advice.Few(names)}",
            _renewals.Failure is { } failure
                ? $"a killed daemon may get its worker fenced, because the last read of a Lease failed too: {failure}"
                : "a failover there takes 25 s, and without the API server a killed daemon gets its worker fenced",
            "let all members reach the kubelets' TCP port")]
        : [];

    public Task RunAsync(CancellationToken cancellation) => context.RepeatAsync(RoundAsync, cancellation);

    private async Task RoundAsync(CancellationToken cancellation)
    {
        await Task.Delay(s_interval, cancellation).ConfigureAwait(false);
        Peer[] peers = await context.Runtime.ReadAsync(Read, cancellation).ConfigureAwait(false);
        Peer[] due = [.. peers.Where(peer => peer.IsHeard && _paths.IsDue(peer.Id)).Take(MaxTestsInARound)];
        bool[] reached = await Task.WhenAll(due.Select(peer => ReachesAsync(peer.Kubelet, cancellation))).ConfigureAwait(false);
        for (int at = 0; at < due.Length; at++)
        {
            _paths.Tested(due[at].Id, reached[at]);
        }

        Peer[] filtered = Array.FindAll(peers, peer => _paths.IsFiltered(peer.Id));

        // One read beforehand shows a missing right while there is time to grant it.
        Peer? sample = _filtered.Length == 0 ? filtered.FirstOrDefault() : null;
        _filtered = Array.ConvertAll(filtered, peer => peer.Name);
        IReadOnlyList<NodeId> asked = await NoteAsync([]).ConfigureAwait(false);
        IEnumerable<string> wanted =
            filtered.Where(peer => peer == sample || asked.Contains(peer.Id)).Select(peer => context.NodeOf(peer.Name));
        string[] nodes = await _renewals.ReadAsync(() => context.Begin(cancellation), wanted).ConfigureAwait(false);
        NodeId[] renewed = [.. filtered.Where(peer => nodes.Contains(context.NodeOf(peer.Name))).Select(peer => peer.Id)];
        if (renewed.Length > 0)
        {
            await NoteAsync(renewed).ConfigureAwait(false);
        }

        Task<IReadOnlyList<NodeId>> NoteAsync(NodeId[] alive) => context.Runtime.ReadAsync(
            (core, now) => core.NoteFilteredKubelets(Array.ConvertAll(filtered, peer => peer.Id), alive, now), cancellation);
    }

    private Peer[] Read(ClusterNode core, MonotonicTime now) => !core.State.Voters.Contains(self) ? [] :
    [
        .. from node in core.State.Nodes
           where node.Id != self && node.Kubelet.Length > 0
           let isHeard = core.IsQuorate(now) && node is { IsSteady: true }
           select new Peer(node.Id, node.Name, node.Kubelet, isHeard),
    ];

    private static async Task<bool> ReachesAsync(string kubelet, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(s_interval);
        try
        {
            var target = IPEndPoint.Parse(kubelet);
            using Socket socket = new(target.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(target, limit.Token).ConfigureAwait(false);
            return true;
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException or FormatException)
        {
            return error is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    private sealed record Peer(NodeId Id, string Name, string Kubelet, bool IsHeard);
}
