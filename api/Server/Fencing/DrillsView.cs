using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Fencing;

/// <summary>What the replicated state says of fencing drills, copied at one moment.</summary>
/// <param name="Drills">The retained drills, oldest first.</param>
/// <param name="Proofs">By node name, the proofs that still hold as far as the state can tell.</param>
internal sealed record DrillsView(IReadOnlyList<FenceDrillDocument> Drills, ILookup<string, LevelProof> Proofs)
{
    /// <summary>Runs on the node's loop. A proof is never changed, so it needs no copy.</summary>
    public static DrillsView Of(ClusterState state) => new(
        [.. state.Drills.All.Select(drill => Of(drill, state.FindNode(new Consensus.NodeId(drill.Request.Node))!.Name))],
        state.Nodes.SelectMany(node => state.Drills.ProofsOf(node, state.Topology).Select(proof => (node.Name, Proof: proof)))
            .ToLookup(each => each.Name, each => each.Proof, StringComparer.Ordinal));

    public static FenceDrillDocument Of(FenceDrill drill, string node)
    {
        bool hasFailed = drill.Result == DrillResult.DrillFailed;
        return new FenceDrillDocument
        {
            Id = drill.Id,
            Url = $"/v1/fencing/drills/{drill.Id}",
            Node = node,
            Level = drill.Level.Number,
            Devices = [.. drill.Level.Devices.Select(device => device.Name)],
            Requester = drill.Request.Who,
            State = hasFailed ? FenceDrillState.Failed
                : drill.Result == DrillResult.DrillPassed ? FenceDrillState.Passed
                : FenceDrillState.Running,
            Phase = drill.Phase switch
            {
                DrillPhase.DrillDraining => FenceDrillPhase.Draining,
                DrillPhase.DrillFencing => FenceDrillPhase.Fencing,
                DrillPhase.DrillChecking => FenceDrillPhase.Checking,
                _ => FenceDrillPhase.Rejoining,
            },
            Operation = drill.Operation == 0 ? null : drill.Operation,
            Evidence = DocumentMap.Of(drill.Evidence),
            Cause = hasFailed ? drill.Cause : null,
            Remedy = hasFailed ? drill.Remedy : null,
            Steps = [.. drill.Steps.Select(step => new FenceDrillStep(DocumentMap.Time(step.AtUnixMs), step.Text))],
        };
    }
}
