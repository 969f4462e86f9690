using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>One seed: a move meets one kind of trouble with its stop. Only a stop that really fails costs power (L8).</summary>
internal sealed class StopStory(int seed, SupervisorMutations mutations)
{
    private readonly ServiceWorld _world = new(seed, mutations);

    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public List<string> Run()
    {
        if (seed % 8 == 0)
        {
            return StopWhatRunsEverywhere();
        }

        _world.Define(new ServiceSpec { Prefer = ["n1"] });
        if (!_world.Until(() => _world.IsRunning))
        {
            return ["stalls: it never started"];
        }

        _world.Actions.Clear();
        _world.Start("n3");
        Trouble(_world.Machines[0]);
        if (!_world.Until(() => _world.IsRunning && _world.Web.Node == "n3", 90_000))
        {
            _world.Violations.Add($"stalls: it has not moved, and is {_world.Web.State}: {_world.Web.Detail}");
        }

        return _world.Violations;
    }

    private void Trouble(ServiceMachine holder)
    {
        switch (seed % 8)
        {
            case 1:
                holder.StopFails = true;
                _world.After(_world.Dice.Next(1000, 5000), () => holder.StopFails = false);
                break;
            case 2:
                holder.CheckNeedsMs = _world.Dice.Next(ServiceWorld.CheckTimeoutMs + 1, ServiceWorld.StopTimeoutMs);
                break;
            case 3:
                holder.CheckNeedsMs = long.MaxValue;
                _world.After(_world.Dice.Next(10_000, 40_000), () => holder.CheckNeedsMs = 0);
                break;
            case 4:
                holder.LacksSecret = true;
                _world.After(_world.Dice.Next(10_000, 40_000), () => holder.LacksSecret = false);
                break;
            case 5:
                holder.StopFails = true;
                _world.Until(() => _world.Actions.Count > 0);
                holder.PausedUntil = _world.Now + 5500;
                break;
            case 6:
                holder.StopLies = true;
                break;
            default:
                holder.StopHangs = true;
                break;
        }
    }

    /// <summary>The operator then ends the copies by hand, the holder's last. They predate the service.</summary>
    private List<string> StopWhatRunsEverywhere()
    {
        Array.ForEach(_world.Machines, machine => machine.Runs[0] = machine.StopLies = true);
        _world.Define(new ServiceSpec());
        Assert.True(_world.Until(() => _world.Holder is not null));
        _world.Run(_world.Dice.Next(20_000));
        _world.Stop();
        foreach (ServiceMachine machine in _world.Machines.OrderBy(each => each == _world.Holder).ToArray())
        {
            _world.Run(30_000);
            machine.Runs[0] = false;
        }

        if (_world.Fenced.Count > 0)
        {
            return [$"needless fence: of {_world.Fenced[0]}, for a resource that was found on every node"];
        }

        return _world.Until(() => _world.Web.State == ServiceState.Stopped) ? [] : ["stalls: it does not stop"];
    }
}
