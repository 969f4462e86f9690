using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Api.Server.Http.Endpoints;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Http;

/// <summary>Lets a node that answers prepare for its maintenance, and puts that of any other into effect without it.</summary>
internal sealed class MaintenanceStart(ICluster cluster, ClusterWriter writer, ApiLimits limits)
{
    // Below this tolerance a node may be declared down before it is seen as suspect, so its daemon is asked.
    private const long ShortToleranceMs = 3000;

    private static readonly TimeSpan s_answerWait = TimeSpan.FromMilliseconds(250);

    /// <summary>Whether a wait for the node could get it fenced.</summary>
    public async Task<bool> IsSilentAsync(NodeDocument node)
    {
        if (node is not { State: NodeState.Up, Suspect: null })
        {
            return true;
        }

        // Two voters commit nothing unless both answer.
        ClusterDocument view = await cluster.ReadAsync(CancellationToken.None).ConfigureAwait(false);
        return view is { FeatureLevel: >= FeatureLevels.Intent, ToleranceMs: < ShortToleranceMs }
            && node.Name != view.AnsweredBy
            && !(node.Voting && view.Quorum.Voters.Count == 2)
            && !await cluster.AnswersAsync(node.Id, s_answerWait).ConfigureAwait(false);
    }

    /// <summary>Returns the node once the committed change is no longer pending.</summary>
    /// <exception cref="ProblemException">Quorum was lost meanwhile.</exception>
    public async Task<NodeDocument> CompleteAsync(NodeDocument before, NodeConfigure change)
    {
        long started = Stopwatch.GetTimestamp();
        NodeDocument node = await ReadAsync(before.Name).ConfigureAwait(false);
        bool isOver = false;
        while (node.MaintenancePending == true && !isOver)
        {
            await Task.Delay(limits.LeaderPoll).ConfigureAwait(false);
            isOver = Stopwatch.GetElapsedTime(started) >= limits.PrepareWait || await IsSilentAsync(node).ConfigureAwait(false);
            node = await ReadAsync(before.Name).ConfigureAwait(false);
        }

        // A failure ends a pending maintenance. One that another request has ended stays ended.
        bool hasFailed = node.State is NodeState.Down or NodeState.Fenced || node.Incarnation != before.Incarnation;
        if (node.MaintenancePending == true || (change.AwaitsNode && hasFailed && !node.Maintenance))
        {
            Command atOnce = new() { NodeConfigure = new() { Node = change.Node, Who = change.Who, Maintenance = true } };
            await writer.SubmitAsync($"Putting the maintenance of {node.Name} into effect", atOnce, CancellationToken.None)
                .ConfigureAwait(false);
            return Warned(await ReadAsync(before.Name).ConfigureAwait(false));
        }

        return change.AwaitsNode || before is { Maintenance: true, MaintenancePending: null } ? node : Warned(node);
    }

    private static NodeDocument Warned(NodeDocument node) => node with
    {
        Warning = node switch
        {
            { State: NodeState.Up, Arbiter: false } =>
                $"{node.Name} has not confirmed that it is prepared. While it is silent, its locks and services wait, other "
                + "nodes may wait for locks that it does not hold, and a cluster that needs its vote has no quorum. To end such "
                + $"a wait, bring it back, fence it, or make sure that it is off and run: clusterctl confirm {node.Name}",
            { State: NodeState.Down } =>
                $"{node.Name} is already down, and a maintenance does not stop a fence operation that is open. What it held "
                + "waits until it is proven stopped. To see both, run: clusterctl status",
            _ => null,
        },
    };

    private Task<NodeDocument> ReadAsync(string name) => NodeEndpoints.FindAsync(name, cluster, CancellationToken.None);
}
