using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Server.Cluster;

/// <summary>Nodes that the replicated state shows as not up, as suspect, or as about to be fenced.</summary>
internal static class NodeAdvice
{
    /// <summary>A node that has left for less than this is taken to be rebooting.</summary>
    private static readonly TimeSpan s_reboot = TimeSpan.FromHours(1);

    public static IEnumerable<AttentionDocument> Of(ClusterDocument view, DateTime now)
    {
        ILookup<string, FenceOperationDocument> operations = view.OpenFenceOperations.ToLookup(each => each.Node);
        HashSet<string> awaited = [.. from each in view.Groups from gone in each.Departed where !gone.Clean select gone.Node];
        bool runsOnLeases = ReadinessAdvice.RunsOnLeases(view);
        foreach (NodeDocument node in view.Nodes)
        {
            bool isUp = node.State == NodeState.Up;
            if (isUp && operations[node.Name].FirstOrDefault(each => each.Held is not null) is { Held: { } hold } deferred)
            {
                yield return Spared(node, deferred, hold);
            }

            FenceOperationDocument? operation = operations[node.Name].LastOrDefault(each => !isUp || each.Held is null);
            bool isAwaited = awaited.Contains(node.Name);
            if (node is { State: NodeState.Down, FenceLevels.Count: 0 } && !isAwaited && runsOnLeases)
            {
                yield return Advice.Warning(
                    AttentionCauses.NodeDown,
                    node.Name,
                    $"{node.Name} is down",
                    "its lease has expired, and no lock space waits for it; it has no fence device, so it may still run",
                    $"bring {node.Name} back. If it can't join or is gone for good, then, {Confirm(node)}");
            }
            else if ((Of(node, operation, isAwaited, now, view.ToleranceMs) ?? Suspect(node, view)) is { } item)
            {
                yield return item;
            }

            if (node is { RebootLoop: true, LeftOff: false })
            {
                yield return Advice.Warning(
                    AttentionCauses.RebootLoop,
                    node.Name,
                    $"{node.Name} is in a reboot loop",
                    "it is not left off, because its vote is needed or its fence device does not switch its power",
                    $"find and fix the cause (clusterctl fence history {node.Name}), or shut the machine down; "
                        + "this ends when it has stayed up for fencing.stableAfter");
            }

            if (node is { State: NodeState.Up, AwaitsUnfencing: true })
            {
                yield return Advice.Warning(
                    AttentionCauses.AwaitsUnfencing,
                    node.Name,
                    $"{node.Name} waits to be unfenced",
                    "it can join no lock space until its fabric devices have unfenced it",
                    $"wait: it is retried; if it persists, check the devices and run: {Unfence(node)}");
            }
        }
    }

    private static AttentionDocument? Of(
        NodeDocument node, FenceOperationDocument? operation, bool isAwaited, DateTime now, long toleranceMs) => node switch
        {
            // A daemon replays its log only as far as a leader confirms it: until then, members look as if they never joined.
            { State: NodeState.Absent, Stale: false } => Advice.Warning(
                AttentionCauses.NeverJoined,
                node.Name,
                $"{node.Name} has never joined",
                null,
                $"start clusterd on {node.Name}; if it runs, see there why it can't join: clusterctl status"),
            { State: NodeState.Down or NodeState.Fenced } when operation is { Held: { } held } => Held(node, operation, held),
            { Stranded: true } when operation is null => Advice.Warning(
                AttentionCauses.NodeDown,
                node.Name,
                $"{node.Name} has not returned since the shutdown",
                "it held nothing, so it is not fenced and no lock space waits for it",
                $"start {node.Name}. If it is gone for good, then, {Confirm(node)}"),
            { State: NodeState.Down } => Down(node, operation),
            { PendingRelease.State: WorkloadDocument.Owed }
                when operation is { Phase: FenceOperationPhase.SwitchingOn, Attempts: [.., { Evidence: not Evidence.None }] } =>
                Fenced(node, "it is powered on once its pods are released, or after a minute", "wait").InProgress(),
            { State: NodeState.Fenced } when operation is { Phase: FenceOperationPhase.SwitchingOn } => Fenced(
                node,
                $"it is being powered on again{LastFailure(operation)}",
                "wait; if it does not come back, power it on by hand").InProgress(),
            { State: NodeState.Fenced } when isAwaited => Unproven(node, operation),
            { State: NodeState.Fenced, LeftOff: true, RebootLoop: false } => Fenced(
                node,
                "the cluster was recovered without it, and does not power it on",
                $"start {node.Name} with an empty data folder; if it is gone for good: clusterctl nodes remove {node.Name}"),
            { State: NodeState.Fenced, LeftOff: true } => Advice.Warning(
                AttentionCauses.RebootLoop,
                node.Name,
                $"{node.Name} is left off after a reboot loop",
                "it failed again after each reboot, so the cluster has stopped powering it on",
                $"find and fix the cause (clusterctl fence history {node.Name}); then power it on by hand, or run: "
                + Unfence(node)),
            { State: NodeState.Fenced, Evidence: Evidence.FabricCut } => Fenced(
                node,
                "it was only cut off, and its processes may still run, so it may not join yet",
                $"reboot {node.Name}: it then joins and is unfenced. If it does not join, read its log; if the cut also "
                    + $"separates it from the other nodes, run: {Unfence(node)}"),
            { State: NodeState.Fenced } => Fenced(
                node,
                "it has not come back",
                $"wait if {node.Name} is booting; otherwise fix it, and power it on or start clusterd; it joins by itself"),
            { State: NodeState.Left, Voting: true } => Advice.Warning(
                AttentionCauses.VoterLeft,
                node.Name,
                $"{node.Name} has left and its vote is missing",
                "the cluster survives fewer failures without it",
                $"start clusterd on {node.Name} before another node is stopped"
                    + (node.Maintenance || now - node.ChangedAt < s_reboot
                        ? ", or wait if it is rebooting"
                        : $"; if it is gone for good: clusterctl nodes remove {node.Name}")),
            { State: NodeState.Up } when operation is not null => Advice.Warning(
                AttentionCauses.NodeFenced,
                node.Name,
                $"{node.Name} is about to be fenced",
                $"{operation.Reason}{LastFailure(operation)}",
                "wait").InProgress(),
            { RestartGraceMs: { } grace, Suspect: not { WaitMs: null } } => Advice.Warning(
                AttentionCauses.Restarting,
                node.Name,
                $"clusterd on {node.Name} is restarting",
                "its lock managers keep their locks, and grant nothing meanwhile",
                $"wait: unless it is back within {(node.Suspect?.WaitMs ?? Math.Max(grace, toleranceMs)) / 1000} s, "
                + $"{node.Name} is declared down")
                .InProgress(),
            _ => null,
        };

    /// <summary>Stands for all that follows from the silence: the links to the node, its log, and groups that wait.</summary>
    private static AttentionDocument? Suspect(NodeDocument node, ClusterDocument view)
    {
        string name = node.Name;
        if (node.Suspect is not { Allowance: not SuspicionDocument.TwoNode } suspicion
            || view.Quorum.LeftToOperator.Contains(name))
        {
            return null;
        }

        string[] groups = [.. GroupAdvice.BlockedBy(node, view).Select(group => group.Name)];
        string detail = groups.Length == 0
            ? "its lease has expired, and it is in no lock space"
            : $"its lease has expired, and requests for locks that involve it wait in {Advice.Few(groups)}";
        detail += suspicion.Allowance == "kubelet" ? "; its kubelet answers, so check the pod of clusterd" : "";
        string fence = Fence(node);
        return suspicion.WaitMs is { } wait
            ? Advice.Warning(
                AttentionCauses.NodeSuspect,
                name,
                $"{name} is suspect",
                detail,
                "wait: it keeps its locks if it returns. It is declared down once no member has reached it for "
                    + $"{SilenceText.Seconds(wait)}, or it is known to have stopped. To end the wait now: {fence}").InProgress()
            : AttentionDocument.Of(
                groups.Length == 0 ? AttentionSeverity.Warning : AttentionSeverity.Serious,
                AttentionCauses.NodeSuspect,
                name,
                node.Maintenance ? $"{name} is suspect and in maintenance" : $"{name} is suspect",
                $"{detail}; the cluster waits for it without a limit",
                $"bring {name} back, fence it ({fence}), or, {Confirm(node)}");
    }

    private static AttentionDocument Fenced(NodeDocument node, string detail, string remedy) =>
        Advice.Warning(AttentionCauses.NodeFenced, node.Name, $"{node.Name} is fenced ({Proof(node)})", detail, remedy);

    private static AttentionDocument Down(NodeDocument node, FenceOperationDocument? operation)
    {
        string name = node.Name;
        if (node.Maintenance && operation is null)
        {
            return Item(
                "is down and in maintenance",
                "the cluster does not power it off automatically",
                $"start clusterd on {name}, end its maintenance (clusterctl maintenance {name} --end), "
                    + $"fence it ({Fence(node)}), or, {Confirm(node)}");
        }

        if (operation is { CancelledBy: { } who })
        {
            return Item(
                "is down, and its fence is being cancelled",
                $"{who} has cancelled operation {operation.Id}, and a device may still carry out an earlier order",
                $"wait: {name} can join when that time is over").InProgress();
        }

        // The cluster's own operation keeps no running node out.
        string cancel = operation is null or { Requester: Membership.FenceOperation.ByCluster }
            ? ""
            : $". If {name} is healthy, take it back: clusterctl fence cancel {operation.Id}";
        if (node.FenceLevels.Count == 0)
        {
            return Item(
                "is down and has no fence device",
                "its locks stay blocked until an operator confirms that it is off",
                $"{Confirm(node)}. Add a fence device for {name}, so that the next failure needs no operator{cancel}");
        }

        return LastFailed(operation) is { } failed
            ? Advice.Serious(
                AttentionCauses.FencingFailed,
                name,
                $"{name} is down and could not be fenced",
                FenceFailureText.Of(failed),
                $"{FenceFailureText.Remedy(name, failed)} (fencing is retried), or, {Confirm(node)}{cancel}")
            : operation is null ? Item("is down and not proven stopped", null, "wait: this takes seconds")
            : Item("is down and is being fenced", null, "wait: this takes seconds").InProgress();

        AttentionDocument Item(string state, string? detail, string remedy) =>
            Advice.Serious(AttentionCauses.NodeDown, name, $"{name} {state}", detail, remedy);
    }

    private static AttentionDocument Unproven(NodeDocument node, FenceOperationDocument? operation)
    {
        string name = node.Name;
        if (operation is null)
        {
            return Advice.Serious(
                AttentionCauses.NodeDown,
                name,
                $"{name} is not proven stopped",
                $"{TooWeak(node)}; it is in maintenance, so the cluster does not power it off automatically",
                $"fence it ({Fence(node)}), or end its maintenance "
                    + $"(clusterctl maintenance {name} --end); until then it can't join");
        }

        if (node.FenceLevels.Count == 0)
        {
            return Advice.Serious(
                AttentionCauses.NodeDown,
                name,
                $"{name} is not proven stopped, and has no fence device",
                TooWeak(node),
                $"add a fence device for {name}, and fencing continues: clusterctl device add --help");
        }

        return LastFailed(operation) is { } failed
            ? Advice.Serious(
                AttentionCauses.FencingFailed,
                name,
                $"{name} could not be fenced",
                $"{FenceFailureText.Of(failed)}; {TooWeak(node)}",
                $"{FenceFailureText.Remedy(name, failed)} (fencing is retried)")
            : Advice.Serious(AttentionCauses.NodeDown, name, $"{name} is being fenced", TooWeak(node), "wait: this takes seconds")
                .InProgress();
    }

    private static AttentionDocument Held(NodeDocument node, FenceOperationDocument operation, FenceHoldDocument held)
    {
        bool isDown = node.State == NodeState.Down;
        string release = $"clusterctl fence override {operation.Id} --reason TEXT";
        return Advice.Serious(
            AttentionCauses.FencingHeld,
            node.Name,
            isDown ? $"{node.Name} is down, and its fencing is held back" : $"fencing of {node.Name} is held back",
            isDown ? held.Detail : $"{held.Detail}; {TooWeak(node)}",
            held.Cause switch
            {
                _ when held.KubeletAnswers == true =>
                    $"bring the pod of clusterd on {node.Name} back: it joins once the node's lock holders have let go. "
                        + $"If it can't join, have the machine powered off: {release}" + (isDown ? $"; or, {Confirm(node)}" : ""),
                FenceHoldCause.Window =>
                    $"wait until the window has passed{(held.NextFreeAt is { } at ? $", at about {at:u}" : "")}"
                        + $"; or, if you are sure that this is no fencing storm, run: {release}",
                FenceHoldCause.Attempts =>
                    $"fix the cause ({FenceFailureText.Of(LastFailed(operation)?.Failure)}), then run: {release}"
                        + (isDown ? $"; or, {Confirm(node)}" : ""),
                _ => "bring another voter up, and fencing continues; this hold can't be overridden",
            });
    }

    private static AttentionDocument Spared(NodeDocument node, FenceOperationDocument operation, FenceHoldDocument held) =>
        Advice.Serious(
            AttentionCauses.FencingHeld,
            node.Name,
            $"{node.Name} keeps running, and its fencing is held back",
            $"{operation.Reason}; but {held.Detail}",
            "repair the fault, which ends the operation; or " + held switch
            {
                { Cause: FenceHoldCause.Quorum or FenceHoldCause.TwoNode } => "bring another voter up, and fencing continues",
                { Kind: "no-device" } => $"give {node.Name} a working fence device that stops its machine",
                { Kind: "no-successor" } => "let another node take over, for example by ending its drain, and fencing continues; "
                    + $"or have the machine powered off: clusterctl fence override {operation.Id} --reason TEXT",
                _ => $"have the machine powered off: clusterctl fence override {operation.Id} --reason TEXT",
            });

    private static string TooWeak(NodeDocument node) => $"its evidence ({Proof(node)}) is weaker than a group requires";

    private static string Proof(NodeDocument node) =>
        Advice.Word(node.Evidence) + (node.ConfirmedBy is { } who ? $" by {who}" : "");

    public static string Confirm(NodeDocument node) => Confirm(node.Name);

    public static string Confirm(string node) =>
        $"after you made sure that {node} is off, run: clusterctl confirm {node} --who YOUR-NAME. "
        + "That gives its locks away, which destroys data if it still runs";

    public static string Fence(NodeDocument node) =>
        $"clusterctl fence {node.Name}{(node.LeftOff ? " --kind off" : "")} --reason TEXT";

    private static string Unfence(NodeDocument node) => $"clusterctl unfence {node.Name} --reason TEXT";

    private static FenceAttemptDocument? LastFailed(FenceOperationDocument? operation) =>
        operation?.Attempts.LastOrDefault(attempt => attempt.State == FenceAttemptState.Failed);

    private static string LastFailure(FenceOperationDocument operation) =>
        LastFailed(operation) is { } failed ? $"; the last attempt failed: {FenceFailureText.Of(failed)}" : "";
}
