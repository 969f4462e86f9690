using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Runtime;

/// <content>What a stop adds when the whole cluster may be shutting down.</content>
public sealed partial class NodeRuntime
{
    /// <summary>An ordered shutdown only asks lock managers to leave. Giving up on one would cost the machine a reset.</summary>
    private static bool IsAwaitedInShutdown(ClusterNode node, MonotonicTime now) =>
        node.IsShuttingDown && now - node.Settings.Timing.Tolerance < node.LeaseDeadline;

    private async Task EndVotingAsync(CancellationToken cancellation)
    {
        try
        {
            bool isLogged = false;
            VoteStage stage;
            while ((stage = await ReadAsync(static (node, now) => node.EndVoting(now), cancellation).ConfigureAwait(false))
                is VoteStage.Voting or VoteStage.Settling)
            {
                if (stage == VoteStage.Voting && !isLogged)
                {
                    isLogged = true;
                    RuntimeLog.StillVoting(_logger);
                }

                await Task.Delay(s_memberPause, cancellation).ConfigureAwait(false);
            }

            if (stage == VoteStage.Abandoned)
            {
                RuntimeLog.AbandonsMembers(_logger);
            }
            else if (stage == VoteStage.HandedOver)
            {
                string voters = await ReadAsync(
                    static (node, _) => string.Join(", ", node.State.Voters.Select(id => node.State.FindNode(id)?.Name)),
                    cancellation).ConfigureAwait(false);
                RuntimeLog.HandedVoteOver(_logger, voters);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            // The node has left all the same.
        }
    }

    private async Task<bool> MayStopStrandedAsync()
    {
        try
        {
            using var limit = new CancellationTokenSource(s_leavePatience);
            return await ReadAsync(static (node, _) => node.MayStopStranded, limit.Token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            return false;
        }
    }
}
