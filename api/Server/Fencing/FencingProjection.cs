using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;
using Cluster.Membership;
using Cluster.Membership.Protocol;
using FenceKind = Cluster.Membership.Protocol.FenceKind;

namespace Cluster.Api.Server.Fencing;

/// <summary>Fence plans and readiness as the API's documents. Runs on the node's loop: it only copies.</summary>
internal static class FencingProjection
{
    /// <summary>What would be done to a node; null when there is none of that name.</summary>
    public static FencePlanDocument? Plan(
        ClusterNode node, ClusterState state, string name, FenceKind kind, Func<string, int, IReadOnlyList<string>> devicesOfFile, FencePolicy file)
    {
        if (state.Nodes.FirstOrDefault(record => record.Name == name) is not { } target)
        {
            return null;
        }

        ClusterSettings settings = node.Settings with { Fencing = node.Settings.Fencing with { Levels = file.Levels } };
        FencePlan plan = new FencePlanner(state, settings, node.Log.Status.Leader).Plan(target, kind);
        TargetReadiness readiness = state.ReadinessOf(target.Id);
        FailoverObstacle? obstacle = kind == FenceKind.On ? null : new FailoverForecast(state, settings).ObstacleOf(target);
        bool needsOrder = obstacle?.Kind is FailoverObstacle.Votes or FailoverObstacle.TwoNode;
        return new FencePlanDocument
        {
            Node = target.Name,
            Kind = DocumentMap.Of(kind),
            Possible = plan.IsPossible,
            Obstacles = obstacle is null ? plan.Obstacles : [.. plan.Obstacles, $"{name} would not fail over: {obstacle}"],
            Steps = [.. plan.Steps.Select(Step)],
            Then = [.. plan.Then.Select(Step)],
            NextLeaders = [.. plan.NextLeaders.Select(next => next.Name)],
            Standoff = plan.Standoff is not { } alone ? null : new FenceStandoffPlan(
                alone.By.Name, alone.HasFirstTurn, Ms(alone.Silence), Ms(alone.TurnDelay), [.. alone.Steps.Select(Step)], Ms(alone.WorstCase)),
            WaitBeforeMs = Ms(plan.WaitBefore),
            AutomaticAfterMs = target is { State: NodeLifeState.Up, IsMaintained: false } && kind != FenceKind.On && !needsOrder
                ? Math.Max(Ms(settings.Timing.LeaseBound), Ms(settings.Timing.Tolerance))
                : null,
            WorstCaseMs = Ms(plan.WorstCase),
            PauseMs = Ms(plan.Pause),
            Readiness = obstacle is null ? Of(readiness.Readiness) : FenceReadiness.NotReady,
            Because = obstacle is null || Of(readiness.Readiness) == FenceReadiness.NotReady
                ? DocumentMap.Optional(readiness.Because)
                : obstacle.Reason,
        };

        Contract.FencePlanStep Step(Membership.FencePlanStep step) => new(
            DocumentMap.Of(step.Action),
            step.Level.Number,
            step.Level.Devices.Count > 0 ? step.Level.Devices : devicesOfFile(target.Name, step.Level.Number),
            step.Executor?.Name,
            Ms(step.DelayLeast),
            Ms(step.DelayMost),
            Ms(step.Deadline),
            step.IsSound)
        {
            OtherExecutors = [.. step.OtherExecutors.Select(other => other.Name)],
        };

        static long Ms(TimeSpan span) => (long)Math.Ceiling(span.TotalMilliseconds);
    }

    public static FenceReadiness Of(Readiness readiness) => readiness switch
    {
        Readiness.Ready => FenceReadiness.Ready,
        Readiness.Degraded => FenceReadiness.Degraded,
        Readiness.NotReady => FenceReadiness.NotReady,
        _ => FenceReadiness.Unknown,
    };
}
