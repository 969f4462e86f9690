using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class ShutDownWorkerTests
{
    private readonly ReplicatedFencing _fencing = new();

    [Theory]
    [InlineData(NodeLabels.Cordoned, false, true, FencePhase.Closed)]
    [InlineData("other", true, true, FencePhase.Closed)]
    [InlineData("other", false, true, FencePhase.SwitchingOn)]
    [InlineData(NodeLabels.Cordoned, true, false, FencePhase.SwitchingOn)]
    public void Only_a_retiring_worker_that_was_found_off_stays_off(string label, bool drains, bool wasOff, FencePhase phase)
    {
        Fail(label, drains);

        Assert.Equal(phase, Finish(wasOff));
        Assert.True(_fencing.Operation.Release!.IsOwed);
    }

    [Fact]
    public void It_is_powered_on_if_an_earlier_attempt_may_have_switched_it_off()
    {
        Fail();
        _fencing.Finish(ReplicatedFencing.Unreachable with { Failure = AttemptFailures.Unreported });
        _fencing.Run(0.5);

        Assert.Equal(FencePhase.SwitchingOn, Finish());
    }

    [Fact]
    public void It_is_powered_on_if_an_operator_asks_for_the_reboot()
    {
        Fail();
        FenceOpen open = new() { Node = 3, Kind = FenceKind.Reboot, Reason = "test", Requester = "ann" };
        _fencing.Driver.Commit(new Command { FenceOpen = open });

        Assert.Equal(FencePhase.SwitchingOn, Finish());
    }

    [Fact]
    public void It_is_powered_on_if_its_vote_is_needed()
    {
        _fencing.Put(StateDriver.Device("bmc-2", "n2"));
        _fencing.Down(2);
        _fencing.Finish(ReplicatedFencing.Off);
        _fencing.Driver.Log.Silent.Remove(new NodeId(2));
        _fencing.Run(0.5);
        Fail();

        Assert.Equal(FencePhase.SwitchingOn, Finish());
    }

    private void Fail(string label = NodeLabels.Cordoned, bool drains = false)
    {
        _fencing.Put(StateDriver.Device("bmc-3", "n3"));
        ulong incarnation = _fencing.State.FindNode("n3")!.Incarnation.Value;
        WorkloadDeclare declare = new() { Node = 3, Incarnation = incarnation, HasWorkload = true, Kubelet = "192.0.2.3:1" };
        _fencing.Driver.Commit(new Command { WorkloadDeclare = declare });
        _fencing.Down(3, FenceKind.Reboot);
        NodeConfigure change = new() { Node = 3, Who = "ann", Draining = drains, SetLabels = true };
        change.Labels.Add(new Label { Key = label, Value = "true" });
        _fencing.Driver.Commit(new Command { NodeConfigure = change });
        _fencing.Run(7);
    }

    private FencePhase Finish(bool wasOff = true)
    {
        _fencing.Finish(ReplicatedFencing.Off, wasOff);
        return _fencing.Operation.Phase;
    }
}
