using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>
/// A node that was only cut off from what it shares, in a cluster that was founded anew from a copy: nobody knows on which boot it ran, yet it comes back once its machine has booted anew.
/// </summary>
public sealed class CutOffNodeTests
{
    private readonly StateDriver _driver = new();

    public CutOffNodeTests()
    {
        _driver.AllJoinAtNewestLevel();
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        san.UnfencesAtJoin = true;
        Assert.True(_driver.Put(san).Accepted);
    }

    [Fact]
    public void It_comes_back_once_its_machine_has_booted_anew_since_it_first_asked()
    {
        Survive();
        CutOff();

        // It may have booted and joined again after the copy was made, and have been cut off on this very boot.
        CommandOutcome first = _driver.Join(3, nonce: 93, boot: "b2");
        Assert.Equal(OutcomeCode.NotProvenStopped, first.Code);
        Assert.Contains("reboot the machine", first.Detail, StringComparison.Ordinal);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 94, boot: "b2").Code);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(3).State);

        Assert.True(_driver.Join(3, nonce: 95, boot: "b3").Accepted);
        Assert.True(_driver.Node(3) is { State: NodeLifeState.Up, AwaitsUnfencing: true });
        FenceOperation unfencing = _driver.State.OpenUnfencing(new(3))!;
        Assert.Equal(OutcomeCode.WrongState, _driver.JoinGroup(3, 33).Code);
        _driver.Start(unfencing.Id.Value, 1, 1, AttemptAction.SwitchOn);
        _driver.End(unfencing.Id.Value, 1, succeeded: true);
        Assert.True(_driver.JoinGroup(3, 33).Accepted);
    }

    [Fact]
    public void One_that_was_cut_off_before_the_copy_was_made_comes_back_too()
    {
        CutOff();
        Survive();
        Assert.True(_driver.Node(3) is { State: NodeLifeState.Up, IsMaintained: true });

        // The old cut says nothing of later lives: it is to be proven anew.
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93, boot: "b2").Code);
        _driver.Down(3);
        Assert.Equal(OutcomeCode.WrongState, _driver.Fence(3, kind: FenceKind.On).Code);
        Prove(_driver.Fence(3).Id);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93, boot: "b2").Code);
        Assert.True(_driver.Join(3, nonce: 94, boot: "b3").Accepted);
    }

    [Fact]
    public void An_operator_may_have_it_let_in_when_it_was_cut_off_from_the_others_too_and_that_proves_nothing()
    {
        Survive();
        CutOff();
        ulong unfencing = _driver.Fence(3, kind: FenceKind.On).Id;
        _driver.Start(unfencing, 1, 1, AttemptAction.SwitchOn);
        _driver.End(unfencing, 1, succeeded: true);
        Assert.Equal(NodeLifeState.Fenced, _driver.Node(3).State);
        Assert.Equal(OutcomeCode.NotProvenStopped, _driver.Join(3, nonce: 93, boot: "b2").Code);
        Assert.True(_driver.Join(3, nonce: 94, boot: "b3").Accepted);
    }

    [Fact]
    public void The_boot_it_asked_from_is_remembered_by_a_saved_state()
    {
        Survive();
        CutOff();
        _driver.Join(3, nonce: 93, boot: "b2");
        Assert.Equal("b2", _driver.Copy().FindNode("n3")!.BootId);
    }

    [Fact]
    public void Whom_an_operator_vouches_for_joins_at_once_though_it_was_cut_off_when_the_copy_was_made()
    {
        CutOff();
        _driver.Refound(Plan() with { Stopped = [new(1), new(2), new(3)] });
        Assert.Equal((NodeLifeState.Fenced, Evidence.ConfirmedByHuman), (_driver.Node(3).State, _driver.Node(3).Evidence));
        Assert.True(_driver.Join(3, nonce: 93).Accepted);
    }

    private static RefoundingPlan Plan() => new() { Founding = Founding.Of(1, 77), Voters = [new(1), new(2), new(3)], Who = "ann", AtUnixMs = 5 };

    private void Survive()
    {
        _driver.Refound(Plan() with { Voters = [new(1)], Survivor = new(1) });
        Assert.True(_driver.Join(1, nonce: 91).Accepted);
    }

    private void CutOff()
    {
        _driver.Down(3);
        Prove(_driver.State.OpenOperation(new(3), _driver.Node(3).Incarnation)!.Id.Value);
    }

    private void Prove(ulong operation)
    {
        Assert.True(_driver.Start(operation, 1, 1).Accepted);
        Assert.True(_driver.End(operation, 1, succeeded: true, Evidence.FabricCut).Accepted);
        Assert.Equal((NodeLifeState.Fenced, Evidence.FabricCut), (_driver.Node(3).State, _driver.Node(3).Evidence));
        if (_driver.State.OpenOperation(new(3), _driver.Node(3).Incarnation) is not null)
        {
            // The end of a reboot switches its power on, if anything, and lets nobody in.
            _driver.Start(operation, 2, 1, AttemptAction.SwitchOn);
            _driver.End(operation, 2, succeeded: true);
        }
    }
}
