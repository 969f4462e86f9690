using Cluster.Consensus;
using Cluster.Membership.Protocol;

namespace Cluster.Membership.Tests;

/// <summary>Every cause of a fence against every hold. The target is node 3.</summary>
public sealed class FenceGateTests
{
    private static readonly FenceCause[] s_causes = Enum.GetValues<FenceCause>()[1..];

    private readonly StateDriver _driver = new();

    public FenceGateTests()
    {
        _driver.AllJoinAtNewestLevel();
        _driver.JoinGroup(3, 33);
    }

    private GroupRecord Group => _driver.State.FindGroup("locks")!;

    // Operator, drill, silence, late member, cut, late holder, failed stop, not ready.
    [Theory]
    [InlineData("- - - - - - - -", HoldCause.None)]
    [InlineData("- - x x x x x x", HoldCause.Maintenance)]
    [InlineData("- - x x x x x x", HoldCause.Window)]
    [InlineData("- - - x x x x -", HoldCause.Repeat)]
    [InlineData("x x - x x x x x", HoldCause.Quorum)]
    [InlineData("x x - x x x x x", HoldCause.TwoNode)]
    [InlineData("- - - - - - x x", HoldCause.Busy)]
    [InlineData("- - - - - - x x", HoldCause.Reboots)]
    [InlineData("- x - x x x x x", HoldCause.NoDevice)]
    [InlineData("- - - x x x x x", HoldCause.NoSuccessor)]
    public void A_new_fence_is_held_by(string expected, HoldCause hold)
    {
        Arrange(hold);

        IEnumerable<HoldCause> found = s_causes.Select(
            cause => _driver.State.Gate.Judge(cause, _driver.Node(3), cause == FenceCause.NotReady ? null : Group).Hold);

        Assert.Equal(expected.Split(' ').Select(mark => mark == "x" ? hold : HoldCause.None), found);
    }

    [Theory]
    [InlineData("x x x x x x x x", HoldCause.Attempts)]
    [InlineData("x x x x x x x x", HoldCause.Quorum)]
    [InlineData("x x x x x x x x", HoldCause.TwoNode)]
    [InlineData("- - x - - - - -", HoldCause.Window)]
    [InlineData("- - x - - - - -", HoldCause.Kubelet)]
    public void An_attempt_is_held_by(string expected, HoldCause hold)
    {
        GateObservations seen = new()
        {
            Failures = hold == HoldCause.Attempts ? 2 : 1,
            CostsQuorum = hold is HoldCause.Quorum or HoldCause.TwoNode,
            KubeletAnswers = hold == HoldCause.Kubelet,
            HasUnrecordedFence = hold == HoldCause.Window,
        };

        IEnumerable<HoldCause> found = s_causes.Select(cause =>
        {
            StateDriver driver = new();
            driver.AllJoinAtNewestLevel();
            Assert.True(driver.Set(new FencingSettings { WindowMax = 1, AttemptsMax = 2 }).Accepted);
            if (cause != FenceCause.Silence)
            {
                driver.Request(3, cause, "");
            }

            driver.Down(3);
            if (hold == HoldCause.TwoNode)
            {
                driver.Configure(new ClusterConfiguration([new(1), new(3)]));
            }

            FenceOperation operation = Assert.Single(driver.State.OpenOperations);
            Assert.Equal(cause, operation.Cause);
            return driver.State.Gate.JudgeAttempt(driver.Node(3), operation, seen).Hold;
        });

        Assert.Equal(expected.Split(' ').Select(mark => mark == "x" ? hold : HoldCause.None), found);
    }

    [Theory]
    [InlineData("broken", true)]
    [InlineData("broken in files", true)]
    [InlineData("none", true)]
    [InlineData("sound from one", false)]
    [InlineData("sound in a file", false)]
    [InlineData("not probed", false)]
    public void An_operator_is_told_before_a_fence_that_is_known_to_fail(string device, bool isRefused)
    {
        if (device is "broken" or "sound from one" or "not probed")
        {
            _driver.Put(StateDriver.Device("bmc-3", "n3"));
        }

        for (uint reporter = 1; reporter <= 2 && device is not ("none" or "not probed"); reporter++)
        {
            bool isSound = reporter == 2 && device.StartsWith("sound", StringComparison.Ordinal);
            PathState path = new()
            {
                Device = "bmc-3",
                DeviceVersion = _driver.State.Topology.FindDevice("bmc-3")?.Version ?? 1,
                IsOfFile = device.Contains("file", StringComparison.Ordinal),
                Target = "n3",
                Verdict = isSound ? PathVerdict.PathSound : PathVerdict.PathBroken,
            };
            PathReport report = new() { Node = reporter, Incarnation = _driver.Life(reporter), Paths = { path } };
            Assert.True(_driver.Apply(new Command { PathReport = report }).Accepted);
        }

        CommandOutcome outcome = AskCarefully(hasNoDevice: device == "none");

        Assert.Equal((isRefused, isRefused), (!outcome.Accepted, _driver.State.OpenOperations.Count == 0));
        Assert.Equal(isRefused, outcome.Detail.Contains("--force", StringComparison.Ordinal));
        Assert.True(_driver.Fence(3).Accepted);
    }

    [Fact]
    public void A_silent_node_has_nothing_to_lose_by_a_fence_that_fails()
    {
        Arrange(HoldCause.Busy);

        Assert.True(AskCarefully(hasNoDevice: true).Accepted);
    }

    [Fact]
    public void A_lock_space_that_accepts_an_expired_lease_needs_no_device()
    {
        Arrange(HoldCause.NoDevice);
        _driver.JoinGroup(3, 34, Evidence.LeaseExpired, "cache");

        GateVerdict verdict = _driver.State.Gate.Judge(FenceCause.LateMember, _driver.Node(3), _driver.State.FindGroup("cache"));

        Assert.Equal(HoldCause.None, verdict.Hold);
    }

    [Fact]
    public void A_draining_node_that_waits_in_the_lock_space_is_helped()
    {
        _driver.JoinGroup(2, 22);
        Arrange(HoldCause.NoSuccessor);

        Assert.Equal(HoldCause.None, _driver.State.Gate.Judge(FenceCause.LateMember, _driver.Node(3), Group).Hold);
    }

    private CommandOutcome AskCarefully(bool hasNoDevice) => _driver.Apply(new Command
    {
        FenceOpen = new()
        {
            Node = 3,
            Kind = FenceKind.Off,
            Reason = "a test",
            Requester = "ann",
            OnlyIfItCanWork = true,
            HasNoDevice = hasNoDevice,
        },
    });

    private void Arrange(HoldCause hold)
    {
        switch (hold)
        {
            case HoldCause.Maintenance:
                _driver.Configure(new NodeConfigure { Node = 3, Maintenance = true });
                break;
            case HoldCause.Window:
                _driver.Set(new FencingSettings { WindowMax = 1 });
                _driver.Request(2, FenceCause.LateHolder, "");
                _driver.Reboot(2);
                break;
            case HoldCause.Repeat:
                _driver.JoinGroup(2, 22);
                _driver.Request(2, FenceCause.LateMember);
                _driver.Reboot(2);
                break;
            case HoldCause.Quorum:
                _driver.Leave(2);
                break;
            case HoldCause.TwoNode:
                _driver.Configure(new ClusterConfiguration([new(1), new(3)]));
                break;
            case HoldCause.Busy:
                _driver.Apply(new Command { NodeSuspect = new() { Node = 3, Incarnation = _driver.Life(3) } });
                break;
            case HoldCause.Reboots:
                _driver.Node(3).FencesInARow = _driver.State.Settings.Values.Fencing.RebootsMax;
                break;
            case HoldCause.NoSuccessor:
                _driver.Configure(new NodeConfigure { Node = 1, Draining = true });
                _driver.Configure(new NodeConfigure { Node = 2, Draining = true });
                break;
            case HoldCause.NoDevice:
                _driver.Put(StateDriver.Device("bmc-2", "n2"));
                break;
        }
    }
}
