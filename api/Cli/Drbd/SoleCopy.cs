using Cluster.Api.Cli.Http;
using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership;

namespace Cluster.Api.Cli.Drbd;

/// <summary>
/// The cluster's record that one node has the only current copy of a replicated disk. A secondary that has lost its peer can't
/// know whether that has written since, so the writer leaves a <em>mark</em>, which is a label of its own node.
/// <para>
/// Invariant: a node writes without its peer only while it has the mark, and has seen no other mark after it wrote its own. So
/// two nodes never both write alone. A mark is removed only if it is still the one that was read before a look at DRBD which has
/// shown both disks current. The marked node may do that at any time. Its peer may not have noticed a broken connection yet, so
/// it does that only as the primary that holds the service: DRBD has asked the marked node before the promotion (cl_wide_st_chg
/// in drbd_state.c), and no node gets a mark while another holds the service and has a disk to write to.
/// </para>
/// </summary>
/// <param name="api">This node's daemon.</param>
/// <param name="resource">The disk's name, which no other disk of the cluster has.</param>
/// <param name="status">What the daemon knew when this was made. Marks of other nodes may be missing.</param>
internal sealed class SoleCopy(ApiClient api, string resource, ClusterDocument status)
{
    private string Label => NodeLabels.SoleCopyPrefix + resource;

    /// <summary>Whether this node has a mark.</summary>
    public bool IsHere => Own.Labels.ContainsKey(Label);

    /// <summary>Another node that has a mark; null if there is none.</summary>
    public NodeDocument? Elsewhere => status.Nodes.FirstOrDefault(node => node != Own && node.Labels.ContainsKey(Label));

    /// <summary>Whether this node holds a service on the disk.</summary>
    public bool IsHeldHere => Holds(Own);

    /// <summary>Whether <see cref="Elsewhere"/> does.</summary>
    public bool IsHeldByMarked => Elsewhere is { } marked && Holds(marked);

    /// <summary>Without quorum, this node may not have heard of a mark or of its removal.</summary>
    public bool IsCurrent => status.Quorum.Quorate;

    private NodeDocument? OtherHolder => status.Nodes.FirstOrDefault(node => node != Own && Holds(node));

    private NodeDocument Own => status.Nodes.FirstOrDefault(node => node.Name == status.AnsweredBy)
        ?? throw new CliException(ExitCode.Refused, $"{status.AnsweredBy} is no node of the cluster.");

    /// <exception cref="CliException">The daemon does not answer, or the cluster would not protect a mark.</exception>
    public static async Task<SoleCopy> ReadAsync(ApiClient api, string resource, CancellationToken cancellation)
    {
        (ClusterDocument status, _) =
            await api.GetAsync("/v1/cluster", ApiJson.Default.ClusterDocument, cancellation).ConfigureAwait(false);
        return status.FeatureLevel >= FeatureLevels.Rules
            ? new SoleCopy(api, resource, status)
            : throw new CliException(
                ExitCode.Refused,
                $"DRBD needs feature level {FeatureLevels.Rules}, and 'clusterctl status' shows what that waits for.");
    }

    /// <summary>Returns when this node may write alone. That needs quorum.</summary>
    /// <exception cref="CliException">It may not.</exception>
    public Task ClaimAsync(CancellationToken cancellation) => ClaimAsync(each => each.OtherHolder, cancellation);

    /// <summary>
    /// Records that the holder, which has lost its disk, writes to this node's alone. Otherwise that disk would count as current
    /// if it returned after this one has failed too.
    /// </summary>
    /// <exception cref="CliException">Another node has a mark, or there is no quorum.</exception>
    public Task ClaimForHolderAsync(CancellationToken cancellation) =>
        OtherHolder is null ? Task.CompletedTask : ClaimAsync(_ => null, cancellation);

    /// <summary>Removes this node's mark, unless it was written again since this was read.</summary>
    public Task ReleaseAsync(CancellationToken cancellation) => WriteAsync(Own, "", cancellation);

    /// <summary>Removes another node's mark, unless it was written again since this was read.</summary>
    public Task DiscardAsync(NodeDocument marked, string who, CancellationToken cancellation) =>
        WriteAsync(marked, "", cancellation, who);

    /// <summary>The service that a node holds on this disk, and may so be writing to; null if there is none.</summary>
    public ServiceDocument? ServiceOn(NodeDocument node) =>
        status.Services?.FirstOrDefault(each => each.Node == node.Name && DrbdResources.IsIn(each.Definition.Spec, resource));

    /// <exception cref="CliException">Another node has a mark.</exception>
    public void RequireNoneElsewhere()
    {
        if (Elsewhere is { Name: var other })
        {
            throw new CliException(
                ExitCode.Refused,
                $"{other} has written to {resource} without this node. Let DRBD connect and resynchronize. "
                + $"If that disk is lost, 'clusterctl drbd discard {resource}' gives its newer data up.");
        }
    }

    private bool Holds(NodeDocument node) => ServiceOn(node) is not null;

    // A writer may write alone before it has its mark, because DRBD calls no handler for a peer that has left in order.
    private async Task ClaimAsync(Func<SoleCopy, NodeDocument?> writerIn, CancellationToken cancellation)
    {
        RequireNoRival(writerIn(this));

        // A new value gives the node a new version, which voids a removal that is still on its way.
        await WriteAsync(Own, $"{DateTime.UtcNow:O}", cancellation).ConfigureAwait(false);

        // A write is answered when this daemon has applied it, and so all that came before it.
        SoleCopy after = await ReadAsync(api, resource, cancellation).ConfigureAwait(false);
        if ((after.Elsewhere ?? writerIn(after)) is not null && !IsHere)
        {
            await after.ReleaseAsync(cancellation).ConfigureAwait(false);
        }

        after.RequireNoRival(writerIn(after));
    }

    private void RequireNoRival(NodeDocument? writer)
    {
        RequireNoneElsewhere();
        if (writer is not null)
        {
            throw new CliException(
                ExitCode.Refused,
                $"{writer.Name} holds service {ServiceOn(writer)!.Name}, and may be writing to {resource}. Stop that first.");
        }
    }

    private async Task WriteAsync(NodeDocument node, string value, CancellationToken cancellation, string who = "drbd")
    {
        Dictionary<string, string> labels = new(node.Labels) { [Label] = value };
        await api.SendAsync(
            HttpMethod.Patch,
            $"/v1/nodes/{Uri.EscapeDataString(node.Name)}",
            new NodeChangeRequest { Who = who, Labels = labels },
            ApiJson.Default.NodeChangeRequest,
            ApiJson.Default.NodeDocument,
            cancellation,
            ifMatch: node.Version).ConfigureAwait(false);
    }
}
