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
    public static FencePlanDocument? Plan(ClusterState state, ForecastFacts facts, string name, FenceKind kind)
    {
        if (state.Nodes.FirstOrDefault(record => record.Name == name) is not { } target)
        {
            return null;
        }

        FencePlan plan = new FencePlanner(state, facts.Settings, facts.Leader).Plan(target, kind);
        TargetReadiness readiness = state.ReadinessOf(target.Id);
        FailoverForecast forecast = facts.On(state);
        FailoverObstacle? obstacle = kind == FenceKind.On ? null : forecast.ObstacleOf(target);
        FailureForecast? hang =
            kind != FenceKind.On && target.State == NodeLifeState.Up ? forecast.Of(target, NodeFailure.Hang) : null;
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
            AutomaticAfterMs =
                hang is { Silence: { } silence, NoFence: not { Kind: FailoverObstacle.Maintenance } } ? Ms(silence) : null,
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
            step.Level.Devices.Count > 0
                ? step.Level.Devices
                : [.. facts.FileDevices(name).Where(device => device.Level == step.Level.Number).Select(device => device.Name)],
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
