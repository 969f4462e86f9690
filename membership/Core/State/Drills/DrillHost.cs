using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <content>Connects fencing drills to the state; the rules are <see cref="DrillOpening"/> and <see cref="DrillRun"/>.</content>
public sealed partial class ClusterState : IDrillHost
{
    /// <summary>The fencing drills, and the levels that they proved.</summary>
    public DrillBook Drills { get; } = new();

    long IDrillHost.NowUnixMs => _applyingAtUnixMs;

    void IDrillHost.SetDraining(NodeRecord node, bool isDraining, string who)
    {
        if (node.IsDraining != isDraining)
        {
            node.IsDraining = isDraining;
            EmitChanged(node, who);
        }
    }

    FenceOperation IDrillHost.OpenReboot(NodeRecord node, string reason, string who)
    {
        FenceOperation operation = Open(node, FenceKind.Reboot, reason, who, "");
        operation.IsAskedFor = true;
        return operation;
    }

    void IDrillHost.Distrust(NodeRecord node, IEnumerable<DeviceKey> devices) => TakeNotes(
    [
        .. devices.Select(device => new DeviceNote
        {
            Target = node.Id.Value,
            Device = device.Name,
            IsOfFile = device.IsOfFile,
            Version = device.Version,
            Standing = DeviceStanding.StandingDisproved,
            AsOf = _applying.Value,
        }),
    ]);

    private CommandOutcome ApplyDrillOpen(DrillOpen open)
    {
        if (FindNode(new NodeId(open.Node)) is not { } node)
        {
            return UnknownNode(open.Node);
        }

        (FenceDrill? drill, OutcomeCode code, string why) = DrillOpening.Decide(open, node, this);
        if (drill is { Id: 0 })
        {
            drill.Id = _applying.Value;
            RunOf(drill).Begin();
        }

        return drill is null ? Refused(code, why) : Accepted(drill.Id);
    }

    private CommandOutcome ApplyDrillStep(DrillStep step)
    {
        if (Drills.Running is not { } drill
            || (drill.Id, drill.Phase) != (step.Drill, step.Phase)
            || drill.Id < Founding.Start.Value)
        {
            return Refused(OutcomeCode.Stale, $"drill {step.Drill} has left that phase");
        }

        RunOf(drill).Take(step);
        return Accepted();
    }

    private void FollowDrill(Command command, CommandOutcome outcome)
    {
        if (outcome.Accepted && command.NodeRemove is { } removed)
        {
            Drills.Forget(removed.Node);
        }

        if (Drills.Running is { } drill)
        {
            RunOf(drill).Follow(command, outcome);
        }
    }

    private DrillRun RunOf(FenceDrill drill) => new(drill, _nodes[new NodeId(drill.Request.Node)], this, this);
}
