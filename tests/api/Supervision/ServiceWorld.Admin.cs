using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Planning.Tests;

/// <content>What an administrator does by hand, and the checkers of what the cluster may do beside that.</content>
internal sealed partial class ServiceWorld
{
    /// <summary>No look can see what is done by hand between itself and the start.</summary>
    private int BlindMs => 4000 + (2 * Machines.Max(machine => machine.SlowProbeMs));

    /// <summary>The resource <c>exporter</c> does not start.</summary>
    public bool ExporterFails { get; set; }

    /// <summary>The resource <c>exporter</c> does not stop.</summary>
    public bool ExporterStays { get; set; }

    /// <summary>systemd restarts the resource <c>exporter</c> between any two checks.</summary>
    public bool ExporterCrashes { get; set; }

    /// <summary>The check of the resource <c>exporter</c> fails with an error, whether it runs or not.</summary>
    public bool ExporterErrs { get; set; }

    /// <summary>The program of the resource <c>exporter</c> does not exist.</summary>
    public bool ExporterIsMissing { get; set; }

    public ServiceDocument Www => View.Services[1];

    /// <summary>Starts the first resource by hand, as one mounts a disk, or all of them.</summary>
    public void StartByHand(ServiceMachine machine, bool isWhole = false)
    {
        machine.ByHandSince ??= Now;
        (machine.Runs[0], machine.Runs[1]) = (true, machine.Runs[1] || isWhole);
    }

    /// <summary>Starts only the daemon by hand.</summary>
    public void StartDaemonByHand(ServiceMachine machine)
    {
        machine.ByHandSince = Now;
        machine.Runs[1] = true;
    }

    /// <summary>Starts the exporter by hand, whether the service has it or not.</summary>
    public void StartExporterByHand(ServiceMachine machine)
    {
        machine.ExporterByHandSince ??= Now;
        machine.Extras.Add("exporter");
    }

    /// <summary>Gives the service the resource <c>exporter</c> at this place, or with null takes it out.</summary>
    public void Edit(int? place, bool isForced = false)
    {
        List<ResourceSpec> resources = [.. Web.Definition.Spec.Resources!.Where(each => each.Name != "exporter")];
        if (place is { } at)
        {
            resources.Insert(at, new ResourceSpec { Name = "exporter", Unit = "exporter", StopTimeoutMs = StopTimeoutMs });
        }

        if (ServiceCommands.Define(View, "web", Web.Definition.Spec with { Resources = resources }, "ada", isForced) is { } edit)
        {
            Apply(edit);
        }
    }

    /// <summary>Defines a second service, whose resource has its name.</summary>
    public void DefineWww(ServiceSpec policies, string name = "www")
    {
        ServiceSpec spec = ServiceRules.Normalized(policies with { Resources = [new() { Unit = name }] });
        Assert.True(Apply(ServiceCommands.Define(View, name, spec, "ada", isForced: false)!).Accepted);
    }

    /// <summary>Stops the supervisor and then the daemon of a machine that runs on, and starts them after a while.</summary>
    public void RestartDaemons(ServiceMachine machine, int awayMs)
    {
        Supervisor core = machine.Core!;
        core.Leave(machineRunsOn: true);
        machine.LeftAt = Now;
        Run(TickMs);
        Require(Until(() => core.IsEmpty), "stalls: a supervisor does not exit");
        machine.Core = null;
        Run(2 * TickMs);
        CommandOutcome left = Apply(new Command { NodeLeave = new() { Node = machine.Id, Incarnation = machine.Incarnation } });
        Require(left.Accepted, $"stalls: {left.Detail}");
        After(awayMs, () => PowerOn(machine));
    }

    public bool IsUp(ServiceMachine machine) =>
        machine is { IsOn: true, Core: not null } && NodeOf(machine).State == NodeLifeState.Up;

    private void CheckOrder(ServiceMachine machine, ResourceOrder order)
    {
        if (order.Service != "web" || order.Action is not (ResourceAction.Start or ResourceAction.Stop))
        {
            return;
        }

        Require(
            Web.State != ServiceState.Failed || order.Action != ResourceAction.Stop
                || machine == Holder || machine.ByHandSince is null,
            $"touched: {machine.Name} stops what an administrator is repairing");
        if (order.Action == ResourceAction.Stop)
        {
            return;
        }

        Require(
            Web.Definition.Spec.Conditions is null || Now - machine.MetConditionAt <= 5 * TickMs,
            $"unverified start: {machine.Name} lacks the condition");
        Require(!machine.StartLies || order.Resource.Name != "db", $"unverified start: of db on {machine.Name}");
        int resource = Array.IndexOf(s_names, order.Resource.Name);
        Require(
            !Machines.Any(other => other != machine && CouldBeKnown(other, CopyOn(other))),
            $"stale start: of {order.Resource.Name} on {machine.Name}, beside a copy that was made by hand");

        long? CopyOn(ServiceMachine other) => resource < 0 ? other.ExporterByHandSince
            : other.Runs[resource] || !machine.RunsAny ? other.ByHandSince
            : null;
    }

    /// <summary>Whether a supervisor has had the chance to find a copy that was made at this time.</summary>
    private bool CouldBeKnown(ServiceMachine machine, long? madeAt) => madeAt is { } since && !machine.HasOlderSupervisor
        && (since <= machine.LeftAt || (IsUp(machine) && Now - Math.Max(since, machine.JoinedAt) > BlindMs));

    private ResourceOutcome ActOnExtra(ServiceMachine machine, ResourceOrder order)
    {
        string name = order.Resource.Name!;
        if (ExporterIsMissing)
        {
            return ResourceOutcome.Unusable;
        }

        if (order.Action is ResourceAction.Probe or ResourceAction.Check)
        {
            return ExporterErrs ? ResourceOutcome.Failed
                : machine.Extras.Contains(name) ? ResourceOutcome.Success
                : ResourceOutcome.NotRunning;
        }

        bool isStart = order.Action == ResourceAction.Start;
        Actions.Add($"{machine.Name} {(isStart ? "start" : "stop")} {name}");
        if (name == "exporter" && (isStart ? ExporterFails : ExporterStays))
        {
            return ResourceOutcome.Failed;
        }

        _ = isStart ? machine.Extras.Add(name) : machine.Extras.Remove(name);
        machine.ExporterByHandSince = name == "exporter" ? null : machine.ExporterByHandSince;
        Require(
            Machines.Count(each => each.Extras.Contains(name) && (name != "exporter" || each.ExporterByHandSince is null)) <= 1,
            $"runs twice: {name}");
        return ResourceOutcome.Success;
    }
}
