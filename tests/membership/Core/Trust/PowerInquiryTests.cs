using Cluster.Consensus;
using Cluster.Membership.Protocol;
using static Cluster.Membership.DeviceReading;

namespace Cluster.Membership.Tests.Trust;

/// <summary>Which member asks the devices of a suspect node, and which answers end the wait.</summary>
public sealed class PowerInquiryTests
{
    private readonly TrustRig _rig = new(tolerance: TimeSpan.FromSeconds(120));

    private List<PowerQuestion> Asked => _rig.Driver.PowerQuestions;

    [Theory]
    [InlineData(Off, Off, true, true)]
    [InlineData(Off, NotPower, false, true)]
    [InlineData(NotPower, Crashed, false, true)]
    [InlineData(Off, Off, false, false)]
    [InlineData(Off, On, true, false)]
    [InlineData(Off, Unknown, true, false)]
    [InlineData(Off, Ambiguous, true, false)]
    [InlineData(NotPower, NotPower, true, false)]
    public void The_wait_ends_with_a_crash_notice_or_an_earned_off_from_every_power_device(
        DeviceReading first, DeviceReading second, bool isSecondEarned, bool ends)
    {
        _rig.PutAt(1, "a");
        _rig.PutAt(1, "b", isSecondEarned);
        Assert.Empty(Asked);
        _rig.Suspect();

        _rig.Reply(1, first, second);

        Assert.Equal((ends ? NodeLifeState.Down : NodeLifeState.Up, Evidence.None), (_rig.Target.State, _rig.Target.Evidence));
    }

    [Theory]
    [InlineData(ToleranceMutations.EndWaitOnUnearnedOff, Off, false)]
    [InlineData(ToleranceMutations.EndWaitOnOneSupply, On, true)]
    [InlineData(ToleranceMutations.EndWaitOnAmbiguousOff, Ambiguous, true)]
    public void Each_mutant_takes_a_wrong_answer(ToleranceMutations mutant, DeviceReading second, bool isSecondEarned)
    {
        _rig.PutAt(1, "a");
        _rig.PutAt(1, "b", isSecondEarned);

        Assert.Null(Judge(ToleranceMutations.None));
        Assert.NotNull(Judge(mutant));

        StopSign? Judge(ToleranceMutations chosen)
        {
            MembershipOptions options =
                new() { BootId = "b1", Self = new(1), Nodes = _rig.Node.Founders, Nonce = 1, ToleranceMutations = chosen };
            Listener listener = new(options.Self, new SettingsInForce(options, _rig.State), _rig.State);
            return new SignJudge(options, _rig.State, new DeviceWitness(options.Self, _rig.State, listener, default))
                .Judge(_rig.Target, new FenceLevel(1, ["a", "b"]), [new(_rig.KeyOf("a"), Off), new(_rig.KeyOf("b"), second)]);
        }
    }

    [Theory]
    [InlineData(7UL, NodeLifeState.Down)]
    [InlineData(8UL, NodeLifeState.Up)]
    public void A_device_of_a_file_counts_in_the_configuration_that_was_seen_on(ulong version, NodeLifeState expected)
    {
        _rig.Probe(new DeviceKey("bmc", IsOfFile: true, 7), isOn: true);
        _rig.Suspect();

        _rig.Reply(Asked[0], new DeviceAnswer(new DeviceKey("bmc", IsOfFile: true, version), Off));

        Assert.Equal(expected, _rig.Target.State);
    }

    [Theory]
    [InlineData("bmc")]
    [InlineData("second-supply")]
    public void An_answer_does_not_outlast_a_change_of_its_level(string changed)
    {
        _rig.PutAt(1, "bmc");
        _rig.Suspect();
        DeviceAnswer answer = new(_rig.Bmc, Off);

        _rig.PutAt(1, changed, delayMs: 1);
        _rig.Reply(Asked[0], answer);

        Assert.True(_rig.Target.IsSuspect);
    }

    [Fact]
    public void An_answer_does_not_outlast_its_suspicion()
    {
        _rig.PutAt(1, "bmc");
        _rig.Suspect();
        _rig.Resume();
        Assert.Equal([Asked[0].Id], _rig.Driver.PowerQuestionCancels);
        _rig.Suspect();

        _rig.Reply(Asked[0], new DeviceAnswer(_rig.Bmc, Off));
        Assert.True(_rig.Target.IsSuspect);

        _rig.Reply(1, Off);
        Assert.Equal(NodeLifeState.Down, _rig.Target.State);
    }

    [Fact]
    public void Members_take_turns_and_slow_down()
    {
        _rig.PutAt(1, "bmc");
        _rig.Suspect();

        for (int second = 0; second < 89; second++)
        {
            _rig.Reply(1, On);
            _rig.Run(0.98);
        }

        // This member has every other one of 30 fast and 6 slow rounds.
        Assert.Equal(18, Asked.Count);
        Assert.Equal([1U, 2U, 1U], Askers());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_member_that_is_suspect_or_has_a_broken_path_gets_no_turn(bool isSuspect)
    {
        _rig.PutAt(1, "bmc");
        _rig.Suspect();
        ulong incarnation = _rig.State.FindNode("n2")!.Incarnation.Value;
        PathState path = new() { Device = "bmc", DeviceVersion = _rig.Bmc.Version, Target = "n3" };
        path.Verdict = PathVerdict.PathBroken;

        _rig.Driver.Commit(isSuspect
            ? new Command { NodeSuspect = new() { Node = 2, Incarnation = incarnation } }
            : new Command { PathReport = new() { Node = 2, Incarnation = incarnation, Paths = { path } } });

        Assert.Equal([1U, 1U, 1U], Askers());
    }

    [Fact]
    public void An_unanswered_question_is_repeated_after_its_deadline_and_holds_up_no_order()
    {
        _rig.PutAt(1, "bmc");
        _rig.Suspect();

        _rig.Run(20);
        Assert.Single(Asked);
        _rig.Run(5);
        Assert.Equal(2, Asked.Count);
        _rig.Down();

        Assert.Equal(Asked.Select(each => each.Id), _rig.Driver.PowerQuestionCancels);
        Assert.Null(Assert.Single(_rig.Driver.Orders).Sign);
    }

    private uint[] Askers() =>
    [
        .. Enumerable.Range(0, 3)
            .Select(round => _rig.State.Nodes.Select(node => node.Id).SingleOrDefault(id =>
                InquiryTurns.IsAsker(id, _rig.State, _rig.Target, new FenceLevel(1, ["bmc"]), new NodeId(1), round)).Value),
    ];
}
