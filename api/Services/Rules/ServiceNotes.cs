using Cluster.Api.Contract;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Supervision;

/// <summary>What the history says of services. The replicated state reads neither definitions nor reports.</summary>
public static class ServiceNotes
{
    /// <summary>Adds to an operator's write what it means.</summary>
    public static Command Noted(Command command, string action, string? target = null)
    {
        ServiceWrite write = command.ServiceWrite;
        command.Notes.Add(new ClusterEvent
        {
            ServiceChanged = new() { Name = write.Name, Action = action, Node = target ?? "", Who = write.Who },
        });
        return command;
    }

    /// <summary>What is new in a node's report, compared with the one that it replaces.</summary>
    public static IEnumerable<ClusterEvent> Of(ServiceDocument service, string node, ServiceReportRequest report)
    {
        ServiceReportDocument? former = service.Reports.FirstOrDefault(each => each.Node == node);
        ServiceCondition now = report.Condition;
        if (now.Problem is { } problem && ReactionTo(former?.Condition, now) is { } reaction)
        {
            // An agent's output may hold a secret, and nothing can be taken out of the archive.
            string detail = ServiceTexts.IsFailure(problem) ? ServiceTexts.WithoutQuotes(problem) : "see the supervisor's log";
            yield return new() { ServiceFailed = new() { Name = service.Name, Node = node, Action = reaction, Detail = detail } };
        }

        if (report.Holds && now.Phase == ServicePhase.Running
            && former is not { Current: true, Condition.Phase: ServicePhase.Running })
        {
            yield return new() { ServiceStarted = new() { Name = service.Name, Node = node } };
        }

        if (!report.Holds && service.Node == node && now.Spared != true
            && former is { Current: true, Condition.Phase: not ServicePhase.Stopped })
        {
            yield return new() { ServiceStopped = new() { Name = service.Name, Node = node } };
        }
    }

    /// <returns>Null if no failure is new.</returns>
    private static string? ReactionTo(ServiceCondition? former, ServiceCondition now)
    {
        // A node reports its restarts only while it holds the service, so old ones reappear with its next claim.
        bool isOld = former is { Restarts: 0 } && former.Problem == now.Problem;
        return now.Phase == ServicePhase.Blocked && former?.Phase != ServicePhase.Blocked ? "block"
            : now.FailedRound > (former?.FailedRound ?? 0) ? "give-up"
            : now.Restarts > (former?.Restarts ?? 0) && !isOld ? "restart"
            : null;
    }
}
