using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>
/// What the other services that wait for a node mean for a choice of node. After an apply or a failure they are all claimed at
/// once, so no claim shows in time. This only orders a service's candidates, and never takes one away.
/// </summary>
internal static class WaitingServices
{
    /// <summary>The nodes of each set to which as many waiting rivals are confined as it has nodes.</summary>
    public static SortedSet<string> NodesNeededByRivals(ServiceList list, ServiceDocument service)
    {
        List<string[]> places = [.. ServicePlacement.Rivals(list, service).Where(Waits).Select(rival => PlacesOf(list, rival))];
        places.RemoveAll(nodes => nodes.Length == 0);
        return new(
            places.Where(nodes => places.Count(other => other.All(nodes.Contains)) >= nodes.Length).SelectMany(nodes => nodes),
            StringComparer.Ordinal);
    }

    /// <summary>How many other services each node holds, once those that wait and are listed earlier have chosen.</summary>
    public static SortedDictionary<string, int> LoadsBefore(ServiceList list, ServiceDocument service)
    {
        SortedDictionary<string, int> loads = new(StringComparer.Ordinal);
        foreach (ServiceHostDocument host in list.Hosts)
        {
            loads[host.Name] = list.Services.Count(other => other.Node == host.Name && other.Name != service.Name);
        }

        foreach (ServiceDocument earlier in list.Services.TakeWhile(other => other.Name != service.Name).Where(Waits))
        {
            if (list.Hosts.Where(host => host.Unavailable is null && ServicePlacement.Allows(earlier, host.Name))
                .MinBy(host => (ServicePlacement.Preference(earlier, host.Name), loads[host.Name])) is { } chosen)
            {
                loads[chosen.Name]++;
            }
        }

        return loads;
    }

    private static bool Waits(ServiceDocument service) =>
        service is { Node: null, State: not ServiceState.Failed, Definition: { Enabled: true, Unmanaged: not true } };

    private static string[] PlacesOf(ServiceList list, ServiceDocument service) =>
    [
        .. from each in ServicePlacement.Objections(list, service)
           where each.Text is null or ServicePlacement.NotChecked
           select each.Host.Name,
    ];
}
