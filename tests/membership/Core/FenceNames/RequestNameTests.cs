using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.FenceNames;

/// <summary>Requests that are the same are one operation, and what was done stays known. The last words of a title are a name of Pacemaker's list (NameTableTests).</summary>
public class RequestNameTests
{
    private readonly DeviceRack _rack = new();

    [Fact]
    public void A_second_request_for_the_same_is_answered_with_the_first_operation__custom_merge_single()
    {
        _rack.Works("true1");
        AssertMerged(2, ["off true1"]);
    }

    [Fact]
    public void Many_requests_for_the_same_are_one_operation__custom_merge_multiple()
    {
        _rack.Works("true1", device => device.DelayBaseMs = 300);
        AssertMerged(5, ["off true1"]);
    }

    [Fact]
    public void Many_requests_for_the_same_are_one_operation_over_all_its_levels__custom_merge_with_topology()
    {
        _rack.Fails("false1").Works("true1").Fails("false2").Arrange((1, "false1 false2"), (2, "true1"));
        AssertMerged(5, ["off false1+false2", "off true1"]);
    }

    [Fact]
    public void Requests_for_other_nodes_or_another_end_are_not_merged__custom_no_merge()
    {
        StateDriver driver = new();
        driver.AllJoinAtNewestLevel();
        ulong first = driver.Fence(3, kind: FenceKind.Off).Id;
        driver.Down(2);
        ulong second = driver.State.OpenOperations.Single(operation => operation.Node == new NodeId(2)).Id.Value;

        Assert.NotEqual(first, second);
        Assert.Equal(OutcomeCode.Conflict, driver.Fence(3, kind: FenceKind.Reboot).Code);
        Assert.Equal([first, second], driver.State.OpenOperations.Select(operation => operation.Id.Value));
    }

    [Fact]
    public void The_last_operation_is_told_with_what_it_observed_also_after_a_full_restart__fence_history()
    {
        _rack.Fails("false1").Works("true1", device => device.Level = 2);
        _rack.Fence();

        ClusterState anew = new([new(new(1), "n1"), new(new(2), "n2"), new(new(3), "n3")]);
        anew.Restore(_rack.State.Save(), _rack.State.AppliedIndex);
        FenceOperation last = anew.Operations.Last(operation => operation.NodeName == "n3");
        Assert.Equal((FenceKind.Off, FencePhase.Closed, "fenced", Evidence.ObservedOff), (last.Kind, last.Phase, last.Result, last.Evidence));
        Assert.Equal(
            [("false1", false, "unreachable"), ("true1", true, "")],
            last.Attempts.Select(attempt => (attempt.Devices[0], attempt.Succeeded, attempt.Failure)));
    }

    private void AssertMerged(int requests, string[] asked)
    {
        NodeDriver driver = _rack.Fencing.Driver;
        ulong[] sent =
        [
            .. Enumerable.Range(0, requests).Select(i => driver.Node.Submit(
                new Command { FenceOpen = new FenceOpen { Node = 3, Kind = FenceKind.Off, Reason = "smoke", Requester = $"client {i}", IdempotencyKey = $"key {i}" } }, driver.Now)),
        ];
        _rack.Fencing.Run(0.1);
        driver.Log.Silent.Add(new NodeId(3));
        _rack.Fence();

        CommandOutcome[] outcomes = [.. sent.Select(request => driver.Outcomes.Single(outcome => outcome.Request == request).Outcome)];
        Assert.All(outcomes, outcome => Assert.Equal((true, _rack.Fencing.Operation.Id.Value), (outcome.Accepted, outcome.Id)));
        Assert.Equal(asked, _rack.Asked);
        Assert.Equal("fenced", Assert.Single(_rack.State.Operations).Result);
    }
}
