using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>
/// Connects fencing drills to the tables. The rules are <see cref="DrillOpening"/> and <see cref="DrillRun"/>, which read the
/// whole state.
/// </summary>
internal sealed class DrillHost(StateContext context, NodeTable nodes, FenceLedger ledger, TrustTable trust)
{
    public DrillBook Book { get; } = new();

    /// <summary>Wall clock of the entry that is being applied, for people.</summary>
    public long NowUnixMs => context.AtUnixMs;

    public void SetDraining(NodeRecord node, bool isDraining, string who)
    {
        if (node.IsDraining != isDraining)
        {
            node.IsDraining = isDraining;
            nodes.EmitChanged(node, who);
        }
    }

    /// <summary>Opens an operation that reboots the node. A log entry opens one at most.</summary>
    public FenceOperation OpenReboot(NodeRecord node, string reason, string who)
    {
        FenceOperation operation = ledger.Open(node, FenceKind.Reboot, reason, who, "");
        operation.IsAskedFor = true;
        operation.NamedCause = context.FeatureLevel >= FeatureLevels.Gate ? FenceCause.Drill : FenceCause.Unspecified;
        return operation;
    }

    /// <summary>Records these devices as <see cref="DeviceStanding.StandingDisproved"/> for the node.</summary>
    public void Distrust(NodeRecord node, IEnumerable<DeviceKey> devices) => trust.TakeNotes(
    [
        .. devices.Select(device => new DeviceNote
        {
            Target = node.Id.Value,
            Device = device.Name,
            IsOfFile = device.IsOfFile,
            Version = device.Version,
            Standing = DeviceStanding.StandingDisproved,
            AsOf = context.Index.Value,
        }),
    ]);

    public CommandOutcome Open(DrillOpen open, ClusterState state)
    {
        if (nodes.Find(new NodeId(open.Node)) is not { } node)
        {
            return nodes.RefuseUnknown(open.Node);
        }

        (FenceDrill? drill, OutcomeCode code, string why) = DrillOpening.Decide(open, node, state);
        if (drill is { Id: 0 })
        {
            drill.Id = context.Index.Value;
            RunOf(drill, state).Begin();
        }

        return drill is null ? context.Refused(code, why) : context.Accepted(drill.Id);
    }

    public CommandOutcome Step(DrillStep step, ClusterState state)
    {
        if (Book.Running is not { } drill
            || (drill.Id, drill.Phase) != (step.Drill, step.Phase)
            || drill.Id < context.Founding.Start.Value)
        {
            return context.Refused(OutcomeCode.Stale, $"drill {step.Drill} has left that phase");
        }

        RunOf(drill, state).Take(step);
        return context.Accepted();
    }

    public void Follow(Command command, CommandOutcome outcome, ClusterState state)
    {
        if (outcome.Accepted && command.NodeRemove is { } removed)
        {
            Book.Forget(removed.Node);
        }

        if (Book.Running is { } drill)
        {
            RunOf(drill, state).Follow(command, outcome);
        }
    }

    private DrillRun RunOf(FenceDrill drill, ClusterState state) =>
        new(drill, nodes[new NodeId(drill.Request.Node)], state, this);
}
