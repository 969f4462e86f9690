using Cluster.Api.Contract;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Cluster;

/// <summary>Releases of workloads as documents.</summary>
internal static class ReleaseProjection
{
    public static ReleaseStepDocument[]? StepsOf(WorkloadRelease? release) => release?.Steps
        .Select(step => new ReleaseStepDocument(Advice.Word(step.Kind), DocumentMap.Time(step.AtUnixMs), step.Detail))
        .ToArray();

    public static WorkloadReleaseData Of(WorkloadReleaseEvent step, ulong epoch) =>
        new(step.Operation, step.Name, Advice.Word(step.Step), step.Detail) { Epoch = epoch };

    public static WorkloadDocument? PendingOf(NodeRecord node, FenceOperation? latest)
    {
        if (latest is not { Release: { } release } operation)
        {
            return null;
        }

        ulong id = operation.Id.Value;
        ReleaseStep last = release.Steps.Last(step => step.Kind != ReleaseStepKind.PoweredOn);
        string? delay = last.Kind == ReleaseStepKind.Delayed ? last.Detail : null;
        if (release.IsOwed)
        {
            string? overdue = release.Has(ReleaseStepKind.PoweredOn) ? "no member did it before the power-on" : null;
            return new(id, WorkloadDocument.Owed, delay ?? overdue);
        }

        if (node.State == NodeLifeState.Up)
        {
            return new(id, WorkloadDocument.Tainted, delay);
        }

        return release.Steps.FirstOrDefault(step => step.Kind == ReleaseStepKind.Refused) is { } refusal
            ? new(id, WorkloadDocument.Refused, refusal.Detail)
            : null;
    }
}
