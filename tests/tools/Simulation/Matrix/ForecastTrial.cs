using Cluster.Api.Contract;
using Cluster.Simulation.Machines;
using Cluster.Simulation.Worlds;
using Cluster.Tests.Support.Matrix;

namespace Cluster.Simulation.Matrix;

/// <summary>
/// Checks L10 in one cell. The forecast is taken at the moment of the fault. The operator then does nothing more, and machines
/// that are off stay off, because the forecast is of the cluster as it is.
/// </summary>
/// <remarks>
/// A step that is still under way, such as a command on its way to the leader, may overtake any forecast. So a cell whose
/// forecast was wrong runs again with <paramref name="settles"/>, in which the fault waits until such steps have ended. It is
/// excused only if the forecast has changed by then without any fault, and is now right.
/// </remarks>
internal sealed class ForecastTrial(World world, Cell cell, Terminal terminal, Users users, bool settles)
{
    private const double SettleSeconds = 15;

    /// <summary>A wait counts as one for an operator after this time, which outlasts both turns of two nodes.</summary>
    private const double WaitSeconds = 60;

    /// <summary>By how much the evidence may come earlier or later than forecast.</summary>
    private const double LeewaySeconds = 4;

    private FailureForecastDocument? _forecast;
    private Machine[] _wereOn = [];
    private bool _hadLock;
    private long _struckAt;
    private long? _fencedAt;

    /// <summary>Null if no daemon gave a forecast, or the target was no member.</summary>
    public FailureForecastDocument? Forecast => _forecast;

    private Machine Lost => world.Members.First(each => each.Name == _forecast!.Lost);

    /// <summary>
    /// The cells whose fault is one that is forecast. Before its work, each cell is like the one without work. Two nodes of
    /// which one runs the former release keep no schedule.
    /// </summary>
    public static bool Covers(Cell cell) =>
        cell is { Fault: FaultKind.Hang or FaultKind.Cut or FaultKind.PowerLoss, IsPermanent: true, Phase: not Phase.Before }
            and not { Shape: Shape.Two, Work: Work.Upgrade };

    public void Run(PlannedWork work, CellFault fault)
    {
        (fault.TakesBmc, fault.Instead) = (true, () => Abandon(fault));
        try
        {
            work.Run();
        }
        catch (OperationCanceledException)
        {
            world.Trace.Line(0, $"operator: does nothing more");
        }

        terminal.IsAbandoned = false;
        if (settles)
        {
            terminal.Wait(SettleSeconds);
            Strike(fault);
        }

        if (_forecast is null)
        {
            return;
        }

        bool isSmooth = _forecast is { Outcome: ForecastOutcomes.FailsOver, AboutMs: not null };
        Watch(isSmooth ? (_forecast.AboutMs!.Value / 1000.0) + LeewaySeconds : WaitSeconds);
        List<string> errors = Compare();
        while (errors.Count > 0 && world.Now < _struckAt + SimTime.Of(Oracle.Limit))
        {
            Watch(20);
            errors = Compare();
        }

        if (errors.Count > 0)
        {
            throw new ViolationException("L10", $"{string.Join("; ", errors)}; the forecast was: {_forecast.Summary}");
        }
    }

    private void Abandon(CellFault fault)
    {
        terminal.IsAbandoned = true;
        Array.ForEach([.. world.Machines], machine => machine.IsResourceBroken = false);
        if (!settles)
        {
            Strike(fault);
        }
    }

    private void Strike(CellFault fault)
    {
        NodeForecastDocument? node = NodeStatus.Forecast(world, fault.Target);
        _forecast = cell.Fault switch { FaultKind.Hang => node?.Hang, FaultKind.Cut => node?.Cut, _ => node?.PowerLoss };
        world.Trace.Line(0, $"forecast: {_forecast?.Outcome ?? "none"}: {_forecast?.Summary}");
        _struckAt = world.Now;
        _wereOn = [.. world.Members.Where(each => each.IsOn && !each.WasSwitchedOff)];
        _hadLock = _forecast is not null && users.Holds(Lost);
        foreach (Machine machine in world.Members.Where(each => !each.IsOn))
        {
            machine.IsBroken = true;
        }

        fault.Strike();
    }

    private void Watch(double seconds) => terminal.Until(
        () =>
        {
            _fencedAt ??= Lost.WasSwitchedOff && _wereOn.Contains(Lost) ? world.Now : null;
            return false;
        },
        seconds);

    private List<string> Compare()
    {
        users.Probe();
        (FailureForecastDocument said, Machine lost) = (_forecast!, Lost);
        Machine[] others = [.. world.Members.Where(each => each != lost && each is { IsOn: true, Paused: false })];
        List<string> errors = [];
        bool hasQuorum = others.Any(each => each.Daemon?.Core.IsQuorate(each.Clock.Now) == true);
        Check(hasQuorum == said.KeepsQuorum, $"the others have {(hasQuorum ? "a" : "no")} quorum");
        foreach (Machine machine in _wereOn)
        {
            bool isExpected = machine == lost && said.Devices.Count > 0;
            Check(machine.WasSwitchedOff == isExpected, $"{machine.Name} was {(isExpected ? "not " : "")}powered off");
        }

        if (_fencedAt is { } at && said.AboutMs is { } about && !world.Plan.HasSlowDevices)
        {
            long error = Math.Abs(at - _struckAt - SimTime.Ms(about));
            Check(error <= SimTime.Seconds(LeewaySeconds), $"the fence came after {SimTime.Text(at - _struckAt)}");
        }

        if (_hadLock && others.Any(each => each.LockNode?.Server is not null))
        {
            bool isStuck = users.Stuck.Contains(lost);
            Check(isStuck == (said.Obstacle is not null), $"the lock of {lost.Name} {(isStuck ? "is stuck" : "has passed on")}");
        }

        string? runner = others.FirstOrDefault(each => each.Units is { Supervisor.RunsService: true })?.Name;
        foreach (ServiceForecastDocument service in said.Services)
        {
            Check(runner == service.Destination, $"the service runs on {runner ?? "no other node"}");
        }

        return errors;

        void Check(bool isTrue, string otherwise)
        {
            if (!isTrue)
            {
                errors.Add(otherwise);
            }
        }
    }
}
