using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Contract;
using Cluster.Consensus;
using Cluster.Membership;
using SavedService = Cluster.Membership.Protocol.SavedService;

namespace Cluster.Api.Planning.Supervision;

/// <summary>Copies the services out of the replicated state, as operators and supervisors read them.</summary>
public static class ServiceProjection
{
    /// <summary>Why an arbiter is unavailable.</summary>
    public const string Arbiter = "is an arbiter";

    public static ServiceList Of(ClusterState state, string answeredBy)
    {
        ServiceHostDocument[] hosts = [.. state.Nodes.Select(node => Host(node, state))];
        ServiceDocument[] services = [.. state.Services.Select(saved => Service(saved, state, hosts)).OfType<ServiceDocument>()];
        var list = new ServiceList(answeredBy, state.AppliedIndex.Value, services, hosts);
        return list with { Services = [.. services.Select(service => Judged(service, list))] };
    }

    private static ServiceHostDocument Host(NodeRecord node, ClusterState state)
    {
        GroupRecord? group = state.FindGroup(ServiceNames.SupervisorGroup);
        ulong? supervisor = group?.Members.LastOrDefault(each => each.Member.Node == node.Id)?.Member.Id.Value;
        bool isSilent = group is not null && group.Departed.Any(each => !each.Clean && each.Member.Node == node.Id);
        return new ServiceHostDocument
        {
            Id = node.Id.Value,
            Name = node.Name,
            Incarnation = node.Incarnation.Value,
            TakesServices = !node.IsDraining && !node.IsArbiter,
            Consents = supervisor is not null || isSilent,
            Supervisor = supervisor,
            OnlyFabricFencing = state.Topology.OnlyCutsOff(node),
            Unavailable = node switch
            {
                { State: not NodeLifeState.Up } => "is not up",
                { IsArbiter: true } => Arbiter,
                { IsDraining: true } => "is drained",
                { IsSuspect: true } => "is suspect",
                { AwaitsUnfencing: true } => "is not unfenced yet",
                _ when state.OpenOperation(node.Id, node.Incarnation) is not null => "is being fenced",
                _ when supervisor is null => isSilent ? "has a hung supervisor" : "runs no supervisor",
                _ => null,
            },
        };
    }

    private static ServiceDocument? Service(SavedService saved, ClusterState state, ServiceHostDocument[] hosts)
    {
        if (Read(saved.Value, ApiJson.Default.ServiceDefinition) is not { } definition)
        {
            return null;
        }

        List<ServiceReportDocument> reports = [];
        foreach (var report in saved.Reports)
        {
            if (state.FindNode(new NodeId(report.Node)) is { } node
                && Read(report.Value, ApiJson.Default.ServiceCondition) is { } condition)
            {
                bool mayRun = node.State is NodeLifeState.Up or NodeLifeState.Down;
                reports.Add(new(node.Name, report.Version, mayRun && node.Incarnation.Value == report.Incarnation, condition));
            }
        }

        GroupRecord? group = state.FindGroup(ServiceNames.GroupOf(saved.Name));
        GroupMember? unproven = group?.Departed.FirstOrDefault(each => !each.Clean)?.Member;
        string? holder = (group?.Members.FirstOrDefault()?.Member ?? unproven)?.NodeName;
        return new ServiceDocument
        {
            Name = saved.Name,
            Url = $"/v1/services/{saved.Name}",
            State = unproven is null ? ServiceState.Pending : ServiceState.AwaitsFencing,
            Detail = unproven is null ? null
                : state.FindNode(unproven.Node) is { State: NodeLifeState.Fenced }
                    ? $"{unproven.NodeName} is only cut off from its storage or network, and may still run it"
                : $"{unproven.NodeName} may still run it",
            Node = holder,
            Supervised = hosts.Any(host => host.Name == holder && host.Supervisor is not null),
            Definition = definition,
            Version = saved.Version,
            Who = saved.Who,
            ChangedAt = DateTimeOffset.FromUnixTimeMilliseconds(saved.ChangedAtUnixMs).UtcDateTime,
            Reports = reports,
        };
    }

    private static ServiceDocument Judged(ServiceDocument service, ServiceList list)
    {
        (ServiceState state, string? detail) = StateOf(service, list);
        return service with { State = state, Detail = detail };
    }

    private static (ServiceState State, string? Detail) StateOf(ServiceDocument service, ServiceList list)
    {
        if (service.State == ServiceState.AwaitsFencing)
        {
            return (service.State, service.Detail);
        }

        if (service.Reports.FirstOrDefault(each => each is { Current: true, Condition.Phase: ServicePhase.Blocked }) is { } stuck)
        {
            return (ServiceState.Blocked, $"on {stuck.Node}, {stuck.Condition.Problem}");
        }

        string? copy = ServicePlacement.CopyBeside(service, service.Node) is { } node ? $"a copy may run on {node}" : null;
        if (service.Node is { } holder)
        {
            return ServicePlacement.ReportOf(service, holder)?.Condition.Phase switch
            {
                ServicePhase.Running => (ServiceState.Running, null),
                ServicePhase.Stopping => (ServiceState.Stopping, null),
                _ => (ServiceState.Starting, copy),
            };
        }

        if (!service.Definition.Enabled)
        {
            return (copy is null ? ServiceState.Stopped : ServiceState.Stopping, copy);
        }

        if (ServicePlacement.Unchecked(list, service) is { } silent)
        {
            return (ServiceState.Pending, $"{silent} has not checked for a running copy yet");
        }

        if (copy is not null || ServicePlacement.Candidates(list, service).Count > 0)
        {
            return (ServiceState.Pending, copy);
        }

        ServiceHostDocument[] allowed = [.. list.Hosts.Where(host => ServicePlacement.Allows(service, host.Name))];
        bool hasFailed = allowed.Any(host => ServicePlacement.HasFailed(service, host.Name));
        string reasons = string.Join("; ", allowed.Select(host => $"{host.Name} {ServicePlacement.Objection(service, host)}"));
        return (hasFailed ? ServiceState.Failed : ServiceState.Pending, $"no node can run it: {reasons}");
    }

    // A value that this release can't read hides its service, which then keeps its claim and is left alone.
    private static T? Read<T>(string value, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(value, type);
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
