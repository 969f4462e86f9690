using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

public class BatchedNoteTests
{
    private readonly TrustRig _rig = TrustRig.WithBmc();

    public BatchedNoteTests()
    {
        foreach (uint node in new uint[] { 4, 5 })
        {
            NodeAdd add = new() { Node = node, Name = $"n{node}", Addresses = { $"n{node}:7001" }, Who = "ann" };
            _rig.Driver.Commit(new Command { NodeAdd = add });
        }

        _rig.Probed(_rig.Begin(_rig.Bmc) with { IsBatched = true }, isOn: true);
        _rig.Run(1);
        Assert.Equal(DeviceStanding.StandingUnseen, _rig.Recorded(_rig.Bmc));
        Assert.Null(_rig.Doubt(_rig.Bmc));
    }

    [Fact]
    public void A_reading_shares_the_entry_of_the_next_path_report()
    {
        var next = _rig.State.AppliedIndex.Next;
        PathState path =
            new() { Device = "bmc", DeviceVersion = _rig.Bmc.Version, Target = "n3", Verdict = PathVerdict.PathSound };
        PathReport report = new() { Node = 1, Incarnation = _rig.Node.Incarnation.Value, Paths = { path } };

        _rig.Node.Submit(new Command { PathReport = report }, _rig.Driver.Now);
        _rig.Run(0.1);

        Assert.Equal((DeviceStanding.StandingSeenOn, next), (_rig.Recorded(_rig.Bmc), _rig.State.AppliedIndex));
    }

    [Fact]
    public void It_does_not_wait_once_its_target_has_failed()
    {
        _rig.Die();
        _rig.Run(0.02);

        Assert.Equal(DeviceStanding.StandingSeenOn, _rig.Recorded(_rig.Bmc));
    }

    [Fact]
    public void It_does_not_end_a_later_doubt()
    {
        _rig.Probe(_rig.Bmc, isOn: false);
        _rig.Run(1);
        _rig.Die();
        _rig.Run(0.02);

        Assert.Equal(DeviceStanding.StandingOffWhileRunning, _rig.Recorded(_rig.Bmc));
    }
}
