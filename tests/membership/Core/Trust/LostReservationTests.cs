using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>Members are unfenced again when a shared disk has lost its reservation or a key.</summary>
public sealed class LostReservationTests
{
    private readonly TrustRig _rig = new();

    [Fact]
    public void All_members_are_unfenced_at_once_and_then_ever_more_rarely()
    {
        Add(onTarget: true);

        ReportLoss();

        Assert.Equal(["n2", "n3"], UnfencedAfter(1.5));
        Assert.Contains("lost its reservation", _rig.State.Operations.Last().Reason, StringComparison.Ordinal);
        Assert.Empty(UnfencedAfter(55));
        Assert.Equal(["n2", "n3"], UnfencedAfter(10));
        Assert.Empty(UnfencedAfter(100));
    }

    [Fact]
    public void A_node_that_is_down_is_not_unfenced()
    {
        Add(onTarget: true);
        _rig.Die();

        ReportLoss();

        Assert.Equal(["n2"], UnfencedAfter(1.5));
    }

    [Theory]
    [InlineData(true, "n2 n3", null)]
    [InlineData(false, "", "off-while-running")]
    public void A_lost_key_is_restored_but_no_port_of_a_switch_is_opened(bool onTarget, string unfenced, string? doubt)
    {
        Add(onTarget);

        _rig.Probe(_rig.KeyOf("san"), isOn: false);

        Assert.Equal(unfenced, string.Join(' ', UnfencedAfter(2)));
        Assert.Equal(doubt, _rig.Doubt(_rig.KeyOf("san")));
    }

    private void Add(bool onTarget)
    {
        FenceDeviceConfig san = StateDriver.Device("san", "n2", "n3");
        (san.UnfencesAtJoin, san.OnRunsOnTarget) = (true, onTarget);
        _rig.Put(san);
        Assert.Equal(["n2", "n3"], UnfencedAfter(1.5));
    }

    private void ReportLoss()
    {
        PathState path = new()
        {
            Device = "san",
            DeviceVersion = _rig.KeyOf("san").Version,
            Target = "n3",
            Verdict = PathVerdict.PathBroken,
            Failure = "not-enforced",
        };
        PathReport report = new() { Node = 1, Incarnation = _rig.Node.Incarnation.Value, Paths = { path } };
        _rig.Driver.Commit(new Command { PathReport = report });
    }

    /// <summary>Lets time pass, and then the unfencings succeed that are under way.</summary>
    private string[] UnfencedAfter(double seconds)
    {
        _rig.Run(seconds);
        FenceOperation[] open = [.. _rig.State.OpenOperations.Where(operation => operation.Kind == FenceKind.On)];
        foreach (FenceOperation operation in open)
        {
            FenceAttemptEnd end = new() { Operation = operation.Id.Value, Attempt = operation.Running!.Number, Succeeded = true };
            _rig.Driver.Commit(new Command { FenceAttemptEnd = end });
        }

        return [.. open.Select(operation => operation.NodeName)];
    }
}
