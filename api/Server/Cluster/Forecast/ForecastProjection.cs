using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Http;
using Cluster.Api.Supervision;
using Cluster.Membership;
using Protocol = Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>The one forecast (L10): what the membership would do, joined with where the services would go. Pure.</summary>
internal static class ForecastProjection
{
    // The work grows with the square of the nodes, and must not delay heartbeats.
    private const int MaxNodesOnLoop = 16;

    /// <summary>Runs on the node's loop.</summary>
    /// <returns>What completes the document, off the loop. It throws a problem if the state refuses the planned work.</returns>
    public static Func<ForecastDocument> Copy(
        ClusterState state, Lazy<ServiceList> services, ForecastFacts facts, ForecastQuestion question)
    {
        if (facts.IsStale)
        {
            return () => new ForecastDocument { AnsweredBy = facts.Self, Stale = true, Nodes = [] };
        }

        if (!question.HasPlan && (question.Node is not null || state.Nodes.Count <= MaxNodesOnLoop))
        {
            Func<ServiceList, ForecastDocument> complete = Copy(state, facts, question.Node);
            return () => complete(services.Value);
        }

        StateImage image = state.TakeImage();
        return () => new PlannedState(image, facts.Settings.Quorum) is var copy && question.HasPlan
            ? AfterPlan(copy, services.Value, facts, question)
            : Copy(copy.State, facts, null)(services.Value);
    }

    private static Func<ServiceList, ForecastDocument> Copy(ClusterState state, ForecastFacts facts, string? only)
    {
        FailoverForecast forecast = facts.On(state);
        (string Name, FailureForecast[] Failures)[] nodes =
        [
            .. from node in state.Nodes
               where node.State == NodeLifeState.Up && (only ?? node.Name) == node.Name
               select (node.Name, Array.ConvertAll(Enum.GetValues<NodeFailure>(), failure => forecast.Of(node, failure))),
        ];
        string? first = forecast.FirstOfTwo()?.Name;
        return services => new ForecastDocument
        {
            AnsweredBy = facts.Self,
            FirstTurn = first,
            Nodes = [.. nodes.Select(node => Node(node.Name, node.Failures, services))],
        };
    }

    private static ForecastDocument AfterPlan(PlannedState work, ServiceList list, ForecastFacts facts, ForecastQuestion plan)
    {
        ForecastDocument before = Copy(work.State, facts, null)(list);
        List<ServiceForecastDocument> moves = [];
        Do(plan.Drain, work.Drain, empties: true);
        Do(plan.Maintenance, work.Maintain, empties: false);
        Do(plan.Leave, work.Leave, empties: true);
        Do(plan.Remove, work.Remove, empties: true);
        if (plan.Write?.FenceOpen is { } fence)
        {
            Fence(work.State.FindNode(new Consensus.NodeId(fence.Node)), fence.Kind);
        }
        else if (plan.Write?.DrillOpen is { } drill)
        {
            Fence(work.State.FindNode(new Consensus.NodeId(drill.Node)), Protocol.FenceKind.Reboot);
        }
        else if (plan.Write is { } write && work.Write(write) is null)
        {
            facts = write.SettingsChange is null ? facts : facts.With(work.State.Settings.Values);
            list = PlacementOutlook.AfterChange(list, ServiceProjection.Of(work.State, facts.Self));
        }

        ForecastDocument after = Copy(work.State, facts with { AgreedTurns = null }, null)(list);
        string[] warnings = [.. moves.Select(PlacementOutlook.WarningOf).OfType<string>(), .. Ended(before, after, plan)];
        return after with
        {
            Plan = new PlanForecastDocument(moves, warnings.Length == 0 ? null : LargeCluster.Names(warnings, ". ")),
            Nodes = [.. after.Nodes.Where(node => (plan.Node ?? node.Node) == node.Node)],
        };

        // A node that reboots ends no failover for long.
        void Fence(NodeRecord? target, Protocol.FenceKind kind)
        {
            if (target is not { State: NodeLifeState.Up } || kind == Protocol.FenceKind.On)
            {
                return;
            }

            IReadOnlyList<ServiceForecastDocument> own = PlacementOutlook.Without(list, target.Name);
            moves.AddRange(own.Where(move => move.Outcome == ForecastOutcomes.Stops));
            if (kind == Protocol.FenceKind.Off)
            {
                _ = work.SwitchOff(target);
                list = PlacementOutlook.After(list, own) with { Hosts = ServiceProjection.Of(work.State, facts.Self).Hosts };
            }
        }

        void Do(string? name, Func<Consensus.NodeId, string?> step, bool empties)
        {
            if (name is null || work.State.FindNode(name) is not { } node)
            {
                return;
            }

            if (step(node.Id) is { } refusal)
            {
                throw new ProblemException(ProblemKinds.WrongState, $"The planned work would be refused: {refusal}.");
            }

            IReadOnlyList<ServiceForecastDocument> own = empties ? PlacementOutlook.Without(list, name) : [];
            moves.AddRange(own);
            list = PlacementOutlook.After(list, own) with { Hosts = ServiceProjection.Of(work.State, facts.Self).Hosts };
        }
    }

    /// <summary>That the locks of a node in maintenance wait is what the operator has asked for.</summary>
    private static IEnumerable<string> Ended(ForecastDocument before, ForecastDocument after, ForecastQuestion plan)
    {
        ILookup<string, FailureForecastDocument> was = before.Nodes.ToLookup(node => node.Node, node => node.Hang);
        HashSet<string> wereSafe =
        [
            .. before.Nodes.SelectMany(node => node.Hang.Services)
                .Where(service => service.Outcome == ForecastOutcomes.FailsOver).Select(service => service.Name),
        ];
        return
            from node in after.Nodes
            where (was[node.Node].Any(hang => Rank(hang.Outcome) < Rank(node.Hang.Outcome))
                    || node.Hang.Services.Any(each => each.Outcome != ForecastOutcomes.FailsOver && wereSafe.Contains(each.Name)))
                && !(node.Node == plan.Maintenance && node.Hang is { KeepsQuorum: true, Services.Count: 0 })
            select $"if {node.Node} fails afterwards, {ForecastText.Trouble(node.Hang)}";
    }

    private static int Rank(string outcome) => outcome switch
    {
        ForecastOutcomes.FailsOver => 0,
        ForecastOutcomes.Stops => 1,
        ForecastOutcomes.Waits => 2,
        _ => 3,
    };

    private static NodeForecastDocument Node(string name, FailureForecast[] failures, ServiceList list)
    {
        IReadOnlyList<ServiceForecastDocument> own = PlacementOutlook.Without(list, name);
        return new(name, Of(NodeFailure.Hang), Of(NodeFailure.Cut), Of(NodeFailure.PowerLoss));

        FailureForecastDocument Of(NodeFailure kind) => Failure(
            name,
            failures[(int)kind],
            failures[(int)kind].Lost is var lost && lost == name ? own : PlacementOutlook.Without(list, lost));
    }

    private static FailureForecastDocument Failure(
        string node, FailureForecast forecast, IReadOnlyList<ServiceForecastDocument> placed)
    {
        ServiceForecastDocument[] services =
        [
            .. placed.Select(service => forecast.ObstacleOf(service.Name) is { } obstacle
                ? new ServiceForecastDocument(service.Name, ForecastOutcomes.Waits) { Obstacle = Document(obstacle) }
                : service),
        ];
        string outcome = !forecast.KeepsQuorum ? ForecastOutcomes.NoQuorum
            : services.Select(service => service.Outcome)
                .Append(forecast.Obstacle is null ? ForecastOutcomes.FailsOver : ForecastOutcomes.Waits).MaxBy(Rank)!;
        ExpectedFence? proof =
            services.Select(service => forecast.ProofFor(service.Name)).Append(forecast.Proof).MaxBy(fence => fence?.Level)
            ?? (forecast.Fences is [var first, ..] ? first : null);
        var document = new FailureForecastDocument
        {
            Outcome = outcome,
            Summary = "",
            Lost = forecast.Lost,
            KeepsQuorum = forecast.KeepsQuorum,
            Evidence = proof is null ? Evidence.None : DocumentMap.Of(proof.Evidence),
            Devices = proof?.Devices ?? [],
            Executor = proof?.Executor,
            AboutMs = forecast.Obstacle is null ? (long?)(proof?.After ?? forecast.Silence)?.TotalMilliseconds : null,
            Obstacle = forecast.Obstacle is null ? null : Document(forecast.Obstacle),
            Services = services,
        };
        return document with { Summary = ForecastText.Summary(node, document) };
    }

    private static FailoverObstacleDocument Document(FailoverObstacle obstacle) =>
        new(obstacle.Kind, obstacle.Reason, obstacle.Remedy);
}
