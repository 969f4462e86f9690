using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>One seed: an administrator does one thing as the manual suggests, and the cluster touches nothing else.</summary>
internal sealed class HandworkStory(int seed, SupervisorMutations mutations)
{
    private static readonly ServiceSpec s_policies = new() { Prefer = ["n1"], Restarts = 1, CheckEveryMs = 1000 };

    private readonly ServiceWorld _world = new(seed, mutations);

    private ServiceMachine N1 => _world.Machines[0];

    private ServiceMachine N3 => _world.Machines[2];

    private bool IsUndisturbed => _world.Actions.TrueForAll(action => action.EndsWith("exporter", StringComparison.Ordinal));

    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public List<string> Run()
    {
        Action[] stories =
        [
            RepairsDisk, FailsOverBesideSilentNode, LosesMount, StartLies, AddsWhatFails, Removes, EditsBesideDeadNode,
            RestartsDaemons, HandsBackRepaired, HandsBackElsewhere, DrainsBothHomes, StartsOnSuccessor, BreaksStandby,
            RestartsBesideNewSupervisor,
        ];
        stories[seed % stories.Length]();
        return _world.Violations;
    }

    private void RepairsDisk()
    {
        FailEverywhere();
        _world.Drain(N3, isOn: Next(2) == 0);
        ServiceMachine machine = _world.Machines[1 + Next(2)];
        _world.StartByHand(machine);
        Array.ForEach(_world.Machines, each => each.StartFails = false);
        Require(!_world.Until(() => _world.Actions.Count > 0, 90_000), "touched: during a repair");
        machine.Runs[0] = false;
        Require(_world.Until(() => _world.IsRunning), "left down: after a repair");
    }

    private void FailsOverBesideSilentNode()
    {
        Begin(s_policies);
        N1.PowerOff();
        _world.Until(() => _world.Fenced.Count > 0);
        N3.PausedUntil = _world.Now + 5500;
        Require(_world.Until(() => _world.Machines[1].Runs[0], 3500), "slow failover: it waits for a silent node");
    }

    private void LosesMount()
    {
        Begin(s_policies with { Conditions = [new() { Unit = "mount" }] });
        Array.ForEach(_world.Machines, machine => machine.LacksCondition = true);
        _world.Run(Next(8000));
        N1.Runs[Next(2)] = false;
        _world.Run(20_000);
        Require(_world.Web.Detail?.Contains("n1 does not meet", StringComparison.Ordinal) == true, "hidden: why it waits");
        _world.Machines[Next(3)].LacksCondition = false;
        Require(_world.Until(() => _world.IsRunning), "left down: a node meets the condition");
    }

    private void StartLies()
    {
        N1.StartLies = true;
        _world.Define(s_policies);
        Require(_world.Until(() => _world.IsRunning), "stalls: it stays where its start does nothing");
    }

    private void AddsWhatFails()
    {
        Begin(s_policies);
        _world.ExporterFails = Next(2) == 0;
        _world.Edit(Next(3));
        _world.After(Next(30_000), () => _world.Kill(N1, Next(3000)));
        for (int turn = 0; turn < 12; turn++)
        {
            _world.Run(5000);
            N1.Extras.Clear();
        }

        Require(IsUndisturbed && _world.IsRunning, "disturbed: by an added resource that fails");
        _world.ExporterFails = true;
        N1.PowerOff();
        Require(_world.Until(() => _world.IsRunning && _world.Holder != N1), "stalls: an added resource holds up the failover");
    }

    private void Removes()
    {
        Begin(s_policies);
        _world.Edit(Next(3));
        _world.Run(Next(2) == 0 ? 5000 : 70_000);
        if (Next(2) == 0)
        {
            _world.Kill(N1, 2000);
        }

        _world.Edit(null);
        _world.Run(10_000);
        Require(N1.Extras.Count == 0, "not as defined: a removed resource runs on");
        Require(IsUndisturbed && _world.IsRunning, "disturbed: by a removal");
    }

    private void EditsBesideDeadNode()
    {
        Begin(s_policies);
        N3.PowerOff();
        _world.Until(() => _world.View.Hosts[2].Unavailable is not null);
        N3.SwitchAt = long.MaxValue;
        if (Next(2) == 0)
        {
            _world.Edit(Next(3));
        }
        else
        {
            LeaveAlone();
            _world.Unmanage(false);
        }

        _world.Run(5000);
        N1.Runs[Next(2)] = false;
        Require(_world.Until(() => _world.IsRunning, 10_000), "left down: for a standby that can't answer");
        N1.PowerOff();
        Require(_world.Until(() => _world.IsRunning && _world.Holder != N1), "stalls: a dead standby holds up the failover");
    }

    private void RestartsDaemons()
    {
        Begin(s_policies);
        LeaveAlone();
        _world.RestartDaemons(N1, awayMs: 10_000);
        bool isEarly = Next(2) == 0;
        _world.Run(isEarly ? 1000 : 20_000);
        Require(isEarly || _world.Web is { Unmanaged: true, Node: "n1" }, "hidden: where the unmanaged service runs");
        _world.Unmanage(false);
        Require(_world.Until(() => _world.IsRunning) && _world.Actions.Count == 0, "touched: by a restart of the daemons");
    }

    private void HandsBackRepaired()
    {
        FailEverywhere();
        LeaveAlone();
        Array.ForEach(_world.Machines, machine => machine.StartFails = false);
        _world.StartByHand(_world.Machines[Next(3)], isWhole: true);
        _world.Unmanage(false);
        Require(_world.Until(() => _world.IsRunning, 5000) && _world.Actions.Count == 0, "touched: what was repaired");
    }

    private void HandsBackElsewhere()
    {
        Begin(s_policies);
        LeaveAlone();
        Array.Clear(N1.Runs);
        bool isMoved = Next(3) > 0;
        if (isMoved)
        {
            _world.StartByHand(N3, isWhole: true);
        }

        _world.Unmanage(false);
        Require(_world.Until(() => _world.IsRunning) && _world.Holder == (isMoved ? N3 : N1), "touched: it has moved");
        Require(!_world.Actions.Exists(action => action.StartsWith("n3", StringComparison.Ordinal)), "touched: the moved copy");
    }

    private void DrainsBothHomes()
    {
        Begin(s_policies with { Nodes = ["n1", "n3"] });
        _world.DefineWww(new ServiceSpec { Nodes = ["n2", "n3"], Prefer = ["n2"], Apart = ["web"] });
        _world.Run(5000);

        // A spare that returns claims both at once.
        _world.Drain(N3, isOn: Next(2) == 0);
        _world.Drain(N1, isOn: true);
        _world.Drain(_world.Machines[1], isOn: true);
        _world.After(5000, () => _world.Drain(N3, isOn: false));
        Require(!_world.Until(() => N3.RunsAny && N3.Extras.Count > 0, 20_000), "not apart: the spare runs both");
        Require(N3.RunsAny || N3.Extras.Count > 0, "stalls: the spare runs neither");
        Array.ForEach(_world.Machines, machine => _world.Drain(machine, isOn: false));
        Require(_world.Until(() => _world.IsRunning && _world.Www.State == ServiceState.Running), "stalls: one stays down");
    }

    private void StartsOnSuccessor()
    {
        Begin(s_policies with { Prefer = ["n1", "n3"] });
        _world.StartDaemonByHand(N3);
        N1.PowerOff();
        Require(_world.Until(() => _world.IsRunning && _world.Holder == N3), "stalls: a copy holds up the failover");
        Require(_world.Actions.FirstOrDefault() == "n3 stop db", "stale start: below a daemon that was started by hand");
    }

    private void BreaksStandby()
    {
        Begin(s_policies);
        (N3.IsBroken, N3.CheckNeedsMs) = (Next(2) == 0, Next(2) * 60_000);
        _world.Kill(N3, Next(3000));
        _world.Run(Next(20_000));
        N1.Runs[Next(2)] = false;
        Require(_world.Until(() => _world.IsRunning), "left down: for a standby whose programs fail");
        N1.PowerOff();
        Require(_world.Until(() => _world.IsRunning), "left down: no failover beside such a standby");
    }

    private void RestartsBesideNewSupervisor()
    {
        Begin(s_policies);
        N3.SlowProbeMs = 2500;
        _world.Kill(N3, 60_000);
        _world.StartDaemonByHand(N3);
        _world.Run(10_000);
        N1.Runs[1] = false;
        _world.Until(() => _world.Actions.Count > 0);
        _world.Kill(N3, 0);
        Require(_world.Until(() => _world.IsRunning), "left down: after a copy has been found");
    }

    private void LeaveAlone()
    {
        _world.Unmanage(true);
        Require(_world.Until(() => _world.Web.Unmanaged == true, 5000), "stalls: it is not left alone");
        _world.Run(1000);
    }

    private void FailEverywhere()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = true);
        _world.Define(s_policies with { Restarts = 0 });
        Require(_world.Until(() => _world.Web is { State: ServiceState.Failed, Node: null }), "circles: it never fails");
        _world.Actions.Clear();
    }

    private void Begin(ServiceSpec policies)
    {
        _world.Define(policies);
        Require(_world.Until(() => _world.IsRunning), "stalls: it never started");
        _world.Actions.Clear();
    }

    private int Next(int below) => _world.Dice.Next(below);

    private void Require(bool holds, string violation) => _world.Require(holds, violation);
}
