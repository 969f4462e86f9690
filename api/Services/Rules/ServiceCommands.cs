using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Planning.Supervision;

/// <summary>The log's commands for services. Their values are the API's documents, as JSON.</summary>
public static class ServiceCommands
{
    /// <summary>Defines or changes a service.</summary>
    /// <returns>Null if it is defined like this already.</returns>
    public static Command? Define(
        ServiceList list, string name, ServiceSpec spec, string who, bool isForced, bool isStopped = false)
    {
        ServiceDocument? present = list.Services.FirstOrDefault(each => each.Name == name);
        if (present is not null && Text(present.Definition.Spec) == Text(spec))
        {
            return null;
        }

        ulong next = NextRound(list);
        if (present is null)
        {
            return Write(name, 0, new() { Spec = spec, Enabled = !isStopped, Round = next, Revision = next }, who);
        }

        ServiceDefinition former = present.Definition;
        bool isSame = HasResourcesOf(present, spec);
        bool keepsAll = isSame
            || (list.FeatureLevel >= Membership.FeatureLevels.ServiceCare && Extends(former.Spec, spec));
        ServiceDefinition definition = former with { Spec = spec, Revision = isSame ? former.Revision : next };

        // A new round forgets the last move and the failures, so the service might fail back.
        if (!keepsAll || present.State == ServiceState.Failed || former.Spec.Failback != spec.Failback
            || !(former.Spec.Prefer ?? []).SequenceEqual(spec.Prefer ?? []))
        {
            definition = definition with { Round = next, MoveTo = null };
        }

        // Only the resources that were started can be relied on to stop what they started.
        Command command = Write(name, present.Version, definition, who);
        command.ServiceWrite.OnlyIfFree = !keepsAll && !isForced;
        return command;
    }

    /// <summary>Timeouts do not count.</summary>
    public static bool HasResourcesOf(ServiceDocument service, ServiceSpec spec) =>
        service.Definition.Spec.Resources!.Select(Identity).SequenceEqual(spec.Resources!.Select(Identity));

    /// <summary>For each resource of <paramref name="spec"/>, its former index; -1 if it is new or changed.</summary>
    public static int[] Origins(ServiceSpec? former, ServiceSpec spec)
    {
        List<string> known = [.. (former?.Resources ?? []).Select(Identity)];
        return [.. spec.Resources!.Select(each => known.IndexOf(Identity(each)))];
    }

    /// <summary>Whether resources were added, and the former ones are unchanged and in their order.</summary>
    public static bool Extends(ServiceSpec former, ServiceSpec spec) => spec.Resources!.Count > former.Resources!.Count
        && Origins(former, spec).Where(at => at >= 0).SequenceEqual(Enumerable.Range(0, former.Resources.Count));

    /// <summary>Begins a round in which the service is to run, on <paramref name="target"/> if one is given.</summary>
    public static Command Start(ServiceList list, ServiceDocument service, string? target, string who) => Write(
        service.Name, service.Version, service.Definition with { Enabled = true, Round = NextRound(list), MoveTo = target }, who);

    public static Command Stop(ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Enabled = false, MoveTo = null }, who);

    public static Command Restart(ServiceList list, ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Restart = NextRound(list) }, who);

    public static Command Unmanage(ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Unmanaged = true }, who);

    /// <summary>The operator may have started or stopped anything anywhere, so all nodes probe again.</summary>
    public static Command Manage(ServiceList list, ServiceDocument service, string who)
    {
        ulong revision = service.Definition.Unmanaged == true ? NextRound(list) : service.Definition.Revision;
        return Write(service.Name, service.Version, service.Definition with { Unmanaged = null, Revision = revision }, who);
    }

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

    private static string Identity(ResourceSpec resource) => JsonSerializer.Serialize(
        resource with { StartTimeoutMs = null, StopTimeoutMs = null, CheckTimeoutMs = null }, ApiJson.Default.ResourceSpec);
}
