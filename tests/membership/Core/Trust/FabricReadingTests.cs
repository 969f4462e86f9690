using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>A fabric device must have read the very incarnation as on, or have unfenced it and read it back.</summary>
public sealed class FabricReadingTests
{
    [Fact]
    public void A_fabric_device_that_never_unfences_must_see_each_incarnation()
    {
        TrustRig rig = new();
        DeviceKey port = new("port", IsOfFile: true, Version: 7);
        rig.Probed(rig.Begin(port) with { IsFabric = true }, isOn: true);
        Assert.Null(rig.Doubt(port));

        rig.Die();
        rig.Reboot();

        Assert.Equal(AttemptFailures.Unproven, rig.Doubt(port));
    }

    [Theory]
    [InlineData(false, null)]
    [InlineData(true, AttemptFailures.Unproven)]
    public void Unfencing_counts_as_a_reading_only_if_it_read_the_node_back(bool isUnread, string? doubt)
    {
        TrustRig rig = new();
        FenceDeviceConfig san = StateDriver.Device("san", "n3");
        san.UnfencesAtJoin = true;
        rig.Put(san);

        rig.Attempt(new AttemptOutcome(true, Evidence.None, "", "on", "san", TimeSpan.Zero) { IsUnread = isUnread });

        Assert.False(rig.Target.AwaitsUnfencing);
        Assert.Equal(doubt, rig.Doubt(rig.KeyOf("san")));
    }
}
