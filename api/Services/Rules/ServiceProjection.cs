using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Consensus;
using Cluster.Membership;
using SavedService = Cluster.Membership.Protocol.SavedService;

namespace Cluster.Api.Supervision;

/// <summary>Copies the services out of the replicated state, as operators and supervisors read them.</summary>
public static class ServiceProjection
{
    /// <summary>Why an arbiter is unavailable.</summary>
    public const string Arbiter = "is an arbiter";

    /// <summary>Why a drained node is unavailable.</summary>
    public const string Drained = "is drained";

    /// <summary>Why a node is unavailable whose supervisor is in no group.</summary>
    public const string NoSupervisor = "runs no supervisor";

    private const string NotUp = "is not up";

    public static ServiceList Of(ClusterState state, string answeredBy) => Copy(state, answeredBy).Value;

    /// <summary>Only copies. The first reader of the value parses and judges, on any thread and without the state.</summary>
    public static Lazy<ServiceList> Copy(ClusterState state, string answeredBy) => Copy(state, answeredBy, state.Services);

    /// <summary>A list with one service at most, which is cheap enough for the daemon's loop.</summary>
    internal static ServiceList Only(ClusterState state, string name) =>
        Copy(state, "", state.Services.Where(each => each.Name == name)).Value;

    private static Lazy<ServiceList> Copy(ClusterState state, string answeredBy, IEnumerable<SavedService> services)
    {
        GroupRecord? group = state.FindGroup(ServiceNames.SupervisorGroup);
        var supervisors = (group?.Members ?? []).ToLookup(each => each.Member.Node, each => (ulong?)each.Member.Id.Value);
        HashSet<NodeId> silent = [.. (group?.Departed ?? []).Where(each => !each.Clean).Select(each => each.Member.Node)];
        HashSet<NodeId> withOperation = [.. state.OpenOperations.Select(operation => operation.Node)];
        ServiceHostDocument[] hosts =
        [
            .. state.Nodes.Select(node => Host(
                node, state, supervisors[node.Id].LastOrDefault(), silent.Contains(node.Id), withOperation.Contains(node.Id))),
        ];
        Func<ServiceDocument?>[] copies = [.. services.Select(saved => Service(saved, state, hosts))];
        ulong index = state.AppliedIndex.Value;
        uint level = state.FeatureLevel;
        return new(() =>
        {
            var list = new ServiceList(answeredBy, index, [.. copies.Select(parse => parse()).OfType<ServiceDocument>()], hosts);
            return list with { FeatureLevel = level, Services = [.. list.Services.Select(service => Judged(service, list))] };
        });
    }

    private static ServiceHostDocument Host(
        NodeRecord node, ClusterState state, ulong? supervisor, bool isSilent, bool hasOperation)
    {
        bool isBeingFenced = hasOperation && state.OpenOperation(node.Id, node.Incarnation) is not null;
        return new ServiceHostDocument
        {
            Id = node.Id.Value,
            Name = node.Name,
            Incarnation = node.Incarnation.Value,
            TakesServices = !node.IsDraining && !node.IsArbiter,
            Consents = supervisor is not null || isSilent,
            Supervisor = supervisor,
            Responsive = node is { IsHeard: true } && !isBeingFenced
                && (supervisor is not null || (node.IsDraining && !isSilent)),
            OnlyFabricFencing = state.Topology.OnlyCutsOff(node),
            Unavailable = node switch
            {
                { State: not NodeLifeState.Up } => NotUp,
                { IsArbiter: true } => Arbiter,
                { IsDraining: true } => Drained,
                { IsSuspect: true } => "is suspect",
                { AwaitsUnfencing: true } => "is not unfenced yet",
                _ when isBeingFenced => "is being fenced",
                _ when supervisor is null => isSilent ? "has a hung supervisor" : NoSupervisor,
                _ => null,
            },
        };
    }

    private static Func<ServiceDocument?> Service(SavedService saved, ClusterState state, ServiceHostDocument[] hosts)
    {
        List<(string Node, ulong Version, bool IsCurrent, string Value)> reports = [];
        foreach (var report in saved.Reports)
        {
            if (state.FindNode(new NodeId(report.Node)) is { } node)
            {
                bool mayRun = node.State is NodeLifeState.Up or NodeLifeState.Down;
                bool isCurrent = mayRun && node.Incarnation.Value == report.Incarnation;
                reports.Add((node.Name, report.Version, isCurrent || node.MayRunCopy(report), report.Value));
            }
        }

        GroupRecord? group = state.FindGroup(ServiceNames.GroupOf(saved.Name));
        GroupMember? unproven = group?.Departed.FirstOrDefault(each => !each.Clean)?.Member;
        GroupMember? claim = group?.Members.FirstOrDefault()?.Member ?? unproven;
        string? holder = claim?.NodeName;
        string[] labels = [.. (claim is null ? null : state.FindNode(claim.Node))?.Labels.Keys ?? []];
        bool isCutOff = unproven is not null && state.FindNode(unproven.Node) is { State: NodeLifeState.Fenced };
        var (name, value, version, who, changedAt) = (saved.Name, saved.Value, saved.Version, saved.Who, saved.ChangedAtUnixMs);
        return () => Read(value, ApiJson.Default.ServiceDefinition) is not { } definition ? null : new ServiceDocument
        {
            Name = name,
            Url = $"/v1/services/{name}",
            State = unproven is null ? ServiceState.Pending : ServiceState.AwaitsFencing,
            Detail = unproven is null ? null
                : isCutOff ? $"{unproven.NodeName} is only cut off from its storage or network, and may still run it"
                : $"{unproven.NodeName} may still run it",
            Node = holder,
            Supervised = hosts.Any(host => host.Name == holder && host.Supervisor is not null),
            SoleCopy = labels.Any(label => DrbdResources.IsMarkOf(definition.Spec, label)) ? holder : null,
            Definition = definition,
            Version = version,
            Who = who,
            ChangedAt = DateTimeOffset.FromUnixTimeMilliseconds(changedAt).UtcDateTime,
            Reports =
            [
                .. from report in reports
                   let condition = Read(report.Value, ApiJson.Default.ServiceCondition)
                   where condition is not null
                   select new ServiceReportDocument(report.Node, report.Version, report.IsCurrent, condition),
            ],
        };
    }

    private static ServiceDocument Judged(ServiceDocument service, ServiceList list)
    {
        (ServiceState state, string? detail) = StateOf(service, list);
        if (state == ServiceState.AwaitsFencing || !IsLeftAlone(service))
        {
            string? problem = state == ServiceState.Running ? PlacementOutlook.ProblemOf(list, service) : null;
            return service with { State = state, Detail = detail, PlacementProblem = problem };
        }

        // Released clients can't parse a further state.
        string copy = ServicePlacement.CopyBeside(service, null) is { } node ? $"; it may still run on {node}" : "";
        detail = service.Node is null ? $"no node holds it, and none will start it{copy}" : null;
        return service with { State = ServiceState.Pending, Unmanaged = true, Detail = detail };
    }

    private static bool IsLeftAlone(ServiceDocument service) => service.Definition.Unmanaged == true
        && (service.Node is null
            || (ServicePlacement.ReportOf(service, service.Node)?.Condition is { Unmanaged: true } own
                && own.Revision == service.Definition.Revision));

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

        string? node = ServicePlacement.CopyBeside(service, service.Node);
        bool isAway = list.Hosts.Any(host => host.Name == node && host.Unavailable == NotUp);
        string? copy = node is null ? null : $"a copy may run on {node}{(isAway ? $", which {NotUp}" : "")}";
        if (service.Node is { } holder)
        {
            return StateOn(holder, service, list, copy);
        }

        if (!service.Definition.Enabled)
        {
            return (copy is null ? ServiceState.Stopped : ServiceState.Stopping, copy);
        }

        if (ServicePlacement.Unchecked(list, service) is { } silent)
        {
            return (ServiceState.Pending, $"{silent} {ServicePlacement.NotChecked}");
        }

        // A node that returns does not end an operator's work on a part of the failed service.
        bool isUnderRepair = !ServicePlacement.IsNew(service)
            && service.Reports.Any(report => ServicePlacement.IsSparedOn(service, report.Node));
        if (!isUnderRepair && ServicePlacement.Objections(list, service).Any(each => each.Text is null))
        {
            return (ServiceState.Pending, copy);
        }

        bool hasFailed = service.Reports.Any(
            report => ServicePlacement.HasFailed(service, report) && ServicePlacement.Allows(service, report.Node));
        string reasons = $"no node can run it: {Reasons(service, list)}";
        return hasFailed
            ? (ServiceState.Failed, copy is null ? reasons : $"it is not tried again while {copy}; {reasons}")
            : (ServiceState.Pending, copy ?? reasons);
    }

    private static (ServiceState State, string? Detail) StateOn(
        string holder, ServiceDocument service, ServiceList list, string? copy)
    {
        ServiceDefinition wish = service.Definition;
        ServiceReportDocument? report = ServicePlacement.ReportOf(service, holder);
        bool hasRevision = report?.Condition.Revision == wish.Revision;
        string? silent = ServicePlacement.Unchecked(list, service);
        string? stuck = report?.Condition.Problem is { } problem && ServiceFailures.IsOfStop(problem)
            ? $"{holder} repeats a stop until its stopTimeout has passed: {problem}"
            : null;
        return report?.Condition switch
        {
            { Retrying: true } when wish.Enabled && ServicePlacement.HasFailed(service, report) =>
                (ServiceState.Failed, $"{holder} is trying it again: {Reasons(service, list)}"),
            { Phase: ServicePhase.Running } own when hasRevision && own.Restarted == wish.Restart => (
                ServiceState.Running,
                ServicePlacement.Lack(own) is { } lack ? $"{holder} {lack}; it stays until another node can take it"
                    : own.Incomplete == true ? OpenEdit(service, list, own, copy)
                    : null),
            { Phase: ServicePhase.Stopping } => (ServiceState.Stopping, stuck),
            { Unmet: { } names } => (ServiceState.Starting, stuck ?? $"{holder} does not meet the condition {names}"),
            { Phase: ServicePhase.Starting, Restarts: > 0, Problem: { } failure } =>
                (ServiceState.Starting, stuck ?? copy ?? $"{holder} is starting it again: {failure}"),
            _ => (
                ServiceState.Starting,
                stuck ?? copy ?? (silent is null ? null : $"{silent} {ServicePlacement.NotChecked}")),
        };
    }

    private static string? OpenEdit(ServiceDocument service, ServiceList list, ServiceCondition report, string? copy) =>
        report.Problem is { } problem ? $"its last edit is not in effect: {problem}"
        : (copy ?? (ServicePlacement.Unprobed(list, service) is { } node ? $"{node} {ServicePlacement.NotChecked}" : null))
            is { } reason && ServiceEdits.Unproven(service).Count > 0 ? $"an added resource waits: {reason}"
        : null;

    private static string Reasons(ServiceDocument service, ServiceList list) => LargeCluster.Names(
        [.. from each in ServicePlacement.Objections(list, service)
            where each.Text is not null
            select $"{each.Host.Name} {each.Text}"],
        "; ");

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
