using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Whether a fence would help a service that its holder can't stop (L8).</summary>
public static class FenceBenefit
{
    /// <summary>
    /// Another node must be able to run the service. One that is to stay stopped gains nothing but its stop, which is not worth
    /// the outage of another service that only the holder can run.
    /// </summary>
    public static bool Helps(ServiceList list, ServiceDocument service) =>
        CanMove(list, service)
        && (service.Definition.Enabled
            || list.Services.All(other => other.Node != service.Node || !other.Definition.Enabled || CanMove(list, other)));

    private static bool CanMove(ServiceList list, ServiceDocument service) =>
        ServicePlacement.Candidates(list, service)
            .Exists(node => node != service.Node && ServicePlacement.ReportOf(service, node)!.Condition.Unusable is null);
}
