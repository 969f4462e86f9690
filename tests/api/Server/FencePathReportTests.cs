using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>What a node tells the cluster of its probes.</summary>
public sealed class FencePathReportTests
{
    private static readonly string[] s_identities = ["SER-1", "4c4c4544-0034-5910-8051-b4c04f384e31"];

    [Fact]
    public void What_was_found_is_told_once_in_the_devices_present_version()
    {
        PathReport report = PathReporter.Missing(View(), [Finding(FenceFailure.None), Finding(FenceFailure.None, version: 6, device: "old")], [])!;
        PathState path = Assert.Single(report.Paths);
        Assert.Equal(("bmc", 7ul, "n2", PathVerdict.PathSound, ""), (path.Device, path.DeviceVersion, path.Target, path.Verdict, path.Failure));
        Assert.Equal((1u, 11ul), (report.Node, report.Incarnation));
        Assert.Null(PathReporter.Missing(View(Known(sound: true)), [Finding(FenceFailure.None)], []));
    }

    [Theory]
    [InlineData(FenceFailure.Authentication, "authentication")]
    [InlineData(FenceFailure.WrongTarget, "wrong-target")]
    public void A_change_of_verdict_is_told_with_the_reason(FenceFailure failure, string word)
    {
        PathState path = Assert.Single(PathReporter.Missing(View(Known(sound: true)), [Finding(failure)], [])!.Paths);
        Assert.Equal((PathVerdict.PathBroken, word, "so it is"), (path.Verdict, path.Failure, path.Detail));
    }

    [Fact]
    public void Another_detail_of_the_same_failure_is_no_news() =>
        Assert.Null(PathReporter.Missing(View(Known(sound: false, "unreachable", "another sentence")), [Finding(FenceFailure.Unreachable)], []));

    [Fact]
    public void What_others_reported_is_not_what_this_node_found() =>
        Assert.NotNull(PathReporter.Missing(View(Known(sound: true) with { Reporter = "n3" }), [Finding(FenceFailure.None)], []));

    [Fact]
    public void A_node_that_is_no_member_or_a_cluster_that_keeps_no_reports_is_told_nothing()
    {
        Assert.Null(PathReporter.Missing(View() with { Incarnation = 0 }, [Finding(FenceFailure.None)], s_identities));
        Assert.Null(PathReporter.Missing(View() with { IsReplicated = false }, [Finding(FenceFailure.None)], s_identities));
    }

    [Fact]
    public void What_the_machine_says_of_itself_is_told_until_it_is_known()
    {
        PathReport report = PathReporter.Missing(View(), [], s_identities)!;
        Assert.Equal(s_identities, report.Identities);
        FencingView known = View();
        known = known with { Targets = [known.Targets[0] with { Node = known.Targets[0].Node with { Identities = s_identities } }, .. known.Targets.Skip(1)] };
        Assert.Null(PathReporter.Missing(known, [], s_identities));
    }

    [Fact]
    public void A_detail_of_a_strange_agent_is_cut_and_cleaned()
    {
        PathFinding finding = Finding(FenceFailure.Device);
        finding = finding with { Probe = finding.Probe with { Detail = "a\u001b[31m\n" + new string('x', 5000) } };
        string detail = Assert.Single(PathReporter.Missing(View(), [finding], [])!.Paths).Detail;
        Assert.Equal(1024, detail.Length);
        Assert.DoesNotContain(detail, char.IsControl);
    }

    private static KnownPath Known(bool sound, string failure = "", string detail = "") => new("bmc", 7, "n1", sound, failure, detail, "", 0);

    private static PathFinding Finding(FenceFailure failure, ulong version = 7, string device = "bmc") => new(
        new FencePath(device, version, "n2"),
        FenceProbe.From(failure == FenceFailure.None ? FenceResult.Done(PowerState.On, "fine") : FenceResult.Failed(failure, "so it is")),
        failure == FenceFailure.None,
        TimeSpan.FromMilliseconds(3),
        DateTimeOffset.UnixEpoch);

    private static FencingView View(params KnownPath[] paths) => new()
    {
        Self = "n1",
        SelfId = 1,
        Incarnation = 11,
        IsReplicated = true,
        Devices = [new KnownDevice(new FenceDeviceConfig { Name = "bmc", Agent = "fake" }, 7, "ann", 0)],
        Topology = KnownTopology.None,
        Targets =
        [
            new KnownTarget(new FenceNode("n1"), true, false, [], Readiness.Unknown, "", []),
            new KnownTarget(new FenceNode("n2"), true, true, [new(1, ["bmc"])], Readiness.Ready, "", paths),
        ],
        ProbeEvery = TimeSpan.FromMinutes(1),
        Tries = 1,
    };
}
