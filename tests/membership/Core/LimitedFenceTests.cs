using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

public sealed class LimitedFenceTests
{
    private readonly ReplicatedFencing _fencing = new();

    public LimitedFenceTests() => _fencing.Put(StateDriver.Device("pdu", "n2", "n3"));

    [Theory]
    [InlineData(1, 3, 2, "fencing.windowMax")]
    [InlineData(10, 1, 3, "fencing.rebootsMax")]
    public void A_limited_request_counts_once_and_opens_nothing_beyond_a_limit(uint window, uint reboots, uint next, string limit)
    {
        _fencing.Change(new FencingSettings { WindowMax = window, RebootsMax = reboots });
        _fencing.Driver.Commit(Request(3));
        Assert.Contains("is open", _fencing.State.TakeImage().ToState().Try(Request(2), 0).Detail, StringComparison.Ordinal);
        _fencing.Down(3, FenceKind.Reboot);
        _fencing.Run(0.1);
        _fencing.Finish(ReplicatedFencing.Off);
        _fencing.Run(0.1);
        _fencing.Finish(ReplicatedFencing.Off with { Evidence = Evidence.None });
        _fencing.Rejoin(3, 31);
        _fencing.Run(0.2);

        Assert.Single(_fencing.State.FencesInWindow);
        ClusterState copy = _fencing.State.TakeImage().ToState();
        Assert.Contains(limit, copy.Try(Request(next), 0).Detail, StringComparison.Ordinal);
        Assert.Empty(copy.OpenOperations);
    }

    [Theory]
    [InlineData(HoldCause.Kubelet, true)]
    [InlineData(HoldCause.Window, false)]
    public void The_cluster_overrides_only_the_hold_of_a_kubelet(HoldCause cause, bool isAccepted)
    {
        ClusterState copy = _fencing.State.TakeImage().ToState();
        ulong id = copy.Try(Request(3), 0).Id;
        Assert.True(copy.Try(new Command { FenceHold = new() { Operation = id, Cause = cause } }, 0).Accepted);
        Command command = new() { FenceOverride = new() { Operation = id, Who = FenceOperation.ByNotReadyLimit, Reason = "x" } };

        Assert.Equal(isAccepted, copy.Try(command, 0).Accepted);
    }

    private static Command Request(uint node) => new()
    {
        FenceOpen = new() { Node = node, Kind = FenceKind.Reboot, Reason = "NotReady", Requester = "cluster", Limited = true },
    };
}
