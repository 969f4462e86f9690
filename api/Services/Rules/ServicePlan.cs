using Cluster.Api.Contract;
using Cluster.Api.Planning;

namespace Cluster.Api.Supervision;

/// <summary>What the nodes would stop, start or move for a new definition. Each step begins with its verb.</summary>
public static class ServicePlan
{
    /// <summary>Asks for running copies. The service's name, whether the node may run it, and its JSON follow.</summary>
    public const string Question = "copies ";

    /// <param name="list">The services before the change.</param>
    /// <param name="service">The service after it.</param>
    /// <param name="searches">What the supervisors have found of its resources; null where one has not answered.</param>
    public static List<string> Of(
        ServiceList list, ServiceDocument service, IReadOnlyList<(string Node, ServiceReview? Found)> searches)
    {
        if (service.Definition.Unmanaged == true)
        {
            return [];
        }

        ServiceDocument probed = AsProbed(list, service);
        List<string> candidates = service.Definition.Enabled ? ServicePlacement.Candidates(list, probed) : [];
        List<string> adopters = candidates.FindAll(node => service.Node is null && RunningOn(node).Count > 0);
        List<string> steps = [];
        foreach ((string node, ServiceReview? found) in searches.Where(each => each.Node != service.Node))
        {
            if (found?.Running is { Count: > 0 } running)
            {
                string verb = !adopters.Contains(node) ? "stop" : adopters.Count == 1 ? "adopt" : "stop or adopt";
                steps.Add($"{verb} {Listed(running)} on {node}, where it runs already");
            }

            if (found?.Undecided is not { Count: 0 })
            {
                steps.Add($"probe {Listed(found?.Undecided ?? NamesOf(service))} on {node}, which can't report now whether it "
                    + "runs there, and stop or adopt a copy");
            }
        }

        if (!service.Definition.Enabled)
        {
            return steps;
        }

        if (service.Node is { } holder)
        {
            steps.AddRange(OnHolder(list, probed, holder, candidates, RunningOn(holder)));
        }
        else if (adopters is [var adopter])
        {
            steps.AddRange(Completing(service, adopter, RunningOn(adopter)));
        }
        else if (candidates.Count > 0)
        {
            steps.Add($"start {Listed(NamesOf(service))} on {Target(service, adopters.Count > 0 ? adopters : candidates)}");
        }

        return steps;

        IReadOnlyList<string> RunningOn(string name) => searches.FirstOrDefault(each => each.Node == name).Found?.Running ?? [];
    }

    private static IEnumerable<string> OnHolder(
        ServiceList list, ServiceDocument service, string holder, List<string> candidates, IReadOnlyList<string> running)
    {
        string[] names = NamesOf(service);
        if (!ServicePlacement.Allows(service, holder) || ServicePlacement.Successor(list, service, holder) is not null)
        {
            yield return candidates.Count == 0
                ? $"stop {Listed(names)} on {holder}, although no other node can run it"
                : $"move {Listed(names)} from {holder} to {Target(service, candidates)}";
            yield break;
        }

        ServiceDocument former = list.Services.FirstOrDefault(each => each.Name == service.Name) ?? service;
        int[] origins = ServiceEdits.Origins(former.Definition.Spec.Resources!, service.Definition.Spec.Resources!);
        foreach (ResourceSpec removed in ServiceEdits.Unstopped(service))
        {
            yield return $"stop {removed.Name} on {holder}";
        }

        foreach (string step in Completing(service, holder, [.. names.Where((_, at) => origins[at] >= 0), .. running]))
        {
            yield return step;
        }

        foreach (ConditionOrder added in ConditionRules.OrdersOf(service)
            .ExceptBy(ConditionRules.OrdersOf(former).Select(ConditionRules.Identity), ConditionRules.Identity))
        {
            yield return $"move it if {holder} does not meet the condition {added.Condition.Name} and another node does";
        }
    }

    /// <summary>What follows a needed resource that does not run yet is stopped first, because it may depend on that.</summary>
    private static IEnumerable<string> Completing(ServiceDocument service, string node, IReadOnlyList<string> running)
    {
        IReadOnlyList<string> added = ServiceEdits.Unproven(service);
        int whole = NamesOf(service).TakeWhile(name => running.Contains(name) || added.Contains(name)).Count();
        return NamesOf(service).Where((name, at) => at >= whole || !running.Contains(name))
            .Select(name => $"{(running.Contains(name) ? "restart" : "start")} {name} on {node}");
    }

    /// <summary>Among equals the choice depends on the other services, which the same file may change.</summary>
    private static string Target(ServiceDocument service, List<string> candidates)
    {
        ServiceSpec spec = service.Definition.Spec;
        bool isCertain = candidates.Count == 1 || spec.Prefer?.Contains(candidates[0]) == true;
        return (isCertain ? candidates[0] : $"one of {LargeCluster.Names(candidates)}")
            + (ConditionRules.ConditionsOf(spec) is [] ? "" : ", or wherever its conditions are met");
    }

    private static ServiceDocument AsProbed(ServiceList list, ServiceDocument service) => service with
    {
        Reports =
        [
            .. from host in list.Hosts
               let known = ServicePlacement.ReportOf(service, host.Name)?.Condition
                   ?? new ServiceCondition { Phase = ServicePhase.Stopped, Revision = 0 }
               let unmet = ConditionRules.ConditionsOf(service.Definition.Spec) is [] ? null : known.Unmet
               select new ServiceReportDocument(
                   host.Name, 0, true, known with { Revision = service.Definition.Revision, Unmet = unmet }),
        ],
    };

    private static string[] NamesOf(ServiceDocument service) =>
        [.. service.Definition.Spec.Resources!.Select(each => each.Name!)];

    private static string Listed(IEnumerable<string> names) => string.Join(", ", names);
}
