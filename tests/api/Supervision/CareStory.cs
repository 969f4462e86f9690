using Cluster.Api.Contract;
using Cluster.Api.Supervision;

namespace Cluster.Api.Planning.Tests;

/// <summary>One seed: an outage, a bad link or an operator's work must cost a service no more than it has to.</summary>
internal sealed class CareStory(int seed, SupervisorMutations mutations)
{
    private static readonly ServiceSpec s_policies = new() { Prefer = ["n1"], Restarts = 0, CheckEveryMs = 2000 };

    private readonly ServiceWorld _world = new(seed, mutations);

    private ServiceMachine N1 => _world.Machines[0];

    private int Starts => _world.Actions.Count(action => action.EndsWith("start ip", StringComparison.Ordinal));

    /// <returns>What was violated, each beginning with the checker's name.</returns>
    public List<string> Run()
    {
        Action[] stories = [OutageEnds, TryCannotStop, CableFlaps, AllLoseIt, WorkByHand, AddedRunsElsewhere];
        stories[seed % stories.Length]();
        return _world.Violations;
    }

    private void OutageEnds()
    {
        FailEverywhere();
        Require(!_world.Until(() => _world.Web.State != ServiceState.Failed, 60_000 + Next(40_000)), "hidden: the failure");
        _world.Actions.Clear();
        _world.Run(80_000);
        Require(Starts <= 6, $"circles: {Starts} tries in 80 s");
        _world.Machines[Next(3)].StartFails = false;
        Require(_world.Until(() => _world.IsRunning), "left down: a node could have run it for a minute");
    }

    private void TryCannotStop()
    {
        FailEverywhere();
        (N1.StartFails, N1.StopFails) = (false, true);
        Require(_world.Until(() => N1.Runs[1]), "left down: it is not tried");
        N1.Runs[1] = false;
        _world.Run(40_000);
        Require(_world.Fenced.Count == 0, "needless fence: for a try");
        N1.StopFails = false;
        Require(_world.Until(() => _world.IsRunning, 90_000), "left down: after a try that was blocked");
    }

    private void CableFlaps()
    {
        Begin(s_policies with { Failback = true });
        N1.LacksCarrier = true;
        Require(_world.Until(() => _world.IsRunning && _world.Holder != N1, 6000), "unreachable: it stays without a carrier");
        for (long end = _world.Now + 60_000; _world.Now < end;)
        {
            N1.LacksCarrier = !N1.LacksCarrier;
            _world.Run(200 + Next(10_000));
        }

        Require(Starts <= 1, $"circles: {Starts} moves for one cable");
        N1.LacksCarrier = false;
        Require(_world.Until(() => _world.IsRunning && _world.Holder == N1), "stalls: it does not fail back");
    }

    private void AllLoseIt()
    {
        Begin(s_policies with { Conditions = [new() { Ping = ["192.0.2.1"], Fall = 1 + Next(3), Rise = 1 + Next(3) }] });

        // So that the nodes check at different moments.
        Array.ForEach(_world.Machines, machine => _world.Kill(machine, Next(2000)));
        _world.Run(5000);
        for (int turn = 0; turn < 6; turn++)
        {
            bool isLost = turn % 2 == 0;
            Array.ForEach(_world.Machines, machine => machine.LacksCondition = isLost);
            _world.Run(8000 + Next(2000));
            Require(isLost == (_world.Web.Detail is not null), "hidden: what its node lacks");
        }

        Require(_world.Actions.Count == 0, "disturbed: for a fault of all nodes");
    }

    private void WorkByHand()
    {
        Begin(s_policies);
        _world.Unmanage(true);
        Require(_world.Until(() => _world.Web.Unmanaged == true, 5000), "stalls: it is not left alone");
        (N1.Runs[1], N1.LacksCarrier) = (false, true);
        _world.After(Next(10_000), () => _world.Kill(N1, Next(5000)));
        _world.Run(20_000);
        (N1.Runs[1], N1.LacksCarrier) = (Next(2) == 0, false);
        _world.Run(5000);
        Require(_world.Actions.Count == 0 && _world.Holder == N1, "disturbed: while it is unmanaged");
        _world.Unmanage(false);
        Require(_world.Until(() => _world.IsRunning) && Starts == 0, "disturbed: when it is handed back");
    }

    private void AddedRunsElsewhere()
    {
        _world.Define(s_policies, onlyAddress: true);
        Require(_world.Until(() => _world.Web.State == ServiceState.Running), "stalls: it never started");
        ServiceMachine other = _world.Machines[2];
        (other.Runs[1], other.SlowMs) = (true, 1000 + Next(2000));
        other.SlowProbeMs = Next(2) * 20_000; // Longer than the look before a start waits.
        _world.Define(s_policies);
        _world.Until(() => N1.Runs[1]);

        // The copy predates the resource, so only its overlap with the new one counts.
        _world.Violations.RemoveAll(text => text.StartsWith("runs twice", StringComparison.Ordinal));
        Require(!other.Runs[1], "runs twice: the added resource");
        Require(_world.Until(() => _world.IsRunning) && Starts == 1, "disturbed: by an added resource");
    }

    private void FailEverywhere()
    {
        Array.ForEach(_world.Machines, machine => machine.StartFails = true);
        _world.Define(s_policies);
        Require(_world.Until(() => _world.Web.State == ServiceState.Failed), "circles: it never counts as failed");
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
