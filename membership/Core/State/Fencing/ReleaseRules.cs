using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>When the release of a machine's workload is owed, which steps it has taken, and when it ends (S10).</summary>
internal sealed class ReleaseRules(StateContext context, NodeTable nodes, FenceLedger ledger)
{
    private const int MaxDetailLength = 1000;

    public CommandOutcome Declare(WorkloadDeclare declare)
    {
        NodeId id = new(declare.Node);
        if (!nodes.IsStillUp(id, new Incarnation(declare.Incarnation)))
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {declare.Incarnation} of node {id.Value} is no longer up");
        }

        nodes[id].HasWorkload = declare.HasWorkload;
        nodes[id].Kubelet = declare.Kubelet;
        if (!declare.HasWorkload)
        {
            Of(declare.Node).ForEach(Finish);
        }

        return context.Accepted();
    }

    public CommandOutcome Report(ReleaseReport report)
    {
        if (report.Step is <= ReleaseStepKind.Owed or ReleaseStepKind.PoweredOn or > ReleaseStepKind.Untainted)
        {
            return context.Refused(OutcomeCode.Malformed, $"a member can't report the release step {(int)report.Step}");
        }

        if (ledger.Find(new OperationId(report.Operation)) is not { Release: { } release } operation)
        {
            return context.Refused(OutcomeCode.Stale, $"the ledger holds no release for operation {report.Operation}");
        }

        // What was done to the orchestrator is recorded however late it is reported.
        bool applies = report.Step switch
        {
            ReleaseStepKind.Skipped or ReleaseStepKind.Refused => release.IsOwed,
            ReleaseStepKind.Delayed => !release.IsFinished,
            ReleaseStepKind.Untainted => !release.IsOwed,
            _ => true,
        };
        if (!applies)
        {
            return context.Refused(OutcomeCode.Stale, $"the release of operation {report.Operation} is not at that step");
        }

        Record(operation, report.Step, string.Concat(report.Detail.EnumerateRunes().Take(MaxDetailLength)));
        if (report.Step == ReleaseStepKind.Untainted)
        {
            Finish(operation);
        }

        if (release.WasTainted || report.Step == ReleaseStepKind.Untainted)
        {
            // A machine has one taint, which a later failure takes over.
            Of(operation.Node.Value).FindAll(each => each.Id.Value < report.Operation).ForEach(Finish);
        }

        return context.Accepted(report.Operation);
    }

    /// <summary>Owes the release of a stopped machine, once for each incarnation.</summary>
    public FenceOperation Begin(NodeRecord node, FenceOperation? operation, Evidence evidence, string who)
    {
        operation = Of(node.Id.Value).Find(each => each.Incarnation == node.Incarnation)
            ?? operation
            ?? ledger.OpenOperation(node.Id, node.Incarnation)
            ?? RecordConfirmation(node, who);
        operation.Release ??= new WorkloadRelease { BootId = node.BootId, Identities = { node.Identities }, Evidence = evidence };
        Record(operation, ReleaseStepKind.Owed, "");
        return operation;
    }

    /// <summary>Ends a release whose machine runs in spite of the evidence.</summary>
    public void Refuse(NodeRecord node, string reason) => RecordIfOwed(node.Id.Value, ReleaseStepKind.Refused, reason);

    /// <summary>Follows the events of one command, so that every path to evidence or to a power-on is covered.</summary>
    public void Follow(List<ClusterEvent> events, int first)
    {
        for (int at = first, end = events.Count; at < end; at++)
        {
            switch (events[at])
            {
                case { NodeFenced: { } fenced }:
                    Fenced(fenced);
                    break;
                case { FenceAttemptStarted: { Action: AttemptAction.SwitchOn } started }:
                    RecordIfOwed(started.Node, ReleaseStepKind.PoweredOn, "before the workload was released");
                    break;
                case { NodeUp: { } up }:
                    Rejoined(up.Node);
                    break;
                case { NodeRemoved: { } removed }:
                    RecordIfOwed(removed.Node, ReleaseStepKind.Skipped, "the node was removed from the cluster");
                    Of(removed.Node).ForEach(Finish);
                    break;
            }
        }
    }

    private void Fenced(NodeFencedEvent fenced)
    {
        // The order of Evidence is no guide: pods run on after a fabric cut, and after the lock holders have exited.
        bool isStopped = FailoverRules.ProvesStopped(fenced.Evidence);
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.ReleaseOnAnyEvidence))
        {
            isStopped = true;
        }

        if (isStopped && nodes.Find(new NodeId(fenced.Node)) is { HasWorkload: true, State: NodeLifeState.Fenced } node)
        {
            Begin(node, ledger.Find(new OperationId(fenced.Operation)), fenced.Evidence, fenced.Who);
        }
    }

    /// <summary>A confirmation can come without an operation, as in maintenance. This one switches nothing.</summary>
    private FenceOperation RecordConfirmation(NodeRecord node, string who)
    {
        FenceOperation operation = ledger.Open(node, FenceKind.Off, "confirmed stopped", who, "");
        operation.Evidence = Evidence.ConfirmedByHuman;
        ledger.Close(operation, "confirmed");
        return operation;
    }

    private void Rejoined(uint node)
    {
        if (Mutants.IsOn(context.ToleranceMutations, ToleranceMutations.KeepOwingAfterRejoin))
        {
            return;
        }

        RecordIfOwed(node, ReleaseStepKind.Skipped, "the node has rejoined");
        Of(node).FindAll(each => !each.Release!.WasTainted).ForEach(Finish);
    }

    private List<FenceOperation> Of(uint node) => [.. ledger.Releases.Where(each => each.Node.Value == node)];

    private void RecordIfOwed(uint node, ReleaseStepKind kind, string detail)
    {
        if (Of(node).Find(each => each.Release!.IsOwed) is { } operation)
        {
            Record(operation, kind, detail);
        }
    }

    /// <summary>Each step is kept once, and a row of delays as one with the newest reason, so retries fill nothing.</summary>
    private void Record(FenceOperation operation, ReleaseStepKind kind, string detail)
    {
        WorkloadRelease release = operation.Release!;
        if (kind == ReleaseStepKind.Delayed && release.Steps[^1].Kind == kind)
        {
            release.Steps[^1].Detail = detail;
        }
        else if (kind == ReleaseStepKind.Delayed || !release.Has(kind))
        {
            release.Steps.Add(new ReleaseStep { Kind = kind, AtUnixMs = context.AtUnixMs, Detail = detail });
            context.Emit(new ClusterEvent
            {
                WorkloadRelease = new WorkloadReleaseEvent
                {
                    Operation = operation.Id.Value,
                    Node = operation.Node.Value,
                    Name = operation.NodeName,
                    Step = kind,
                    Detail = detail,
                },
            });
        }

        ledger.ReleaseChanged(operation);
    }

    private void Finish(FenceOperation operation)
    {
        operation.Release!.IsFinished = true;
        ledger.ReleaseChanged(operation);
    }
}
