using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <content>Work on the service. What the operator takes away for a while is given back, even after a failed step.</content>
internal sealed partial class PlannedWork
{
    // Longer than the interval of the checks, and than the pause before the first retry.
    private const double HandworkSeconds = 15;

    private ServiceDocument Service => terminal.Services.Services[0];

    private bool RestartService()
    {
        int starts = worked.ServiceStarts;
        if (!terminal.Ask(() => ServiceCommands.Restart(terminal.Services, Service, Who)))
        {
            return false;
        }

        terminal.Until(() => worked.Units is not { Supervisor.RunsService: true }, seconds: 5);
        return At(Phase.Middle)
            && terminal.Until(() => Service.State == ServiceState.Running)
            && Claim(worked, worked.ServiceStarts > starts, "the service was not restarted on its node");
    }

    private bool Unmanage()
    {
        bool isLeftAlone = terminal.Ask(() => ServiceCommands.Unmanage(Service, Who))
            && terminal.Until(() => Service.Unmanaged == true);
        if (isLeftAlone)
        {
            int orders = world.Machines.Sum(each => each.ServiceOrders);
            At(Phase.Middle);
            terminal.Wait(HandworkSeconds);
            bool isUntouched = world.Machines.Sum(each => each.ServiceOrders) == orders;
            _falseAnswer ??= isUntouched ? null : "the unmanaged service was started or stopped";
        }

        return terminal.Ask(() => ServiceCommands.Manage(terminal.Services, Service, Who), Oracle.Limit.TotalSeconds)
            && isLeftAlone
            && terminal.Until(() => Service.State == ServiceState.Running);
    }

    private bool LoseCondition()
    {
        worked.LacksCondition = true;
        return terminal.Until(() => Service is not { State: ServiceState.Running, Detail: null })
            && At(Phase.Middle)
            && terminal.Until(() => Service.State == ServiceState.Running && Service.Node != worked.Name);
    }

    private bool FailEverywhere()
    {
        Array.ForEach([.. world.Machines], machine => machine.IsResourceBroken = true);
        bool hasFailed = terminal.Until(() => Service.State == ServiceState.Failed) && At(Phase.Middle);
        terminal.Wait(HandworkSeconds);
        Array.ForEach([.. world.Machines], machine => machine.IsResourceBroken = false);
        return hasFailed && terminal.Until(() => Service.State == ServiceState.Running, 2 * Terminal.Patience);
    }
}
