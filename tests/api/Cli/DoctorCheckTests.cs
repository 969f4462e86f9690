using Cluster.Api.Cli.Doctor;
using Cluster.Api.Cli.Doctor.Checks;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests;

/// <summary>Checks that go by metrics, each with text as a daemon writes it.</summary>
public sealed class DoctorCheckTests
{
    private static readonly DateTimeOffset s_now = new(2026, 5, 1, 10, 0, 0, TimeSpan.Zero);

    [Fact]
    public async Task Metrics_are_not_judged_where_the_daemon_has_judged()
    {
        const string Text = "cluster_clock_rate_ratio 0.9\ncluster_pulse_realtime 0";
        Examination older = await OfAsync(Text, new FakeCluster { Condition = new() { ClockRate = 0.95 } });
        Assert.Equal(["clock-rate", "no-realtime"], Judgements.For("clock", older).Select(each => each.Cause));

        Examination newer = await OfAsync(Text);
        Assert.Empty(Judgements.For("clock", newer with { Reports = [newer.Reports[0] with { Warnings = [] }] }));
    }

    [Theory]
    [InlineData("cluster_clock_rate_ratio 1.019", "")]
    [InlineData("cluster_clock_rate_ratio 0.97", "warning: the clock of n1 runs too slow: its rate is 0.97, and leases rely on it")]
    [InlineData("cluster_clock_rate_ratio NaN", "")]
    [InlineData("""cluster_stall_worst_seconds{where="gc"} 0.349""", "")]
    [InlineData("""cluster_stall_worst_seconds{where="gc"} 0.36""", "warning: n1 was paused for 360 ms once since its start (garbage collection); a lease lasts 700 ms")]
    [InlineData("""cluster_stall_worst_seconds{where="log"} 3""", "")]
    [InlineData("cluster_pulse_realtime 0", "notice: heartbeats of n1 have no real-time priority: a busy machine can delay them")]
    public async Task Clocks_and_stalls(string metrics, string expected) =>
        Assert.Equal(expected, Told(Judgements.For("clock", await OfAsync(metrics))));

    [Theory]
    [InlineData("cluster_log_trouble 1", "serious: n1 can't prepare or delete log files: the daemon's log names the error")]
    [InlineData("cluster_data_filesystem_avail_bytes 5e9\ncluster_data_filesystem_size_bytes 1e11", "warning: 5.0 % of the disk of n1's data folder are free (5.0 GB)")]
    [InlineData("cluster_data_filesystem_avail_bytes 5e10\ncluster_data_filesystem_size_bytes 1e11", "")]
    [InlineData("""
        cluster_log_sync_duration_seconds_bucket{le="0.1"} 950
        cluster_log_sync_duration_seconds_count 1000
        """, "warning: 5.0 % of the writes of n1's log took longer than 100 ms since its start")]
    [InlineData("""
        cluster_log_sync_duration_seconds_bucket{le="0.1"} 9
        cluster_log_sync_duration_seconds_count 10
        """, "")]
    public async Task Disks(string metrics, string expected) =>
        Assert.Equal(expected, Told(Judgements.For("disk", await OfAsync(metrics))));

    [Theory]
    [InlineData("cluster_peer_certificate_remaining_seconds 8640000", "")]
    [InlineData("cluster_peer_certificate_remaining_seconds 3e11", "")]
    [InlineData("cluster_peer_certificate_remaining_seconds 864000", "warning: the certificate of n1 expires in 10.0 days")]
    [InlineData("cluster_peer_certificate_remaining_seconds 86400", "serious: the certificate of n1 expires in 1.0 days")]
    [InlineData("cluster_peer_certificate_remaining_seconds -5", "serious: the certificate of n1 has expired: since 2026-05-01 09:59:55Z, a link that breaks does not come back")]
    public async Task Certificates(string metrics, string expected) =>
        Assert.Equal(expected, Told(Judgements.For("certificates", await OfAsync(metrics))));

    [Theory]
    [InlineData(100, "")]
    [InlineData(10, "warning: the certificate of n1's API expires in 10.0 days")]
    [InlineData(1, "serious: the certificate of n1's API expires in 1.0 days")]
    [InlineData(-1, "serious: the certificate of n1's API has expired: callers refuse it")]
    public async Task Certificates_of_the_API(int daysLeft, string expected)
    {
        long expiry = s_now.AddDays(daysLeft).ToUnixTimeSeconds();
        Assert.Equal(expected, Told(Judgements.For("certificates", await OfAsync($"cluster_api_certificate_expiry_timestamp_seconds {expiry}"))));
    }

    [Theory]
    [InlineData("n1,n2,n3", "")]
    [InlineData("n1,n2", "warning: without n1 or n2 there is no quorum")]
    [InlineData("n1,n2,n3,n4", "notice: 4 nodes vote: an even number survives no more failures at once than one voter less")]
    public async Task Votes(string names, string expected)
    {
        Examination examination = await OfAsync("") with { Simulation = Simulate(names) };
        Assert.Equal(expected, Told(VotesCheck.Run(examination)));
    }

    [Fact]
    public async Task A_healthy_pair_in_two_node_mode_can_spare_either_vote()
    {
        var cluster = new FakeCluster();
        cluster.Nodes.RemoveAt(2);
        Examination examination = await OfAsync("", cluster);
        ClusterDocument pair = examination.Cluster;
        pair = pair with { Quorum = pair.Quorum with { Policy = new() { TwoNode = true } } };

        Assert.Empty(VotesCheck.Run(examination with
        {
            Reports = [examination.Reports[0] with { Cluster = pair }],
            Simulation = QuorumQuestion.Answer(new(), pair),
        }));
    }

    [Fact]
    public async Task Whose_vote_is_the_last_that_can_be_spared_is_named()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[2] = cluster.Nodes[2] with { State = NodeState.Fenced };
        Examination examination = await OfAsync("", cluster);
        NodeReport report = examination.Reports[0];
        report = report with { Cluster = report.Cluster with { Quorum = report.Cluster.Quorum with { VotesUp = 2 } } };
        ForecastDocument forecast = await cluster.ForecastAsync(new(), CancellationToken.None);
        Examination afterOne = examination with { Reports = [report], Simulation = Simulate("n1,n2,n3"), Forecast = forecast };
        Assert.Equal("warning: only 2 of 3 votes are up: if n1 or n2 fails now, quorum is lost", Told(VotesCheck.Run(afterOne)));
        Assert.Equal(Told(VotesCheck.Run(afterOne)), Told(VotesCheck.Run(afterOne with { Forecast = null })));
    }

    [Theory]
    [InlineData(2, "notice: n2 is draining since 2026-05-01 10:00 UTC: no lock manager may join there")]
    [InlineData(30, "warning: n2 is draining since 2026-05-01 10:00 UTC: no lock manager may join there")]
    public async Task Who_was_set_aside_for_long_was_forgotten(int hours, string expected)
    {
        var cluster = new FakeCluster();
        cluster.Nodes[1] = cluster.Nodes[1] with { Draining = true };
        var since = new DateTime(2026, 5, 1, 10, 0, 0, DateTimeKind.Utc);
        Examination examination = await OfAsync("", cluster) with { SetAsideSince = new Dictionary<string, DateTime> { ["n2"] = since }, Now = since.AddHours(hours) };
        Assert.Equal(expected, Told(SetAsideCheck.Run(examination)));
    }

    [Theory]
    [InlineData(1, null)]
    [InlineData(0, "warning: n2 could not be fenced: none of its devices in the daemons' files works")]
    public async Task A_device_in_a_daemons_own_file_is_judged_by_its_probes(int sound, string? expected)
    {
        var cluster = new FakeCluster { Self = "n2" };
        cluster.Nodes[1] = cluster.Nodes[1] with { State = NodeState.Up, Readiness = FenceReadiness.Unknown, FenceLevels = [1] };
        Examination examination = await OfAsync($"cluster_fence_path_sound{{device=\"bmc\",node=\"n2\",source=\"file\"}} {sound}", cluster);
        Assert.Equal(expected, Told(FencingCheck.Run(examination)).Split('\n').SingleOrDefault(line => line.Contains("n2 ", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("10.0.0.1:21064;10.0.0.1:21065", 2, "warning")]
    [InlineData("10.0.0.1:21064;10.0.0.1:21065", 1, "notice")]
    [InlineData("sctp:10.0.0.1;10.0.0.1:21065", 2, "warning")]
    [InlineData("sctp:10.0.0.1,10.1.0.1;10.0.0.1:21065", 2, null)]
    public async Task Mounts_on_one_network(string endpoint, int networks, string? severity)
    {
        var cluster = new FakeCluster();
        cluster.Nodes[0] = cluster.Nodes[0] with { Addresses = [.. Enumerable.Range(0, networks).Select(n => $"10.{n}.0.1:1")] };
        cluster.Groups.Add(new GroupDocument
        {
            Name = "data",
            Url = "/v1/groups/data",
            KernelLockSpace = "data",
            State = GroupState.Ready,
            Generation = 1,
            RequiredEvidence = Evidence.ObservedOff,
            Members = [new GroupMemberDocument(12, 0, "n1", 11, endpoint, 1)],
            Departed = [],
            WaitsFor = [],
        });

        Assert.Equal(
            severity is null ? "" : $"{severity}: mounts depend on one network: the kernel's lock manager has one address on n1",
            Told(MountsCheck.Run(await OfAsync("", cluster))));
    }

    private static QuorumSimulationDocument Simulate(string names) =>
        QuorumQuestion.Answer(new QuorumSimulationRequest { Nodes = [.. names.Split(',').Select(name => new SimulatedNode { Name = name })] }, null);

    private static string Told(IEnumerable<Finding> findings) =>
        string.Join('\n', findings.Select(each => $"{each.Severity.ToString().ToLowerInvariant()}: {each.What}"));

    [Fact]
    public async Task A_watchdog_that_is_not_petted_is_serious_whatever_else_is_told_of_the_node()
    {
        var cluster = new FakeCluster();
        cluster.Nodes[0] = cluster.Nodes[0] with { Readiness = FenceReadiness.NotReady };
        cluster.Watchdog = new WatchdogDocument { Identity = "i6300ESB", TimeoutMs = 5000, SincePetMs = 900, MarginMs = 4100, Petted = false, Verdict = WatchdogVerdict.Poisoned };
        Examination poisoned = await OfAsync("", cluster);
        Assert.StartsWith("serious: the watchdog of n1 is not petted", Told(Judgements.For("cluster", poisoned)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stall_that_only_another_daemon_knows_is_found()
    {
        Examination examination = await OfAsync("");
        Examination other = await OfAsync("", new FakeCluster { Stall = new LogStallDocument(true, LogStallKind.Unknown, []) });
        examination = examination with { Reports = [examination.Reports[0], other.Reports[0] with { Node = "n2" }] };
        Assert.StartsWith("serious: the leader n1 can't commit", Told(Judgements.For("cluster", examination)), StringComparison.Ordinal);
    }

    private static async Task<Examination> OfAsync(string metrics, FakeCluster? cluster = null) => new()
    {
        Reports = [new NodeReport("n1", await (cluster ?? new FakeCluster()).ReadAsync(CancellationToken.None), [], new Metrics(metrics))],
        Silent = new Dictionary<string, string>(),
        Simulation = Simulate("n1"),
        Lease = TimeSpan.FromMilliseconds(700),
        SetAsideSince = new Dictionary<string, DateTime>(),
        Now = s_now.UtcDateTime,
    };
}
