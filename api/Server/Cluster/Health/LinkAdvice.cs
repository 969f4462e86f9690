using Cluster.Api.Contract;
using Cluster.Runtime;
using Cluster.Transport;

namespace Cluster.Api.Server.Cluster;

/// <summary>Why the answering node does not reach or hear a peer.</summary>
internal static class LinkAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, LocalFacts facts) => view.Nodes
        .Where(node => node.Name != view.AnsweredBy && (node.State != NodeState.Left || node.Voting))
        .Where(node => node.RestartGraceMs is null || node.Stale)
        .Select(node => Of(view, node, facts.Peers.GetValueOrDefault(node.Id)))
        .OfType<AttentionDocument>();

    private static AttentionDocument? Of(ClusterDocument view, NodeDocument node, PeerLinkStatus? link)
    {
        string self = view.AnsweredBy;
        PeerPathStatus[] failing = [.. link?.Paths.Where(path => path is { IsConnected: false, Failure: not null }) ?? []];
        LinkFailureKind? kind = failing.Max(path => (LinkFailureKind?)path.Failure!.Kind);

        // That a node which is down or suspect takes no connections is no news. That it runs and is turned away is.
        bool isExpected = node.Stale ? node.Voting : node is { State: NodeState.Up or NodeState.Absent, Suspect: null };
        if (kind is { } worst && (isExpected || worst >= LinkFailureKind.NameNotResolved))
        {
            (string cause, string remedy) = Explain(worst, self, node.Name);
            return Advice.Warning(
                cause,
                node.Name,
                link!.IsConnected ? $"a path from {self} to {node.Name} is down" : $"{self} can't connect to {node.Name}",
                string.Join("; ", failing.Select(path => $"{path.Address}: {path.Failure!.Reason}")),
                remedy);
        }

        if (link?.Refusal is { } refusal && node.Contact?.Kind != ContactKind.Direct)
        {
            return Advice.Warning(
                AttentionCauses.LinkRejected,
                node.Name,
                $"{self} rejects the connections of {node.Name}",
                refusal,
                $"fix that cause on {node.Name}; it connects again by itself");
        }

        bool isNamed = node.Suspect is not null
            || view.Quorum.LeftToOperator.Contains(node.Name)
            || ClusterIndex.Of(view).StallsOf(node.Name).Any();
        return node is not { State: NodeState.Up, Stale: false } || PresentView.IsHeard(node) || isNamed ? null : Advice.Warning(
            AttentionCauses.NotHeard,
            node.Name,
            $"{self} does not hear {node.Name}",
            "it is not declared down yet, or other nodes still reach it",
            $"check that clusterd runs on {node.Name}, and the network between the two: clusterctl links");
    }

    private static (string Cause, string Remedy) Explain(LinkFailureKind kind, string self, string peer) => kind switch
    {
        LinkFailureKind.ConnectionRefused => (
            AttentionCauses.ConnectionRefused,
            $"start clusterd on {peer}; if it runs, check the address that it listens on, and the firewall"),
        LinkFailureKind.NameNotResolved => (
            AttentionCauses.NameNotResolved, $"correct the address of {peer}, or add its name to DNS or /etc/hosts on {self}"),
        LinkFailureKind.Tls => (
            AttentionCauses.LinkTls, $"check peerTls, the certificate and the clock on {self} and on {peer}"),
        LinkFailureKind.Rejected => (
            AttentionCauses.LinkRejected, $"compare the configurations and releases of {self} and {peer}"),
        _ => (AttentionCauses.LinkDown, $"check that {peer} runs, and the network and firewalls on that path, for TCP and UDP"),
    };
}
