namespace Cluster.Membership.Protocol;

/// <content>What follows from the steps.</content>
public sealed partial class WorkloadRelease
{
    /// <summary>Whether the workload is still to be released.</summary>
    public bool IsOwed =>
        !IsFinished && !Has(ReleaseStepKind.PodsDeleted) && !Has(ReleaseStepKind.Skipped) && !Has(ReleaseStepKind.Refused);

    /// <summary>Whether the taint was set. A deletion implies it, since the taint's own report can be lost.</summary>
    public bool WasTainted => Has(ReleaseStepKind.Tainted) || Has(ReleaseStepKind.PodsDeleted);

    /// <summary>Whether a step is recorded.</summary>
    public bool Has(ReleaseStepKind kind) => Steps.Any(step => step.Kind == kind);
}
