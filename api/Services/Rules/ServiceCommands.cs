using System.Text.Json;
using Cluster.Api.Contract;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Supervision;

/// <summary>The log's commands for services. Their values are the API's documents, as JSON.</summary>
public static class ServiceCommands
{
    /// <summary>Defines or changes a service.</summary>
    /// <returns>Null if it is defined like this already.</returns>
    public static Command? Define(
        ServiceList list, string name, ServiceSpec spec, string who, bool isForced, bool isStopped = false)
    {
        ServiceDocument? present = list.Services.FirstOrDefault(each => each.Name == name);
        IReadOnlyList<string>? apart = spec.Apart;
        spec = spec with { Apart = null };
        ulong next = NextRound(list);
        if (present is null)
        {
            return Write(name, 0, new() { Spec = spec, Apart = apart, Enabled = !isStopped, Round = next, Revision = next }, who);
        }

        ServiceDefinition former = present.Definition;
        bool abandons = isForced && ServiceEdits.IsRemovalStuck(present);
        if (Text(former.Spec) == Text(spec) && (former.Apart ?? []).SequenceEqual(apart ?? []) && !abandons)
        {
            return null;
        }

        bool isSame = HasResourcesOf(present, spec);
        bool isLocal = list.FeatureLevel >= Membership.FeatureLevels.Rules && present.Node is not null
            && ServiceEdits.IsLocal(present, spec, isForced);
        bool keepsAll = isSame || isLocal
            || (list.FeatureLevel >= Membership.FeatureLevels.ServiceCare && Extends(former.Spec, spec));
        ServiceDocument basis = abandons ? present with { Definition = former with { Removed = null } } : present;
        ServiceDefinition definition =
            (isSame && !abandons ? former : ServiceEdits.Revised(basis, spec, next, isLocal)) with { Spec = spec, Apart = apart };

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
        service.Definition.Spec.Resources!.Count == spec.Resources!.Count && Extends(service.Definition.Spec, spec);

    /// <summary>Begins a round in which the service is to run, on <paramref name="target"/> if one is given.</summary>
    public static Command Start(ServiceList list, ServiceDocument service, string? target, string who) => Write(
        service.Name, service.Version, service.Definition with { Enabled = true, Round = NextRound(list), MoveTo = target }, who);

    public static Command Stop(ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Enabled = false, MoveTo = null }, who);

    public static Command Restart(ServiceList list, ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Restart = NextRound(list) }, who);

    public static Command Unmanage(ServiceDocument service, string who) =>
        Write(service.Name, service.Version, service.Definition with { Unmanaged = true }, who);

    /// <summary>
    /// The operator may have started or stopped anything anywhere, so all nodes probe again. The operator may also have repaired
    /// it, so its failures are forgotten, unless it has a sound holder, from which it might then fail back.
    /// </summary>
    public static Command Manage(ServiceList list, ServiceDocument service, string who)
    {
        ServiceDefinition definition = service.Definition;
        if (definition.Unmanaged == true)
        {
            definition = ServiceEdits.Revised(service, definition.Spec, NextRound(list), isLocal: false);
            if (service.Node is null || ServicePlacement.HasFailed(service, ServicePlacement.ReportOf(service, service.Node)))
            {
                definition = definition with { Round = definition.Revision, MoveTo = null };
            }
        }

        return Write(service.Name, service.Version, definition with { Unmanaged = null }, who);
    }

    public static Command Remove(ServiceDocument service, string who) =>
        new() { ServiceWrite = new() { Name = service.Name, BasedOn = service.Version, Who = who } };

    /// <summary>With the list, a request for a fence tells the gate whether it would help.</summary>
    public static Command Report(string name, uint node, ServiceReportRequest report, ServiceList? list = null) => new()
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
            SparesCopy = report.Condition.Spared == true,
            IsUnblocked = report.Condition.Phase != ServicePhase.Blocked,
            Value = JsonSerializer.Serialize(report.Condition, ApiJson.Default.ServiceCondition),
            FenceReason = report.Fence ? $"service {name} can't be stopped: {report.Condition.Problem}" : "",
            HasNoSuccessor = report.Fence
                && list?.Services.FirstOrDefault(each => each.Name == name) is { } service && !FenceBenefit.Helps(list, service),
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

    /// <summary>Whether the former resources are all there, unchanged and in their order.</summary>
    private static bool Extends(ServiceSpec former, ServiceSpec spec) =>
        !ServiceEdits.Without(former.Resources!, spec.Resources!).Any()
        && ServiceEdits.KeepsOrder(former.Resources!, spec.Resources!);
}
