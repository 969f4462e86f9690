using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests.Trust;

/// <summary>A new boot id ends an incarnation only on the same machine, and only after its lease.</summary>
public sealed class SuccessionTests
{
    private static readonly string[] s_machine = ["uuid-3", "serial-3"];
    private readonly StateDriver _driver = new();
    private readonly ulong _member;

    public SuccessionTests()
    {
        _driver.AllJoinAtNewestLevel();
        Assert.True(Join(30, "b1", s_machine).Accepted);
        _member = _driver.JoinGroup(3, 7).Id;
        _driver.TakeEvents();
    }

    private NodeRecord Node => _driver.Node(3);

    [Fact]
    public void A_new_boot_waits_for_the_former_lease_and_then_joins_without_a_fence()
    {
        ulong former = _driver.Life(3);

        CommandOutcome early = Join(31, "b2", s_machine);

        Assert.Equal(OutcomeCode.NotProvenStopped, early.Code);
        Assert.Contains("may still hold its lease", early.Detail, StringComparison.Ordinal);
        Assert.Equal((NodeLifeState.Up, former), (Node.State, _driver.Life(3)));
        Assert.Empty(_driver.TakeEvents());

        _driver.Down(3);

        Assert.Equal(
            [$"down n3 i{former}", "fenced n3 process-exited", $"up n3 i{_driver.Life(3)}"],
            _driver.TakeEvents().Where(words => words.Contains(" n3", StringComparison.Ordinal)));
        Assert.Equal(("b2", 31UL), (Node.BootId, Node.Nonce));
        Assert.Empty(_driver.State.Operations);
        Assert.Equal(_driver.Life(3), Join(31, "b2", s_machine).Id);
    }

    [Fact]
    public void A_new_boot_of_a_node_that_is_down_joins_at_once()
    {
        _driver.Down(3);

        Assert.True(Join(31, "b2", "UUID-3", "serial-3", "a newly readable serial").Accepted);
    }

    [Fact]
    public void A_waiting_boot_does_not_get_past_an_operators_fence()
    {
        Join(31, "b2", s_machine);
        _driver.Fence(3);

        _driver.Down(3);

        Assert.Equal((NodeLifeState.Down, null), (Node.State, Node.Successor));
        Assert.Single(_driver.State.OpenOperations);
    }

    [Fact]
    public void A_restart_of_the_original_daemon_drops_the_waiting_boot()
    {
        Join(31, "b2", s_machine);
        Command restart = JoinOf(32, "b1", s_machine);
        restart.NodeJoin.ExitedMembers.Add(_member);

        Assert.True(_driver.Apply(restart).Accepted);
        _driver.Down(3);

        Assert.Equal(NodeLifeState.Down, Node.State);
    }

    [Theory]
    [InlineData("uuid-9 serial-9")]
    [InlineData("uuid-9 serial-3")]
    [InlineData("")]
    public void Another_machine_joins_only_after_a_confirmation(string identities)
    {
        string[] other = identities.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        Assert.Contains("identity differs", Join(31, "b2", other).Detail, StringComparison.Ordinal);

        _driver.Down(3);
        Assert.Equal(OutcomeCode.NotProvenStopped, Join(31, "b2", other).Code);
        Assert.Single(_driver.State.OpenOperations);

        _driver.Confirm(3);
        Assert.True(Join(31, "b2", other).Accepted);
        Assert.Equal(other, Node.Identities);
    }

    [Theory]
    [InlineData("uuid-3", 1)]
    [InlineData("uuid-9", 0)]
    public void What_devices_have_shown_stays_with_the_machine(string uuid, int records)
    {
        DeviceNote note = new() { Target = 3, TargetIncarnation = _driver.Life(3), Device = "bmc", IsOfFile = true };
        note.HasLease = true;
        note.Standing = DeviceStanding.StandingSeenOn;
        _driver.Apply(new Command { DeviceReport = new DeviceReport { Notes = { note } } });
        Fence(Evidence.ObservedOff);

        Assert.True(Join(31, "b2", uuid, "serial-3").Accepted);

        Assert.Equal(records, Node.DeviceTrust.Count);
    }

    [Fact]
    public void After_a_copy_was_seen_no_new_boot_joins_before_a_fence()
    {
        Join(31, "b2", s_machine);

        Assert.True(Copied(_driver.Life(3)).Accepted);

        Assert.Contains("two machines have run as this node", Join(31, "b2", s_machine).Detail, StringComparison.Ordinal);
        _driver.Down(3);
        Assert.Equal((NodeLifeState.Down, OutcomeCode.NotProvenStopped), (Node.State, Join(31, "b2", s_machine).Code));
        Fence(Evidence.ObservedOff);
        Assert.True(Join(31, "b2", s_machine).Accepted);
        Assert.False(Node.HasCopy);
    }

    [Fact]
    public void A_copy_is_recorded_only_for_an_incarnation_that_another_boot_waits_for()
    {
        Assert.Equal(OutcomeCode.Stale, Copied(_driver.Life(3)).Code);
        Join(31, "b2", s_machine);

        Assert.Equal(OutcomeCode.Stale, Copied(_driver.Life(3) - 1).Code);
        Assert.False(Node.HasCopy);
    }

    [Fact]
    public void A_node_that_was_only_cut_off_yields_to_another_machine_after_a_confirmation()
    {
        Fence(Evidence.FabricCut);
        Assert.Contains("identity differs", Join(31, "b2", "uuid-9").Detail, StringComparison.Ordinal);

        Assert.True(_driver.Confirm(3).Accepted);

        Assert.Equal("ann", Node.ConfirmedBy);
        Assert.True(Join(31, "b2", "uuid-9").Accepted);
    }

    [Fact]
    public void The_waiting_boot_the_identities_and_the_copy_survive_a_saved_state()
    {
        Join(31, "b2", s_machine);
        Elsewhere restored = new(_driver.State);
        Assert.Equal(s_machine, restored.State.FindNode("n3")!.Identities);
        restored.Down(3);
        Assert.Equal("b2", restored.State.FindNode("n3")!.BootId);

        Copied(_driver.Life(3));
        Assert.True(_driver.Copy().FindNode("n3")!.HasCopy);
    }

    [Fact]
    public void Below_level_11_a_new_boot_joins_at_once_and_identities_are_not_recorded()
    {
        StateDriver driver = new();
        driver.AllJoin();
        driver.Apply(new Command { FeatureRaise = new FeatureRaise { Level = FeatureLevels.Renewal } });

        Assert.True(driver.Apply(JoinOf(31, "b2", s_machine)).Accepted);

        Assert.Empty(driver.Node(3).Identities);
    }

    [Fact]
    public void The_leader_completes_the_join_when_the_former_lease_has_ended()
    {
        TrustRig rig = new();
        rig.Silence();
        rig.Join(3, "new boot");

        rig.Run(0.7);
        Assert.Equal("b3", rig.Target.BootId);
        rig.Run(0.2);

        Assert.Equal((NodeLifeState.Up, "new boot"), (rig.Target.State, rig.Target.BootId));
        Assert.Empty(rig.State.Operations);
    }

    [Fact]
    public void The_leader_finds_the_copy_when_the_original_keeps_its_lease()
    {
        TrustRig rig = new();
        rig.Join(3, "the copy's boot");

        rig.Run(1);
        Assert.True(rig.Target.HasCopy);
        rig.Silence();
        rig.Join(3, "the copy's boot");
        rig.Run(1);

        Assert.Equal((NodeLifeState.Down, "b3"), (rig.Target.State, rig.Target.BootId));
        Assert.Equal("n3", Assert.Single(rig.Driver.Orders).Target);
    }

    private static Command JoinOf(ulong nonce, string boot, string[] identities) => new()
    {
        NodeJoin = new NodeJoin
        {
            Node = 3,
            Name = "n3",
            Nonce = nonce,
            BootId = boot,
            FeatureLevel = FeatureLevels.Understood,
            Identities = { identities },
        },
    };

    private CommandOutcome Join(ulong nonce, string boot, params string[] identities) =>
        _driver.Apply(JoinOf(nonce, boot, identities));

    private CommandOutcome Copied(ulong incarnation) =>
        _driver.Apply(new Command { NodeCopied = new NodeCopied { Node = 3, Incarnation = incarnation } });

    private void Fence(Evidence evidence)
    {
        _driver.Down(3);
        ulong operation = Assert.Single(_driver.State.OpenOperations).Id.Value;
        _driver.Start(operation, 1, 1);
        _driver.End(operation, 1, true, evidence);
        _driver.Start(operation, 2, 1, AttemptAction.SwitchOn);
        _driver.End(operation, 2, true);
        Assert.Equal((NodeLifeState.Fenced, evidence), (Node.State, Node.Evidence));
    }
}
