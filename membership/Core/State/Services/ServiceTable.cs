using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>What operators and supervisors have written of each service. A write names the version that it replaces.</summary>
internal sealed class ServiceTable(StateContext context, NodeTable nodes, GroupTable groups, ServiceClaims claims)
{
    private const int MaxValue = 16 * 1024;
    private const int MaxReport = 4 * 1024;

    private readonly SortedDictionary<string, SavedService> _services = new(StringComparer.Ordinal);

    public IReadOnlyCollection<SavedService> All => _services.Values;

    public SavedService? Find(string name) => _services.GetValueOrDefault(name);

    public CommandOutcome Write(ServiceWrite write)
    {
        ServiceWrite[] all = context.FeatureLevel >= FeatureLevels.Rules ? [write, .. write.Together] : [write];
        if (all.DistinctBy(each => each.Name).Count() < all.Length)
        {
            return context.Refused(OutcomeCode.Malformed, "one command writes a service only once");
        }

        int count = _services.Count;
        foreach (ServiceWrite each in all)
        {
            if (Refusal(each, count) is { } refusal)
            {
                return refusal;
            }

            count += each.Value.Length == 0 || _services.ContainsKey(each.Name) ? 0 : 1;
        }

        Array.ForEach(all, Store);
        return context.Accepted();
    }

    private CommandOutcome? Refusal(ServiceWrite write, int count)
    {
        if (!ServiceNames.IsName(write.Name) || write.Who.Length == 0 || write.Value.Length > MaxValue)
        {
            return context.Refused(
                OutcomeCode.Malformed,
                $"a service needs a name ({ServiceNames.Rule}), its author's name, and at most {MaxValue} characters");
        }

        SavedService? known = _services.GetValueOrDefault(write.Name);
        if (write.BasedOn != (known?.Version ?? 0))
        {
            return context.Refused(OutcomeCode.Conflict, $"service {write.Name} was changed meanwhile; try again");
        }

        // A node that has left can't be confirmed as stopped, so a removal is the way out if its machine is lost.
        if (known?.Reports.FirstOrDefault(each => nodes.Find(new NodeId(each.Node)) is { } node && node.MayRunCopy(each)
            && (write.OnlyIfFree || (write.Value.Length == 0 && node.State != NodeLifeState.Left))) is { } copy)
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"service {write.Name} may be running on {nodes.Find(new NodeId(copy.Node))!.Name}; start that node's "
                + "supervisor, hand the service back if it is unmanaged, and stop it first");
        }

        if ((write.OnlyIfFree || write.Value.Length == 0)
            && groups.Find(ServiceNames.GroupOf(write.Name)) is { Phase: not GroupPhase.Empty })
        {
            return context.Refused(
                OutcomeCode.WrongState,
                $"service {write.Name} may be running; stop it first with 'clusterctl service stop {write.Name} --wait'");
        }

        return known is null && write.Value.Length > 0 && count >= ServiceNames.MaxServices
            ? context.Refused(
                OutcomeCode.Conflict, $"the limit of {ServiceNames.MaxServices} services is reached; remove one first")
            : null;
    }

    private void Store(ServiceWrite write)
    {
        if (write.Value.Length == 0)
        {
            // A later service of this name starts afresh.
            groups.Find(ServiceNames.GroupOf(write.Name))?.NoteWorking();
            _services.Remove(write.Name);
            return;
        }

        SavedService service = Find(write.Name) ?? new SavedService { Name = write.Name };
        service.Version = context.Index.Value;
        service.Value = write.Value;
        service.Who = write.Who;
        service.ChangedAtUnixMs = context.AtUnixMs;
        _services[write.Name] = service;
    }

    /// <summary>
    /// An accepted report voids all of that node's reports that are still under way. So no delayed release, also of a supervisor
    /// that has died, can take away a claim that was confirmed after it was sent.
    /// </summary>
    public CommandOutcome Report(ServiceReport report)
    {
        if (report.Value.Length > MaxReport || report.FenceReason.Length > MaxReport)
        {
            return context.Refused(OutcomeCode.Malformed, $"a report on a service has at most {MaxReport} characters");
        }

        if (_services.GetValueOrDefault(report.Name) is not { } service)
        {
            return context.Refused(OutcomeCode.NotFound, $"there is no service {report.Name}");
        }

        if (nodes.Find(new NodeId(report.Node)) is not { State: NodeLifeState.Up } node
            || node.Incarnation.Value != report.Incarnation)
        {
            return context.Refused(OutcomeCode.Stale, $"incarnation {report.Incarnation} of node {report.Node} is not up");
        }

        if (report.BasedOn != (service.Reports.FirstOrDefault(each => each.Node == report.Node)?.Version ?? 0))
        {
            return context.Refused(OutcomeCode.Conflict, $"another report of {node.Name} came first; read the service again");
        }

        if (claims.Decide(report, node, service.Version) is { } refusal)
        {
            return refusal;
        }

        bool spares = report.SparesCopy && context.FeatureLevel >= FeatureLevels.Rules;
        SavedServiceReport own = new()
        {
            Node = report.Node,
            Incarnation = report.Incarnation,
            Version = context.Index.Value,
            Value = report.Value,
            SparesCopy = spares,
            BootId = spares ? node.BootId : "",
        };
        SavedServiceReport[] reports =
        [
            .. service.Reports.Where(each => each.Node != own.Node && nodes.Find(new NodeId(each.Node)) is not null)
                .Append(own).OrderBy(each => each.Node),
        ];
        service.Reports.Clear();
        service.Reports.AddRange(reports);
        return context.Accepted();
    }

    public void Save(SavedState saved) => saved.Services.AddRange(_services.Values);

    public void Restore(SavedState saved)
    {
        _services.Clear();
        foreach (SavedService service in saved.Services)
        {
            _services.Add(service.Name, service);
        }
    }
}
