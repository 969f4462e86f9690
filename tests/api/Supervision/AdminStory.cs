using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>One seed: an administrator mounts, breaks, repairs and edits at any moment. Then all runs as defined.</summary>
internal sealed class AdminStory(int seed, SupervisorMutations mutations)
{
    private const int WorkMs = 120_000;

    private readonly ServiceWorld _world = new(seed, mutations);

    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public List<string> Run()
    {
        _world.Define(new ServiceSpec { Restarts = Next(2), CheckEveryMs = 1000, Conditions = [new() { Unit = "mount" }] });
        _world.Require(_world.Until(() => _world.IsRunning), "stalls: it never started");
        _world.Machines[Next(3)].SlowProbeMs = Next(2) * 2500;
        for (long end = _world.Now + WorkMs; _world.Now < end && _world.Violations.Count == 0;)
        {
            Work(_world.Machines[Next(3)], lasts: 1000 + Next(30_000));
            _world.Run(Next(8000));
        }

        _world.Run(35_000);
        _world.ExporterFails = false;
        _world.Start();
        _world.Run(10_000);
        _world.Require(_world.Until(() => _world.IsRunning), "stalls: it does not run after the work");
        _world.Run(5000);
        bool hasExporter = _world.Web.Definition.Spec.Resources!.Count == 3;
        _world.Require(
            Array.TrueForAll(_world.Machines, each => each.Extras.Count == (hasExporter && each == _world.Holder ? 1 : 0)),
            "not as defined: the exporter");
        return _world.Violations;
    }

    private void Work(ServiceMachine machine, int lasts)
    {
        switch (Next(16))
        {
            case 0 or 1 or 2 when machine != _world.Holder && _world.IsUp(machine):
                _world.StartByHand(machine);
                _world.After(lasts, () => machine.Runs[0] &= machine.ByHandSince is null);
                break;
            case 3:
                Toggle(isOn => Array.ForEach(_world.Machines, each => each.StartFails = isOn), lasts);
                _world.Holder?.Runs[1] = false;
                break;
            case 4:
                Toggle(isOn => Array.ForEach(_world.Machines, each => each.LacksCondition = isOn), lasts);
                _world.Holder?.Runs[Next(2)] = false;
                break;
            case 5:
                Toggle(isOn => _world.Drain(machine, isOn), lasts);
                break;
            case 6:
                _world.Stop();
                _world.After(lasts, () => _world.Start());
                break;
            case 7:
                _world.ExporterFails = Next(2) == 0;
                _world.Edit(Next(3));
                break;
            case 8:
                _world.Edit(null);
                break;
            case 9 when _world.IsRunning && Array.TrueForAll(_world.Machines, _world.IsUp):
                _world.Holder!.PowerOff();
                break;
            case 10 or 11 when Array.TrueForAll(_world.Machines, _world.IsUp):
                WorkUnmanaged(machine, lasts);
                break;
            case 12 or 13 when machine != _world.Holder && _world.IsUp(machine) && machine.Extras.Count == 0:
                PrepareExporter(machine, lasts);
                break;
            case 14 when machine != _world.Holder && _world.IsUp(machine) && !machine.RunsAny:
                _world.StartDaemonByHand(machine);
                _world.After(lasts, () => machine.Runs[1] &= machine.ByHandSince is null);
                _world.After(Next(lasts), () => _world.Holder?.Runs[1] = false);
                break;
            default:
                _world.Start(machine.Name);
                break;
        }
    }

    /// <summary>As one formats and fills a new disk on a spare node, before it is added or while its start fails.</summary>
    private void PrepareExporter(ServiceMachine machine, int lasts)
    {
        if (Next(2) == 0)
        {
            Toggle(isOn => _world.Drain(machine, isOn), lasts);
        }

        _world.StartExporterByHand(machine);
        _world.After(lasts, () => machine.Extras.RemoveWhere(_ => machine.ExporterByHandSince is not null));
        _world.Run(Next(lasts));
        _world.ExporterFails = false;
        _world.Edit(Next(3));
    }

    private void WorkUnmanaged(ServiceMachine machine, int lasts)
    {
        _world.Unmanage(true);
        _world.Until(() => _world.Web.Unmanaged == true);
        _world.Run(1000);
        int actions = _world.Actions.Count;
        _world.Holder?.Runs[1] = Next(2) == 0;
        if (machine != _world.Holder && Next(2) == 0)
        {
            _world.Holder?.Runs[0] = Next(2) == 0;
            _world.StartByHand(machine, isWhole: true);
            _world.After(lasts, () => Array.Clear(machine.Runs, 0, machine.ByHandSince is null ? 0 : 2));
        }

        _world.RestartDaemons(machine, Next(10_000));
        _world.Run(Next(10_000));
        _world.Require(_world.Actions.Count == actions, "touched: while it is unmanaged");
        _world.Unmanage(false);
    }

    private void Toggle(Action<bool> turn, int milliseconds)
    {
        turn(true);
        _world.After(milliseconds, () => turn(false));
    }

    private int Next(int below) => _world.Dice.Next(below);
}
