using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Server.Cluster;

/// <summary>Services that do not run as they should, or that would not survive the next failure.</summary>
internal static class ServiceAdvice
{
    public static IEnumerable<AttentionDocument> Of(ClusterDocument view) => (view.Services ?? []).SelectMany(About);

    public static IEnumerable<AttentionDocument> About(ServiceDocument service) =>
        new[]
        {
            HeldUp(service), Failures(service), Standbys(service), Placement(service), Degraded(service), Unsupervised(service),
        }.OfType<AttentionDocument>();

    private static AttentionDocument? HeldUp(ServiceDocument service) => service.State switch
    {
        ServiceState.Blocked => Advice.Serious(
            AttentionCauses.ServiceBlocked,
            service.Name,
            $"service {service.Name} can't be stopped",
            service.Detail,
            "stop the resource by hand, so that the next try succeeds, or fence that node"),
        ServiceState.Failed => Advice.Serious(
            AttentionCauses.ServiceFailed,
            service.Name,
            $"service {service.Name} has failed, and is stopped",
            service.Detail,
            $"{Repair(service)}, then {(service.Definition.Spec.Retry == false ? "" : "wait a minute for the next try, or ")}"
                + $"run: clusterctl service start {service.Name}"),
        _ when service.Unmanaged == true => Advice.Warning(
            AttentionCauses.ServiceUnmanaged,
            service.Name,
            $"service {service.Name} is unmanaged",
            service.Detail ?? "it is not checked, does not fail over, and holds up a drain of its node and 'clusterctl shutdown'",
            $"when your work is done, run: clusterctl service manage {service.Name}"),
        ServiceState.Running when service.Detail is not null && ServiceEdits.ReportOfHolder(service) is { Incomplete: true } own
            && ServicePlacement.Lack(own) is null => Advice.Warning(
            AttentionCauses.ServiceDegraded,
            service.Name,
            $"service {service.Name} runs, but not as it is defined",
            service.Detail,
            ServiceEdits.IsRemovalStuck(service)
                ? "if the stop keeps failing, end the removed resource by hand, and apply the file again with --force"
                : $"{Repair(service)}, or take the added resource out of the file and apply it again"),
        ServiceState.Running when service.Detail is not null => Advice.Serious(
            AttentionCauses.ServiceUnmet,
            service.Name,
            $"service {service.Name} runs where its clients may not reach it",
            service.Detail,
            Explain(service) ?? "restore the link or the condition on one of its nodes"),
        ServiceState.AwaitsFencing => Advice.Serious(
            AttentionCauses.ServiceWaiting,
            service.Name,
            $"service {service.Name} waits for fencing",
            service.Detail,
            "it continues once that machine is off or has rebooted, or is confirmed off").InProgress(),
        _ when service.Detail is not null => Advice.Serious(
            AttentionCauses.ServiceWaiting,
            service.Name,
            $"service {service.Name} is waiting",
            service.Detail,
            ServiceEdits.ReportOfHolder(service) is { Phase: ServicePhase.Starting, Restarts: > 0 }
                ? Repair(service)
                : Explain(service) ?? "if that lasts, read 'journalctl -u cluster-services' on the nodes that are named"),
        _ => null,
    };

    // The output of a condition's check is in no log.
    private static string? Explain(ServiceDocument service) => (
        from report in service.Reports
        where report.Current
        let check = ConditionRules.CheckOf(service.Definition.Spec, report.Condition)
        where check is not null
        select $"for the reason, run on {report.Node}: {check}").FirstOrDefault();

    private static string Repair(ServiceDocument service) =>
        $"before you mount or start any part of it by hand, run: clusterctl service unmanage {service.Name}; "
        + "otherwise fix the cause";

    private static AttentionDocument? Failures(ServiceDocument service)
    {
        ServiceReportDocument[] failed = [.. service.Reports.Where(report => ServicePlacement.HasFailed(service, report))];
        return failed.Length == 0 || service.State != ServiceState.Running ? null : Advice.Warning(
            AttentionCauses.ServiceFailed,
            service.Name,
            $"service {service.Name} has failed on {Advice.Few([.. failed.Select(report => report.Node)])}",
            failed[0].Condition.Problem,
            $"fix the cause, then allow it there again: clusterctl service start {service.Name}");
    }

    private static AttentionDocument? Standbys(ServiceDocument service)
    {
        ServiceReportDocument[] unfit =
            [.. service.Reports.Where(report => report.Current && ServicePlacement.Lack(report.Condition) is not null)];
        return unfit.Length == 0 || service is not { State: ServiceState.Running, Detail: null } ? null : Advice.Warning(
            AttentionCauses.ServiceUnmet,
            service.Name,
            $"service {service.Name} would not work on {Advice.Few([.. unfit.Select(report => report.Node)])}",
            $"{unfit[0].Node} {ServicePlacement.Lack(unfit[0].Condition)}",
            Explain(service) ?? "restore that there, or leave the node out of the service's 'nodes'");
    }

    private static AttentionDocument? Placement(ServiceDocument service) =>
        service.PlacementProblem is null ? null : Advice.Warning(
            AttentionCauses.ServiceUnmet,
            service.Name,
            $"service {service.Name} can't be placed as it is defined",
            service.PlacementProblem,
            "on a node that is to run it, run: systemctl enable --now cluster-services; or correct its 'nodes' or 'apart'");

    private static AttentionDocument? Degraded(ServiceDocument service) =>
        service is { State: ServiceState.Running, Node: { } node }
        && ServicePlacement.ReportOf(service, node)?.Condition.Degraded == true
            ? Advice.Warning(
                AttentionCauses.ServiceDegraded,
                service.Name,
                $"service {service.Name} is degraded on {node}",
                "an agent reports that its resource runs, but is more likely to fail",
                $"for the resource and the reason, read 'journalctl -u cluster-services' on {node}")
            : null;

    private static AttentionDocument? Unsupervised(ServiceDocument service) =>
        service is { Node: { } node, Supervised: false, State: not ServiceState.AwaitsFencing }
            ? Advice.Warning(
                AttentionCauses.ServiceUnsupervised,
                service.Name,
                $"service {service.Name} has no supervisor on {node}",
                "it is not checked, and can't be stopped or moved",
                $"on {node}, run: systemctl restart cluster-services")
            : null;
}
