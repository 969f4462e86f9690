using Cluster.Api.Contract;

namespace Cluster.Api.Planning.Supervision;

/// <summary>What an operator should know of where services could go, before a failure or a drain shows it.</summary>
public static class PlacementOutlook
{
    /// <summary>
    /// What is wrong with the placement of a running service; null if nothing is. A standby that is down, drained or unfit has an
    /// item of its own in the status, and a service that is allowed on one node is meant to have no standby.
    /// </summary>
    public static string? ProblemOf(ServiceList list, ServiceDocument service)
    {
        if (ServicePlacement.Rivals(list, service).FirstOrDefault(each => each.Node == service.Node) is { } rival)
        {
            return $"it shares {service.Node} with {rival.Name} until another node can take one of them";
        }

        if (service.Definition.Apart?.Except(list.Services.Select(each => each.Name)).FirstOrDefault() is { } unknown)
        {
            return $"it is to be kept apart from {unknown}, but there is no such service";
        }

        return list.Hosts.Any(host => host.Unavailable == ServiceProjection.NoSupervisor && host.Name != service.Node
                && ServicePlacement.Allows(service, host.Name))
            && !ServicePlacement.Objections(list, service)
                .Any(each => each.Host.Name != service.Node && each.Text is null or ServicePlacement.NotChecked)
                ? NoDestination(list, service, service.Node!)
                : null;
    }

    /// <summary>What a drain of the node does to its services, other than moving them; null if all move.</summary>
    public static string? OfDrain(ServiceList list, string node)
    {
        string[] texts =
        [
            .. from service in list.Services
               where service.Node == node
               let text = service.Definition switch
               {
                   { Unmanaged: true } => "is unmanaged, so it stays, and the drain waits until you hand it back",
                   { Enabled: true } when NoDestination(list, service, node) is { } reason => $"stops, because {reason}",
                   _ => null,
               }
               where text is not null
               select $"service {service.Name} {text}",
        ];
        return texts.Length == 0 ? null : LargeCluster.Names(texts, ". ");
    }

    private static string? NoDestination(ServiceList list, ServiceDocument service, string holder)
    {
        if (ServicePlacement.Destination(list, service, [holder]) is not null)
        {
            return null;
        }

        // The text of a failure may quote an agent, and the status has it elsewhere.
        string[] reasons =
        [
            .. from each in ServicePlacement.Objections(list, ServicePlacement.Afresh(service))
               let report = ServicePlacement.ReportOf(service, each.Host.Name)
               where each.Host.Name != holder
               select $"{each.Host.Name} {each.Text ?? ServicePlacement.Lack(report!.Condition) ?? "has failed"}",
        ];
        return $"no other node can run it{(reasons.Length == 0 ? "" : $": {LargeCluster.Names(reasons, "; ")}")}";
    }
}
