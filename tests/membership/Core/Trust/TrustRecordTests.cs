using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>Which notes the replicated state takes, and what a change of a device leaves of them.</summary>
public sealed class TrustRecordTests
{
    private const DeviceStanding SeenOn = DeviceStanding.StandingSeenOn;
    private const DeviceStanding Unseen = DeviceStanding.StandingUnseen;
    private readonly StateDriver _driver = new();

    public TrustRecordTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.Put(Pdu());
    }

    private DeviceKey Key => DeviceKey.Of(_driver.State.Topology.FindDevice("pdu")!);

    private DeviceStanding Standing => TrustRules.Find(_driver.Node(3), Key).Standing;

    [Theory]
    [InlineData("timeout", SeenOn)]
    [InlineData("level", SeenOn)]
    [InlineData("another node's plug", SeenOn)]
    [InlineData("plug", Unseen)]
    [InlineData("second plug", Unseen)]
    [InlineData("address", Unseen)]
    [InlineData("new parameter", Unseen)]
    [InlineData("agent", Unseen)]
    public void A_change_keeps_the_trust_only_if_the_device_selects_the_same(string change, DeviceStanding expected)
    {
        Report(Note(SeenOn));
        DeviceKey former = Key;
        FenceDeviceConfig pdu = Pdu();
        Action apply = change switch
        {
            "timeout" => () => pdu.OffTimeoutMs = 9000,
            "level" => () => pdu.Level = 2,
            "another node's plug" => () => pdu.Plugs[0].Plugs[0] = "7",
            "plug" => () => pdu.Plugs[1].Plugs[0] = "7",
            "second plug" => () => pdu.Plugs[1].Plugs.Add("7"),
            "address" => () => pdu.Parameters[0].Value = "10.1.0.2",
            "new parameter" => () => pdu.Parameters.Add(new DeviceParameter { Name = "port", Value = "624" }),
            _ => () => pdu.Agent = "redfish",
        };
        apply();

        Assert.True(_driver.Put(pdu).Accepted);

        Assert.NotEqual(former, Key);
        Assert.Equal(expected, Standing);
        Assert.Equal(Unseen, TrustRules.Find(_driver.Node(3), former).Standing);
    }

    [Theory]
    [InlineData(DeviceStanding.StandingOffUnfinished)]
    [InlineData(DeviceStanding.StandingOffWhileRunning)]
    public void A_longer_timeout_ends_no_doubt(DeviceStanding doubt)
    {
        Report(Note(doubt));
        FenceDeviceConfig pdu = Pdu();
        pdu.OffTimeoutMs = 9000;

        _driver.Put(pdu);

        Assert.Equal(doubt, Standing);
    }

    [Fact]
    public void A_device_that_is_removed_and_added_again_starts_unseen()
    {
        Report(Note(SeenOn));

        _driver.RemoveDevice("pdu");
        _driver.Put(Pdu());

        Assert.Empty(_driver.Node(3).DeviceTrust);
    }

    [Fact]
    public void A_note_about_a_former_configuration_is_dropped()
    {
        DeviceNote late = Note(SeenOn);
        FenceDeviceConfig pdu = Pdu();
        pdu.Plugs[1].Plugs[0] = "7";
        _driver.Put(pdu);

        Report(late);

        Assert.Empty(_driver.Node(3).DeviceTrust);
    }

    [Fact]
    public void A_reading_of_a_former_incarnation_is_dropped()
    {
        DeviceNote late = Note(SeenOn);
        Assert.True(_driver.Join(3, nonce: 30).Accepted);

        Report(late);

        Assert.Equal(Unseen, Standing);
    }

    [Theory]
    [InlineData(DeviceStanding.StandingOffUnfinished)]
    [InlineData(DeviceStanding.StandingOffWhileRunning)]
    public void A_late_reading_does_not_overrule_a_newer_doubt(DeviceStanding doubt)
    {
        DeviceNote late = Note(SeenOn);
        DeviceNote against = Note(doubt);
        against.AsOf++;
        Report(against);

        Report(late);
        Assert.Equal(doubt, Standing);

        Report(Note(SeenOn));
        Assert.Equal(SeenOn, Standing);
    }

    [Fact]
    public void A_lighter_doubt_does_not_replace_a_disproof()
    {
        Report(Note(DeviceStanding.StandingDisproved), Note(DeviceStanding.StandingOffUnfinished));
        Report(Note(SeenOn));

        Assert.Equal(DeviceStanding.StandingDisproved, Standing);
    }

    [Fact]
    public void Notes_about_unknown_nodes_devices_and_standings_are_skipped()
    {
        DeviceNote[] notes = [Note(SeenOn), Note(SeenOn), Note((DeviceStanding)99)];
        notes[0].Target = 9;
        notes[1].Device = "none";

        Report(notes);

        Assert.Empty(_driver.Node(3).DeviceTrust);
    }

    [Fact]
    public void Only_the_newest_records_of_file_devices_are_kept()
    {
        Report(Note(SeenOn));

        for (ulong hash = 1; hash <= 100; hash++)
        {
            Report(OfFile(hash));
        }

        IEnumerable<DeviceTrust> kept = _driver.Node(3).DeviceTrust.Where(each => each.IsOfFile);
        Assert.Equal(Enumerable.Range(37, 64), kept.Select(each => (int)each.Version));
        Assert.Equal(SeenOn, Standing);
    }

    [Fact]
    public void A_node_that_returns_on_the_same_boot_disproves_the_file_device_that_called_it_off()
    {
        Report(OfFile(0xA1));
        _driver.Down(3);
        ulong operation = _driver.State.Operations.Last().Id.Value;
        _driver.Start(operation, 1, 1);
        FenceAttemptEnd end = new() { Operation = operation, Attempt = 1, Succeeded = true, Device = "pdu" };
        end.Evidence = Evidence.ObservedOff;
        _driver.Apply(new Command { FenceAttemptEnd = end });

        Assert.False(_driver.Join(3, nonce: 30).Accepted);

        Assert.Equal(DeviceStanding.StandingDisproved, Assert.Single(_driver.Node(3).DeviceTrust).Standing);
    }

    private static FenceDeviceConfig Pdu()
    {
        FenceDeviceConfig pdu = StateDriver.Device("pdu", "n2", "n3");
        pdu.Parameters.Add(new DeviceParameter { Name = "address", Value = "10.1.0.1" });
        pdu.Plugs.Add(new PlugMap { Target = "n2", Plugs = { "2" } });
        pdu.Plugs.Add(new PlugMap { Target = "n3", Plugs = { "3" } });
        return pdu;
    }

    private DeviceNote OfFile(ulong hash)
    {
        DeviceNote note = Note(SeenOn);
        note.IsOfFile = true;
        note.Version = hash;
        return note;
    }

    private DeviceNote Note(DeviceStanding standing) => new()
    {
        Target = 3,
        TargetIncarnation = _driver.Life(3),
        Device = "pdu",
        Version = Key.Version,
        Standing = standing,
        HasLease = true,
        AsOf = _driver.State.AppliedIndex.Value,
    };

    private void Report(params DeviceNote[] notes) =>
        Assert.True(_driver.Apply(new Command { DeviceReport = new DeviceReport { Notes = { notes } } }).Accepted);
}
