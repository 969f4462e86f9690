using Cluster.Api.Contract;

namespace Cluster.Api.Server.Cluster;

/// <summary>Says what is wrong and what an operator can do about it, in the order of urgency: quorum, nodes, groups. Pure.</summary>
internal static class Advisor
{
    public static IReadOnlyList<AttentionDocument> Advise(
        QuorumDocument quorum,
        IReadOnlyList<NodeDocument> nodes,
        IReadOnlyList<FenceOperationDocument> open,
        IReadOnlyList<GroupDocument> groups)
    {
        var all = new List<AttentionDocument>();
        if (quorum.Stall is { CommitsStopped: true } stopped)
        {
            // First, because whatever else waits, waits for commits.
            all.AddRange(StallAdvice.Of(stopped, quorum.Leader ?? "(unknown)"));
        }

        if (quorum.WaitsToTakePart is { } waits)
        {
            all.Add(new AttentionDocument(
                "quorum",
                $"this node takes no part yet: {waits}",
                "start clusterd on all founders and see that they reach each other; one that is not there yet can be marked 'absent: true' in the list of nodes of every configuration. "
                    + "If the cluster is there and this node has lost its data folder, the others bring it in by themselves while they have a leader; without one, bring more of them up, "
                    + "and never empty another data folder"));
        }
        else if (quorum.Missing.Count > 0)
        {
            string missing = string.Join(", ", quorum.Missing);
            all.Add(new AttentionDocument(
                "quorum",
                $"the whole cluster was down, and waits for {missing} before it grants anything (wait-for-all)",
                $"start clusterd on {missing}; if that can't be, and you made sure that {(quorum.Missing.Count == 1 ? "it does" : "they do")} not run: clusterctl quorum assemble --force"));
        }
        else if (!quorum.Quorate)
        {
            all.Add(new AttentionDocument(
                "quorum",
                quorum.Leader is null
                    ? "this node sees no leader: it belongs to no majority, so nothing is granted and nothing can be written here"
                    : $"this node has no lease from the leader {quorum.Leader}, so nothing is granted here",
                $"see that nodes with at least {quorum.Majority} of the {quorum.Votes} votes run clusterd and reach each other; it heals by itself then"
                    + (quorum is { Leader: { } leader, Policy.WaitForAll: true } ? $". If the whole cluster was down, {leader} says whom it waits for" : "")));
        }
        else if (!quorum.Lease.Held)
        {
            // A daemon that has not joined counts as quorate when it knows a leader, and the state may still show its former life as up.
            all.Add(new AttentionDocument(
                "quorum",
                "this node has not joined yet, so nothing is granted here",
                $"wait a moment; if it stays so, its log says why it is refused, and 'clusterctl status' on {quorum.Leader ?? "the leader"} what the cluster waits for"));
        }

        if (quorum.Stall is { CommitsStopped: false } lagging)
        {
            all.AddRange(StallAdvice.Of(lagging, quorum.Leader ?? "(unknown)"));
        }

        if (quorum.VotersHeldUp is { } heldUp)
        {
            all.Add(new AttentionDocument("quorum", $"who votes should be changed, but can't be now: {heldUp}", "wait: it is tried again; if it stays so, see that the nodes reach each other"));
        }

        all.AddRange(quorum.VotersWithoutLog.Select(name => new AttentionDocument(
            name,
            $"{name} has come back with an empty data folder: its vote counts for nothing until it has been brought in anew",
            $"wait: it gives up its vote, gets everything, and votes again; if it stays so, see that the other voters run, and who votes: clusterctl quorum")));
        all.AddRange(quorum.LeftToOperator.Select(name => new AttentionDocument(
            name,
            $"nobody has heard {name} since the cluster started, and the settings leave it to an operator (quorum.startupFencing)",
            $"start clusterd on {name}, or have it fenced: clusterctl fence {name} --reason TEXT")));
        foreach (NodeDocument node in nodes)
        {
            FenceOperationDocument? operation = open.LastOrDefault(each => each.Node == node.Name);
            bool isWaitedFor = groups.Any(group => group.Departed.Any(gone => gone.Node == node.Name && !gone.Clean));
            if (Advise(node, operation, isWaitedFor) is { } advice)
            {
                all.Add(advice);
            }

            if (node is { State: NodeState.Up, Arbiter: false, Readiness: FenceReadiness.NotReady or FenceReadiness.Degraded })
            {
                all.Add(Unready(node));
            }

            if (node is { State: NodeState.Up, AwaitsUnfencing: true })
            {
                all.Add(new AttentionDocument(
                    node.Name,
                    $"{node.Name} can join no lock space until its fabric devices have unfenced it",
                    $"wait: they are tried again; if it stays so, see what they say, or ask once more: clusterctl unfence {node.Name} --reason TEXT"));
            }
        }

        all.AddRange(groups.Where(group => group.Stall is not null || group.State is GroupState.Stopped or GroupState.Starting).Select(Advise));
        return all;
    }

    /// <summary>The document with the answering node's watchdog, which the node's loop knows nothing of. One that is not petted is more urgent than all else.</summary>
    public static ClusterDocument With(ClusterDocument cluster, WatchdogDocument? watchdog) => watchdog is not { Petted: false }
        ? cluster with { Watchdog = watchdog }
        : cluster with
        {
            Watchdog = watchdog,
            Healthy = false,
            Attention =
            [
                new AttentionDocument(
                    cluster.AnsweredBy,
                    $"the watchdog of {cluster.AnsweredBy} is not petted ({Word(watchdog.Verdict)}): the machine is about to be reset",
                    "let it happen, and do not stop the watchdog: the other nodes count on the reset"),
                .. cluster.Attention,
            ],
        };

    private static AttentionDocument? Advise(NodeDocument node, FenceOperationDocument? operation, bool isWaitedFor) => node.State switch
    {
        NodeState.Absent => new AttentionDocument(
            node.Name, $"{node.Name} has never joined", $"start clusterd on {node.Name}, or see in its log why it can't join"),
        NodeState.Down or NodeState.Fenced when operation is { Held: { } held } => HeldBack(node, operation, held),
        NodeState.Down => new AttentionDocument(node.Name, DownProblem(node, operation), DownRemedy(node, operation)),
        NodeState.Fenced when operation is { Phase: FenceOperationPhase.SwitchingOn } => new AttentionDocument(
            node.Name,
            $"{node.Name} is fenced ({Word(node.Evidence)}) and is being switched on again{LastFailure(operation)}",
            "wait; if it does not come back, switch it on by hand"),
        NodeState.Fenced when isWaitedFor => new AttentionDocument(node.Name, UnprovenProblem(node, operation), UnprovenRemedy(node, operation)),
        NodeState.Fenced when node.Evidence == Evidence.FabricCut => new AttentionDocument(
            node.Name,
            $"{node.Name} is fenced ({Word(node.Evidence)}): it was only cut off, and what ran on it may still run, so it may not join yet",
            $"boot {node.Name} anew: it joins by itself then, and is let in. If it has booted and does not join, see in its log why; if the cut keeps it from the other nodes too, run: "
                + $"clusterctl unfence {node.Name} --reason TEXT"),
        NodeState.Fenced => new AttentionDocument(
            node.Name,
            $"{node.Name} is fenced ({Word(node.Evidence)}{By(node)}) and has not come back",
            $"switch {node.Name} on, or start clusterd on it, when it is in order; it joins by itself"),
        NodeState.Left when node.Voting => new AttentionDocument(
            node.Name,
            $"{node.Name} has left and its vote is missing: the cluster survives fewer failures without it",
            $"start clusterd on {node.Name} before another node is stopped; if it is gone for good: clusterctl nodes remove {node.Name}"),
        NodeState.Up when operation is not null => new AttentionDocument(
            node.Name,
            $"{node.Name} is about to be fenced: {operation.Reason}{LastFailure(operation)}",
            "wait"),
        _ => null,
    };

    private static AttentionDocument Unready(NodeDocument node) => new(
        node.Name,
        $"{node.Name} {(node.Readiness == FenceReadiness.NotReady ? "could not be fenced" : "could be fenced only by a part of what is configured")}: {node.ReadinessBecause}",
        $"see what each way says: clusterctl readiness {node.Name}");

    private static AttentionDocument HeldBack(NodeDocument node, FenceOperationDocument operation, FenceHoldDocument held) => new(
        node.Name,
        node.State == NodeState.Down ? $"{node.Name} is down, and its fencing is held back: {held.Detail}" : $"{TooLittle(node)}, and its fencing is held back: {held.Detail}",
        held.Cause switch
        {
            FenceHoldCause.Window => $"wait until the window has passed; or, if you are sure that {node.Name} is to be switched off and this is no storm, run: "
                + $"clusterctl fence override {operation.Id} --reason TEXT",
            FenceHoldCause.Attempts => $"put right what the attempts failed by ({FailureWords(LastFailed(operation)?.Failure)}), then run: clusterctl fence override {operation.Id} --reason TEXT"
                + (node.State == NodeState.Down ? $"; or, after you made sure that {node.Name} is off: clusterctl confirm {node.Name} --who YOUR-NAME" : ""),
            _ => "bring another voter up: it goes on by itself then; nobody can override this",
        });

    private static string TooLittle(NodeDocument node) => $"{node.Name} is fenced ({Word(node.Evidence)}{By(node)}), which is less than a group demands";

    private static string UnprovenProblem(NodeDocument node, FenceOperationDocument? operation) =>
        operation is null ? $"{TooLittle(node)}; it is in maintenance, so the cluster does not switch it off by itself"
        : LastFailed(operation) is { } failed ? $"{TooLittle(node)}, and could not be fenced: {FailureWords(failed.Failure)}: {failed.Detail}"
        : $"{TooLittle(node)}, and is being fenced";

    private static string UnprovenRemedy(NodeDocument node, FenceOperationDocument? operation) =>
        operation is null ? $"fence it (clusterctl fence {node.Name} --reason TEXT), or end its maintenance (clusterctl maintenance {node.Name} --end); it can't join before"
        : LastFailed(operation) is { } failed ? $"{FailureRemedy(node.Name, failed)} (it is tried again and again)"
        : "wait: this takes seconds";

    private static string DownProblem(NodeDocument node, FenceOperationDocument? operation)
    {
        if (node.Maintenance && operation is null)
        {
            return $"{node.Name} is down and in maintenance, so the cluster does not switch it off by itself";
        }

        if (node.FenceLevels.Count == 0)
        {
            return $"{node.Name} is down and there is no fence device that could stop it";
        }

        if (operation is null)
        {
            return $"{node.Name} is down and not proven stopped";
        }

        return LastFailed(operation) is { } failed
            ? $"{node.Name} is down and could not be fenced: {FailureWords(failed.Failure)}: {failed.Detail}"
            : $"{node.Name} is down and is being fenced";
    }

    private static string DownRemedy(NodeDocument node, FenceOperationDocument? operation)
    {
        string confirm = $"after you made sure that {node.Name} is off, run: clusterctl confirm {node.Name} --who YOUR-NAME";
        if (node.Maintenance && operation is null)
        {
            return $"start clusterd on {node.Name}, end its maintenance (clusterctl maintenance {node.Name} --end), fence it (clusterctl fence), or, {confirm}";
        }

        if (node.FenceLevels.Count == 0)
        {
            return $"{confirm}. Configure a fence device for {node.Name} so that this needs nobody the next time";
        }

        return operation is not null && LastFailed(operation) is { } failed
            ? $"{FailureRemedy(node.Name, failed)} (it is tried again and again), or, {confirm}"
            : "wait: this takes seconds";
    }

    private static FenceAttemptDocument? LastFailed(FenceOperationDocument operation) =>
        operation.Attempts.LastOrDefault(attempt => attempt.State == FenceAttemptState.Failed);

    private static string LastFailure(FenceOperationDocument operation) =>
        LastFailed(operation) is { } failed ? $"; the last attempt failed: {FailureWords(failed.Failure)}: {failed.Detail}" : "";

    private static string FailureWords(string? failure) => failure switch
    {
        "unreachable" => "the fence device did not answer",
        "authentication" => "authentication failed",
        "privilege" => "the fence device's user may not do this",
        "still-on" => "the fence device accepted the order, but the node stayed on",
        "timed-out" => "time ran out",
        "configuration" => "the fence device is not configured as it should be",
        "device" => "the fence device reported an error",
        "wrong-target" => "the fence device belongs to another machine",
        "unproven" => "the fence device's \"off\" proves nothing",
        "off-while-running" => "the fence device reported the node as off while it was running",
        "needs-human" => "somebody must stop it by hand",
        "plug-in-fault" => "the fencing plug-in broke down",
        _ => "the outcome is not known",
    };

    private static string FailureRemedy(string node, FenceAttemptDocument failed)
    {
        string device = failed.Device ?? $"the fence device of {node}";
        return failed.Failure switch
        {
            "unreachable" => $"see that {device} is reachable from {failed.Executor}",
            "authentication" => $"correct the user or the password of {device}",
            "privilege" => $"give the user of {device} the right to switch power",
            "still-on" => $"look at {device} and at {node}'s power supply",
            "configuration" => $"correct the configuration of {device}",
            "wrong-target" => $"see which machine {device} belongs to, and correct its address",
            "unproven" or "off-while-running" => $"check the address and plug of {device}",
            "plug-in-fault" => $"see in the log of {failed.Executor} what the plug-in did, and tell its author",
            "needs-human" => $"stop {node} by hand, then say so: clusterctl confirm {node} --who YOUR-NAME",
            _ => $"look at {device}",
        };
    }

    private static AttentionDocument Advise(GroupDocument group)
    {
        if (group.Stall is { } stall)
        {
            return StallAdvice.Of(group, stall);
        }

        string waits = string.Join(", ", group.WaitsFor);
        bool fencing = group.WaitsFor.Any(each => each.StartsWith("fencing", StringComparison.Ordinal));
        bool ack = group.WaitsFor.Any(each => each.StartsWith("ack", StringComparison.Ordinal));
        return new AttentionDocument(
            group.Name,
            $"group {group.Name} is {(group.State == GroupState.Stopped ? "stopped" : "starting")}"
                + (waits.Length == 0 ? "" : $" and waits for {waits}"),
            fencing ? "see the node above: the group goes on by itself as soon as that node is proven stopped"
                : ack ? "wait: the members recover; if one takes long, look at its log"
                : "wait: it goes on by itself");
    }

    private static string By(NodeDocument node) => node.ConfirmedBy is { } who ? $" by {who}" : "";

    private static string Word<T>(T value)
        where T : struct, Enum =>
        System.Text.Json.JsonNamingPolicy.KebabCaseLower.ConvertName(value.ToString());
}
