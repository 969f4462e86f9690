using System.Diagnostics.Metrics;
using Cluster.Api.Contract;
using Cluster.Api.Server.Cluster;

namespace Cluster.Api.Server.Metrics;

/// <summary>Services that fail over. Each has at most thirteen series, however many nodes there are.</summary>
internal static class ServiceMetrics
{
    private const string Unmanaged = "unmanaged";

    /// <param name="meter">Takes the instruments.</param>
    /// <param name="read">The document of the present scrape; null if the node did not answer.</param>
    public static void Observe(Meter meter, Func<ClusterDocument?> read)
    {
        void Gauge(string name, Func<ServiceDocument, IEnumerable<Measurement<int>>> measure, string description) =>
            meter.CreateObservableGauge(name, () => (read()?.Services ?? []).SelectMany(measure), null, description);

        Gauge(
            "cluster.service.state",
            States,
            "1 for a service's state: stopped, pending, starting, running, stopping, awaits-fencing, blocked, failed, "
                + "unmanaged; else 0");
        Gauge("cluster.service.enabled", Enabled, "1 while a service is to run; 0 while an operator has it stopped or unmanaged");
        Gauge("cluster.service.holder", Holder, "Always 1: the node that holds a service, or whose fencing it waits for");
        Gauge("cluster.service.restarts", Restarts, "Recent restarts of a service on its node; ten healthy minutes reset it");
        Gauge(
            "cluster.service.supervised",
            Supervised,
            "1 while the node that holds a service runs a supervisor; absent without a holder, and while it awaits fencing");
    }

    private static IEnumerable<Measurement<int>> States(ServiceDocument service) =>
        from word in Enum.GetValues<ServiceState>().Select(state => Advice.Word(state)).Append(Unmanaged)
        let present = service.Unmanaged == true ? Unmanaged : Advice.Word(service.State)
        select new Measurement<int>(word == present ? 1 : 0, Name(service), Label("state", word));

    private static IEnumerable<Measurement<int>> Enabled(ServiceDocument service) =>
        [new Measurement<int>(service.Definition is { Enabled: true, Unmanaged: not true } ? 1 : 0, Name(service))];

    private static IEnumerable<Measurement<int>> Holder(ServiceDocument service) =>
        service.Node is { } node ? [new Measurement<int>(1, Name(service), Label("node", node))] : [];

    private static IEnumerable<Measurement<int>> Restarts(ServiceDocument service) =>
    [
        new Measurement<int>(
            service.Reports.Where(report => report.Node == service.Node).Sum(report => report.Condition.Restarts), Name(service)),
    ];

    private static IEnumerable<Measurement<int>> Supervised(ServiceDocument service) =>
        service is { Node: { } node, State: not ServiceState.AwaitsFencing }
            ? [new Measurement<int>(service.Supervised ? 1 : 0, Name(service), Label("node", node))]
            : [];

    // Not "service": scrapers often give their targets a label of that name, which would take the place of this one.
    private static KeyValuePair<string, object?> Name(ServiceDocument service) => Label("name", service.Name);

    private static KeyValuePair<string, object?> Label(string name, string value) => new(name, value);
}
