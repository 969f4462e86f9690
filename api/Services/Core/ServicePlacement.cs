using Cluster.Api.Contract;

namespace Cluster.Api.Supervision;

/// <summary>Where a service should run. Nodes that read different lists may disagree; the claim then decides.</summary>
public static class ServicePlacement
{
    /// <summary>The objection to a node whose supervisor has not reported on the present resources.</summary>
    public const string NotChecked = "has not checked for a running copy yet";

    public static ServiceReportDocument? ReportOf(ServiceDocument service, string node) =>
        service.Reports.FirstOrDefault(report => report.Node == node);

    public static bool Allows(ServiceDocument service, string node) => service.Definition.Spec.Nodes?.Contains(node) ?? true;

    public static bool HasFailed(ServiceDocument service, ServiceReportDocument? report) =>
        report?.Condition.FailedRound == service.Definition.Round;

    /// <summary>Why a node can't start the service now, to follow the node's name; null if it can.</summary>
    public static string? Objection(ServiceList list, ServiceDocument service, ServiceHostDocument host) =>
        Allows(service, host.Name)
            ? Objection(service, host, ReportOf(service, host.Name), [.. Rivals(list, service)])
            : "is not among its nodes";

    /// <summary>The services with which it may share no node. One of the two names the other.</summary>
    public static IEnumerable<ServiceDocument> Rivals(ServiceList list, ServiceDocument service) => list.Services.Where(other =>
        other.Name != service.Name
        && (service.Definition.Apart?.Contains(other.Name) == true || other.Definition.Apart?.Contains(service.Name) == true));

    /// <summary>Where a service would start if these nodes failed or were drained; null if no node could run it.</summary>
    public static string? Destination(ServiceList list, ServiceDocument service, IReadOnlyCollection<string> without) =>
        Candidates(list, service).Concat(service.Definition.Spec.Retry == false ? [] : RetryOrder(list, service))
            .FirstOrDefault(node => !without.Contains(node) && ReportOf(service, node)?.Condition.Unusable is null);

    /// <summary>Whether another node than the holder can start the service, and lacks nothing for it.</summary>
    public static bool HasRefuge(ServiceList list, ServiceDocument service, string? holder) =>
        Candidates(list, service).Exists(node => node != holder && Lack(ReportOf(service, node)!.Condition) is null);

    /// <summary>Whether a question to the node's supervisor is worth waiting for.</summary>
    public static bool IsResponsive(ServiceHostDocument host) => host.Responsive ?? host.Unavailable is null;

    /// <summary>The objection of each node that the service allows.</summary>
    public static IEnumerable<(ServiceHostDocument Host, string? Text)> Objections(ServiceList list, ServiceDocument service)
    {
        SortedDictionary<string, ServiceReportDocument> reports = ByNode(service);
        List<ServiceDocument> rivals = [.. Rivals(list, service)];
        return list.Hosts.Where(host => Allows(service, host.Name))
            .Select(host => (host, Objection(service, host, reports.GetValueOrDefault(host.Name), rivals)));
    }

    /// <summary>The condition, program or carrier that a node lacks, to follow the node's name; null if there is none.</summary>
    public static string? Lack(ServiceCondition condition) =>
        condition.Unmet is { } names ? $"does not meet the condition {names}"
        : condition.Unusable is { } resource ? $"lacks a working program, unit, disk or secret for {resource}"
        : condition.NoCarrier == true ? "has no carrier for the address"
        : null;

    /// <summary>The service as a start would leave it: without its failures and its last move.</summary>
    public static ServiceDocument Afresh(ServiceDocument service) =>
        service with { Definition = service.Definition with { Round = ulong.MaxValue, MoveTo = null } };

    /// <summary>The nodes that can try a failed service again. The one whose last report is oldest comes first.</summary>
    public static List<string> RetryOrder(ServiceList list, ServiceDocument service) =>
        [.. Candidates(list, Afresh(service)).OrderBy(node => ReportOf(service, node)?.Version)];

    /// <summary>
    /// The nodes that can start it, best first. What counts, in this order: a carrier, being a move's target, having all
    /// programs, leaving room for its rivals, a link that has settled, the preference, and having few services.
    /// </summary>
    public static List<string> Candidates(ServiceList list, ServiceDocument service)
    {
        string? target = PendingMove(service);
        SortedDictionary<string, ServiceReportDocument> reports = ByNode(service);
        SortedSet<string> needed = WaitingServices.NodesNeededByRivals(list, service);
        SortedDictionary<string, int> loads = WaitingServices.LoadsBefore(list, service);
        return
        [
            .. Objections(list, service).Where(each => each.Text is null).Select(each => each.Host)
                .OrderBy(host => reports[host.Name].Condition.NoCarrier == true)
                .ThenBy(host => host.Name != target)
                .ThenBy(host => reports[host.Name].Condition.Unusable is not null)
                .ThenBy(host => needed.Contains(host.Name))
                .ThenBy(host => reports[host.Name].Condition.Settling == true)
                .ThenBy(host => Preference(service, host.Name))
                .ThenBy(host => loads[host.Name])
                .Select(host => host.Name),
        ];
    }

    /// <summary>The node for which a healthy holder gives the service up; null if it keeps it.</summary>
    public static string? Successor(ServiceList list, ServiceDocument service, string holder)
    {
        ServiceDefinition definition = service.Definition;
        if (Rivals(list, service).Any(rival => rival.Node == holder && !GivesWay(list, rival, service, holder)
                && ReportOf(rival, holder)?.Condition is { Phase: ServicePhase.Running } or { Unmanaged: true })
            && IsAlone(list, service, holder) && Refuge(list, service) is { } refuge)
        {
            return refuge;
        }

        if (definition.MoveTo == holder || (definition.MoveTo is null && definition.Spec.Failback != true))
        {
            return null;
        }

        // While a copy may run elsewhere, no node could start it again.
        return IsAlone(list, service, holder)
            && Candidates(list, service).FirstOrDefault() is { } best
            && (best == PendingMove(service)
                || (definition.Spec.Failback == true && Preference(service, best) < Preference(service, holder)
                    && ReportOf(service, best)?.Condition is { NoCarrier: null, Settling: null }))
            ? best
            : null;
    }

    /// <summary>A node whose check the first start of these resources waits for; null if there is none.</summary>
    public static string? Unchecked(ServiceList list, ServiceDocument service) =>
        IsNew(service) ? Unprobed(list, service) : null;

    /// <summary>A node with a supervisor that has not probed this revision; null if there is none.</summary>
    public static string? Unprobed(ServiceList list, ServiceDocument service, Func<ServiceHostDocument, bool>? counts = null)
    {
        SortedDictionary<string, ServiceReportDocument> reports = ByNode(service);
        return list.Hosts.FirstOrDefault(host =>
            host.Consents && !HasChecked(service, reports.GetValueOrDefault(host.Name)) && counts?.Invoke(host) != false)?.Name;
    }

    /// <summary>Whether a live supervisor is still probing after an edit, so that a start would wait for it.</summary>
    public static bool IsProbing(ServiceList list, ServiceDocument service) =>
        Unprobed(list, service, host => IsResponsive(host) && ReportOf(service, host.Name) is { Current: true }) is not null;

    /// <summary>A node other than <paramref name="node"/> on which a resource may run; null if there is none.</summary>
    public static string? CopyBeside(ServiceDocument service, string? node) => service.Reports
        .FirstOrDefault(report => report.Node != node && report is { Current: true, Condition.Phase: not ServicePhase.Stopped })
        ?.Node;

    /// <summary>Whether all nodes have looked for a copy, and none but the holder may have one.</summary>
    public static bool IsAlone(ServiceList list, ServiceDocument service, string holder) =>
        Unchecked(list, service) is null && !IsProbing(list, service) && CopyBeside(service, holder) is null;

    /// <summary>Whether no node has held this revision yet.</summary>
    internal static bool IsNew(ServiceDocument service) =>
        service.Reports.All(report => report.Condition.HeldRound < service.Definition.Revision);

    /// <summary>Whether the node leaves a copy alone. It takes the place of a claim while the supervisor restarts.</summary>
    internal static bool IsSparedOn(ServiceDocument service, string node) =>
        ReportOf(service, node) is { Current: true, Condition.Spared: true };

    internal static int Preference(ServiceDocument service, string node) =>
        service.Definition.Spec.Prefer?.TakeWhile(each => each != node).Count() ?? 0;

    /// <summary>Of two services that an edit has found on one node, the later by name moves, unless only the other can.</summary>
    private static bool GivesWay(ServiceList list, ServiceDocument service, ServiceDocument rival, string holder) =>
        service.Definition.Unmanaged != true
        && (!service.Definition.Enabled
            || (string.CompareOrdinal(service.Name, rival.Name) > 0 && IsAlone(list, service, holder)
                && Refuge(list, service) is not null));

    /// <summary>A service that runs is not stopped for a node on which it would not work.</summary>
    private static string? Refuge(ServiceList list, ServiceDocument service) =>
        Candidates(list, service).FirstOrDefault() is { } best && Lack(ReportOf(service, best)!.Condition) is null ? best : null;

    private static string? Objection(
        ServiceDocument service, ServiceHostDocument host, ServiceReportDocument? report, List<ServiceDocument> rivals) =>
        report switch
        {
            _ when HasFailed(service, report) => $"has failed ({report!.Condition.Problem})",
            _ when host.Unavailable is not null => host.Unavailable,
            _ when !HasChecked(service, report) => NotChecked,
            { Condition.Leaving: true } => "is stopping its services",
            { Condition.Unmet: not null } => Lack(report.Condition),
            _ when service.SoleCopy is { } writer && writer != host.Name => $"lacks the data that {writer} has written alone",
            _ when rivals.Find(each => each.Node == host.Name || IsSparedOn(each, host.Name)) is { } rival =>
                $"holds {rival.Name}, from which it is kept apart",
            _ => null,
        };

    private static bool HasChecked(ServiceDocument service, ServiceReportDocument? report) =>
        report is { Current: true } && report.Condition.Revision == service.Definition.Revision;

    private static SortedDictionary<string, ServiceReportDocument> ByNode(ServiceDocument service)
    {
        SortedDictionary<string, ServiceReportDocument> reports = new(StringComparer.Ordinal);
        foreach (ServiceReportDocument report in service.Reports)
        {
            reports.TryAdd(report.Node, report);
        }

        return reports;
    }

    private static string? PendingMove(ServiceDocument service) =>
        service.Reports.Any(report => report.Condition.HeldRound >= service.Definition.Round) ? null : service.Definition.MoveTo;
}
