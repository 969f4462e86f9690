using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Planning.Supervision;

/// <summary>The log's commands for services. Their values are the API's documents, as JSON.</summary>
public static class ServiceCommands
{
    /// <summary>Defines or changes a service, which begins a round.</summary>
    /// <returns>Null if it is defined like this already.</returns>
    public static Command? Define(ServiceList list, string name, ServiceSpec spec, string who, bool isForced)
    {
        ServiceDocument? present = list.Services.FirstOrDefault(each => each.Name == name);
        if (present is not null && Text(present.Definition.Spec) == Text(spec))
        {
            return null;
        }

        ServiceDefinition? same = present is not null && HasResourcesOf(present, spec) ? present.Definition : null;
        var definition = new ServiceDefinition
        {
            Spec = spec,
            Enabled = present?.Definition.Enabled ?? true,
            Round = NextRound(list),
            Revision = same?.Revision ?? NextRound(list),
        };

        // Advised timeouts can change while the file does not. A new round would then make the service fail back.
        if (same is not null && present is { State: ServiceState.Running } && spec.Failback == true
            && Text(same.Spec with { Resources = spec.Resources }) == Text(spec))
        {
            definition = same with { Spec = spec };
        }

        // Only the resources that were started can be relied on to stop what they started.
        Command command = Write(name, present?.Version ?? 0, definition, who);
        command.ServiceWrite.OnlyIfFree = present is not null && same is null && !isForced;
        return command;
    }

    /// <summary>Timeouts do not count.</summary>
    public static bool HasResourcesOf(ServiceDocument service, ServiceSpec spec) =>
        Identity(service.Definition.Spec) == Identity(spec);

    /// <summary>Begins a round in which the service is to run, on <paramref name="target"/> if one is given.</summary>
    public static Command Start(ServiceList list, ServiceDocument service, string? target, string who) => Write(
        service.Name, service.Version, service.Definition with { Enabled = true, Round = NextRound(list), MoveTo = target }, who);

    public static Command Stop(ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Enabled = false, MoveTo = null }, who);

    public static Command Remove(ServiceDocument service, string who) =>
        new() { ServiceWrite = new() { Name = service.Name, BasedOn = service.Version, Who = who } };

    public static Command Report(string name, uint node, ServiceReportRequest report) => new()
    {
        ServiceReport = new()
        {
            Name = name,
            Node = node,
            Incarnation = report.Incarnation,
            BasedOn = report.BasedOn,
            ServiceVersion = report.ServiceVersion,
            Holds = report.Holds,
            Works = report.Condition is { Phase: ServicePhase.Running, Unchecked: not true },
            IsUnblocked = report.Condition.Phase != ServicePhase.Blocked,
            Value = JsonSerializer.Serialize(report.Condition, ApiJson.Default.ServiceCondition),
            FenceReason = report.Fence ? $"service {name} can't be stopped: {report.Condition.Problem}" : "",
        },
    };

    // A log index, so that a service that is removed and defined again repeats no round.
    private static ulong NextRound(ServiceList list) => list.Index + 1;

    private static Command Write(string name, ulong basedOn, ServiceDefinition definition, string who) => new()
    {
        ServiceWrite = new()
        {
            Name = name,
            BasedOn = basedOn,
            Value = JsonSerializer.Serialize(definition, ApiJson.Default.ServiceDefinition),
            Who = who,
        },
    };

    private static string Text(ServiceSpec spec) => JsonSerializer.Serialize(spec, ApiJson.Default.ServiceSpec);

    private static string Identity(ServiceSpec spec) => Text(new ServiceSpec
    {
        Resources =
        [
            .. spec.Resources!.Select(each => each with { StartTimeoutMs = null, StopTimeoutMs = null, CheckTimeoutMs = null }),
        ],
    });
}
