using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Planning.Tests;

/// <summary>One seed: faults for a while, then the checks of liveness. Every third seed has only disturbances.</summary>
/// <remarks>In every other seed, the preferred node's supervisor neither asks for looks nor answers, as before 0.10.0.</remarks>
internal sealed class ServiceStory(int seed, SupervisorMutations mutations)
{
    private const int FaultsMs = 90_000;

    private readonly ServiceWorld _world = new(seed, mutations);

    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public List<string> Run()
    {
        bool isGentle = seed % 3 == 0;
        _world.Machines[0].HasOlderSupervisor = seed % 2 == 0;
        if (seed % 6 == 1)
        {
            // A copy was started by hand, on a machine that is slow to find it.
            _world.Machines[2].Runs[Next(2)] = true;
            _world.Machines[2].SlowMs = 2000;
        }

        _world.Define(new ServiceSpec
        {
            Restarts = Next(3),
            CheckEveryMs = 2000,
            Prefer = ["n1", "n2"],
            Failback = !isGentle && Next(3) == 0,
            OnStopFailure = Next(2) == 0 ? StopFailurePolicy.Fence : StopFailurePolicy.Block,
            NoQuorum = Next(2) == 0 ? ServiceQuorumPolicy.Keep : ServiceQuorumPolicy.Stop,
        });
        Require(_world.Until(() => _world.IsRunning), "stalls: it never started");
        _world.Machines[2].SlowMs = 0;
        _world.IsRough = !isGentle;
        int actions = _world.Actions.Count;
        for (long end = _world.Now + FaultsMs; _world.Now < end && _world.Violations.Count == 0;)
        {
            ServiceMachine victim = (Next(3) > 0 ? _world.Holder : null) ?? _world.Machines[Next(3)];
            _world.Run(isGentle ? Disturb(victim) : Harm(victim));
        }

        _world.IsRough = false;
        _world.Run(30_000);
        Require(!isGentle || (_world.Actions.Count == actions && _world.Fenced.Count == 0), "disturbed: restarted or fenced");
        if (_world.Violations.Count == 0)
        {
            CheckLiveness();
        }

        return _world.Violations;
    }

    private int Next(int below) => _world.Dice.Next(below);

    private void Require(bool holds, string violation) => _world.Require(holds, violation);

    private void CheckLiveness()
    {
        _world.Start();
        _world.Run(20_000);
        Require(_world.Until(() => _world.IsRunning), "stalls: it does not run after the faults");
        if (_world.Holder is not { } drained)
        {
            return;
        }

        int fenced = _world.Fenced.Count;
        Toggle(isOn => drained.StopLeaks = isOn, Next(2) * 15_000);
        _world.Drain(drained, true);
        Require(_world.Until(() => _world.IsRunning && _world.Holder != drained), "stalls: a drain does not move it");
        Require(_world.Fenced.Count == fenced, "disturbed: a drain has got a node fenced");
        _world.Drain(drained, false);
        _world.Define(_world.Web.Definition.Spec with { Retry = false });
        _world.Run(10_000);
        foreach (ServiceMachine machine in _world.Machines)
        {
            machine.StartFails = true;
            machine.Runs[1] = false;
        }

        bool hasFailed = _world.Until(() => _world.Web.State == ServiceState.Failed);
        int actions = _world.Actions.Count;
        _world.Run(10_000);
        Require(hasFailed && _world.Actions.Count == actions, "circles: it is tried although it has failed everywhere");
    }

    /// <returns>The time until the next fault.</returns>
    private int Disturb(ServiceMachine victim)
    {
        switch (Next(4))
        {
            case 0:
                _world.Kill(victim, Next(20_000));
                break;
            case 1:
                victim.PausedUntil = _world.Now + Next(5000);
                break;
            case 2:
                victim.CutUntil = _world.Now + Next(5000);
                break;
            default:
                _world.NoQuorumUntil = _world.Now + Next(15_000);
                return 16_000;
        }

        return 6000;
    }

    /// <returns>The time until the next fault.</returns>
    private int Harm(ServiceMachine victim)
    {
        int lasts = Next(15_000);
        switch (Next(18))
        {
            case 0:
                victim.PowerOff();
                break;
            case 1:
                victim.CutUntil = _world.Now + lasts;
                break;
            case 2:
                victim.PausedUntil = _world.Now + lasts;
                break;
            case 3:
                _world.NoQuorumUntil = _world.Now + lasts;
                break;
            case 4:
                victim.Runs[Next(2)] = false;
                break;
            case 5:
                Toggle(isOn => victim.StopFails = isOn, lasts);
                Move();
                break;
            case 6:
                Toggle(isOn => victim.StopLies = isOn, lasts);
                Move();
                break;
            case 7:
                Toggle(isOn => victim.StartFails = isOn, lasts);
                victim.Runs[1] = false;
                break;
            case 8:
                Toggle(isOn => _world.Drain(victim, isOn), lasts);
                break;
            case 9:
                victim.Core?.Leave();
                _world.After(Next(3000), () => _world.Kill(victim, lasts));
                break;
            case 10:
                DelayRelease(victim);
                return 20_000;
            case 11:
                Move();
                _world.After(Next(3000), () => _world.Kill(_world.Holder ?? victim, Next(3000)));
                break;
            case 12:
                _world.Kill(victim, lasts);
                break;
            case 13:
                Toggle(isOn => victim.StopLeaks = isOn, lasts);
                Move();
                break;
            case 14:
                Toggle(isOn => victim.LacksCarrier = isOn, lasts);
                break;
            case 15:
                Toggle(_world.Unmanage, lasts);
                break;
            case 16:
                _world.Restart();
                break;
            default:
                Move();
                break;
        }

        return 500 + Next(10_000);
    }

    private void Move() => _world.Start(_world.Machines[Next(3)].Name);

    private void Toggle(Action<bool> turn, int milliseconds)
    {
        turn(true);
        _world.After(milliseconds, () => turn(false));
    }

    /// <summary>A release arrives only after the operator has started the service again, and its sender has died.</summary>
    private void DelayRelease(ServiceMachine victim)
    {
        List<Command> parked = [];
        victim.Parked = parked;
        _world.Stop();
        _world.After(6000, () => _world.Start());
        _world.After(10_000, () =>
        {
            _world.Kill(victim, 10_000);
            victim.Parked = null;
            parked.FindAll(command => !command.ServiceReport.Holds).ForEach(command => _world.Apply(command));
        });
    }
}
