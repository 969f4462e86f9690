using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Supervision;

/// <summary>What an operator should know of where services could go, before a failure or a drain shows it.</summary>
public static class PlacementOutlook
{
    private const string Unmanaged = "unmanaged";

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

        ServiceHostDocument[] standbys =
        [
            .. list.Hosts.Where(host => host.Name != service.Node && host.Unavailable != ServiceProjection.Arbiter
                && ServicePlacement.Allows(service, host.Name)),
        ];
        bool isUnexplained = standbys.Any(host => host.Unavailable == ServiceProjection.NoSupervisor)
            || (standbys.Length == 0 && service.Definition.Spec.Nodes is { Count: > 1 });
        return isUnexplained
            && !ServicePlacement.Objections(list, service)
                .Any(each => each.Host.Name != service.Node && each.Text is null or ServicePlacement.NotChecked)
                ? NoDestination(list, service, service.Node!)
                : null;
    }

    /// <summary>What becomes of the services of a node once they have stopped there.</summary>
    public static IReadOnlyList<ServiceForecastDocument> Without(ServiceList list, string node)
    {
        List<ServiceForecastDocument> moves = [];
        foreach (ServiceDocument service in list.Services.Where(each => each.Node == node))
        {
            // The supervisors choose at the same time, so only a service that must be kept apart sees where another has gone.
            ServiceForecastDocument[] ofRivals =
                [.. moves.Where(move => ServicePlacement.Rivals(list, service).Any(rival => rival.Name == move.Name))];
            if (service.Definition is { Enabled: true } or { Unmanaged: true })
            {
                moves.Add(Without(Vacated(After(list, ofRivals), node, service), service, node));
            }
        }

        return moves;
    }

    /// <summary>The list once these services have moved or stopped.</summary>
    public static ServiceList After(ServiceList list, IReadOnlyList<ServiceForecastDocument> moves) => list with
    {
        Services =
        [
            .. from service in list.Services
               let move = moves.FirstOrDefault(each => each.Name == service.Name && each.Outcome != ForecastOutcomes.Waits)
               select move is null ? service : service with
               {
                   Node = move.Destination,
                   Reports = [.. service.Reports.Select(each => each.Node == service.Node ? Stopped(each) : each)],
               },
        ],
    };

    /// <summary>
    /// The list once a change of the hosts, of where services may run, or a move has taken effect. The rest of a changed
    /// definition is left out: no node has checked it yet, which says nothing of what they will find.
    /// </summary>
    public static ServiceList AfterChange(ServiceList list, ServiceList changed)
    {
        Dictionary<string, ServiceDefinition> next = changed.Services.ToDictionary(each => each.Name, each => each.Definition);
        ServiceDocument[] kept = [.. list.Services.Where(each => next.ContainsKey(each.Name))];
        list = list with { Hosts = changed.Hosts, Services = [.. kept.Select(each => WithPlaces(each, next[each.Name]))] };
        return After(
            list,
            [
                .. from service in list.Services
                   let destination = DestinationOf(service, next[service.Name])
                   where destination is not null
                   select new ServiceForecastDocument(service.Name, ForecastOutcomes.FailsOver) { Destination = destination },
            ]);

        string? DestinationOf(ServiceDocument service, ServiceDefinition wish) =>
            service.Node is { } holder && !ServicePlacement.Allows(service, holder)
                ? ServicePlacement.Destination(list, service, [holder])
                : wish.Round != service.Definition.Round ? wish.MoveTo : null;

        static ServiceDocument WithPlaces(ServiceDocument service, ServiceDefinition wish) => service with
        {
            Definition =
                service.Definition with { Spec = service.Definition.Spec with { Nodes = wish.Spec.Nodes }, Apart = wish.Apart },
        };
    }

    /// <summary>What a drain does to a service, other than moving it; null if it moves.</summary>
    public static string? WarningOf(ServiceForecastDocument move) => move.Obstacle switch
    {
        null => null,
        { Kind: Unmanaged } => $"service {move.Name} is unmanaged, so it stays, and the drain waits until you hand it back",
        var obstacle => $"service {move.Name} stops, because {obstacle.Reason}",
    };

    /// <summary>What a supervisor sees as it chooses for one of a node's services: the others wait too.</summary>
    private static ServiceList Vacated(ServiceList list, string node, ServiceDocument chosen) => list with
    {
        Hosts = [.. list.Hosts.Select(host => host.Name == node ? host with { Unavailable = "is gone" } : host)],
        Services =
            [.. list.Services.Select(each => each.Node == node && each.Name != chosen.Name ? each with { Node = null } : each)],
    };

    private static ServiceReportDocument Stopped(ServiceReportDocument report) =>
        report with { Condition = report.Condition with { Phase = ServicePhase.Stopped } };

    private static ServiceForecastDocument Without(ServiceList list, ServiceDocument service, string holder)
    {
        string name = service.Name;
        if (service.Definition.Unmanaged == true)
        {
            return Held(ForecastOutcomes.Waits, Unmanaged, "it is unmanaged", $"hand it back: clusterctl service manage {name}");
        }

        if (ServicePlacement.CopyBeside(service, holder) is { } other)
        {
            return Held(ForecastOutcomes.Waits, "copy", $"a copy may run on {other}", "see why: clusterctl service list");
        }

        return NoDestination(list, service, holder) is { } reason
            ? Held(ForecastOutcomes.Stops, "no-place", reason, "give it another node that can run it")
            : new(name, ForecastOutcomes.FailsOver) { Destination = ServicePlacement.Destination(list, service, [holder]) };

        ServiceForecastDocument Held(string outcome, string kind, string why, string remedy) =>
            new(name, outcome) { Obstacle = new(kind, why, remedy) };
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
