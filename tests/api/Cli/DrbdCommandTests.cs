using Cluster.Api.Contract;
using Cluster.Api.Server.Tests.Support;
using Cluster.Api.Supervision;
using Cluster.Membership;

namespace Cluster.Api.Cli.Tests;

/// <summary>The record of the current copy, as n1 keeps it. Scripts stand in for DRBD's tools.</summary>
public sealed class DrbdCommandTests : IDisposable
{
    private const string Mark = "sole-copy/r0";

    private readonly TemporaryFolder _tools = new();
    private readonly FakeCluster _cluster = new() { FeatureLevel = FeatureLevels.Rules };
    private string _output = "";
    private string _error = "";

    public DrbdCommandTests()
    {
        ExecutableFile.Write(_tools["drbdsetup"], $"""
            #!/bin/sh
            if [ "$1" = events2 ]; then cat '{_tools["events"]}'; else echo "$@" >> '{_tools["orders"]}'; fi
            """);
        Directory.CreateDirectory(_tools["resource.d/clusterd"]);
        ExecutableFile.Write(_tools["resource.d/clusterd/drbd"], $"#!/bin/sh\n! cat '{_tools["fault"]}' >&2\n");
    }

    private string[] Marked => [.. _cluster.Nodes.Where(node => node.Labels.ContainsKey(Mark)).Select(node => node.Name)];

    public void Dispose() => _tools.Dispose();

    [Theory]
    [InlineData("Secondary", "UpToDate", "UpToDate", 0, false)]
    [InlineData("Secondary", "UpToDate", "DUnknown", 0, false)]
    [InlineData("Secondary", "Consistent", "DUnknown", 1, false)]
    [InlineData("Secondary", "Inconsistent", "UpToDate", 1, false)]
    [InlineData("Primary", "Diskless", "UpToDate", 1, false)]
    [InlineData("Primary", "UpToDate", "Diskless", 0, true)]
    [InlineData("Primary", "UpToDate", "Outdated", 0, true)]
    public async Task A_check_needs_an_up_to_date_disk_and_marks_a_lone_primary(
        string role, string disk, string peerDisk, int code, bool isMarked)
    {
        Show(role, disk, peerDisk);

        Assert.Equal(code, await RunAsync("check"));
        Assert.Equal(isMarked ? ["n1"] : [], Marked);
    }

    [Fact]
    public async Task The_mark_stays_until_the_peer_is_up_to_date()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        Assert.Equal(0, await RunAsync("fence-peer"));

        Show("Secondary", "UpToDate", "Inconsistent");
        Assert.Equal(0, await RunAsync("check"));
        Assert.Equal(["n1"], Marked);

        Show("Secondary", "UpToDate", "UpToDate");
        Assert.Equal(0, await RunAsync("check"));
        Assert.Empty(Marked);
    }

    [Fact]
    public async Task The_mark_stays_when_its_node_has_lost_its_disk()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        await RunAsync("fence-peer");

        Show("Secondary", "Diskless", "UpToDate");

        Assert.Equal(1, await RunAsync("check"));
        Assert.Equal(["n1"], Marked);
    }

    [Theory]
    [InlineData("Secondary", 1)]
    [InlineData("Primary", 0)]
    public async Task Settings_that_a_start_would_refuse_make_a_standby_no_candidate(string role, int code)
    {
        Show(role, "UpToDate", "UpToDate");
        await File.WriteAllTextAsync(_tools["fault"], "ocf-exit-reason:no handler", TestContext.Current.CancellationToken);

        Assert.Equal(code, await RunAsync("check"));
        Assert.Equal(code == 1, _error.Contains("no handler", StringComparison.Ordinal));
        Assert.DoesNotContain("ocf-exit-reason", _error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Primary", "n1", true)]
    [InlineData("Primary", "n2", false)]
    [InlineData("Secondary", "n1", false)]
    public async Task A_node_in_sync_is_a_candidate_but_removes_its_peers_mark_only_as_the_primary_that_holds_the_service(
        string role, string holder, bool removes)
    {
        Show(role, "UpToDate", "UpToDate");
        RunServiceOn(holder);
        MarkSecondNode();

        Assert.Equal(0, await RunAsync("check"));
        Assert.Equal(removes ? [] : ["n2"], Marked);
    }

    [Fact]
    public async Task A_standby_that_has_not_noticed_a_cut_is_no_candidate_beside_a_marked_holder()
    {
        Show("Secondary", "UpToDate", "UpToDate");
        RunServiceOn("n2");
        MarkSecondNode();

        Assert.Equal(1, await RunAsync("check"));
    }

    [Theory]
    [InlineData("n1", false)]
    [InlineData("n2", false)]
    [InlineData("n2", true)]
    public async Task No_node_gets_the_mark_while_another_holds_the_service(string holder, bool isUnmanaged)
    {
        Show("Primary", "UpToDate", "Outdated");
        RunServiceOn(holder);
        if (isUnmanaged)
        {
            ServiceList list = await _cluster.ReadServicesAsync(TestContext.Current.CancellationToken);
            await _cluster.SubmitAsync(ServiceCommands.Unmanage(list.Services[0], "ada"), TestContext.Current.CancellationToken);
            _cluster.ReportWebService(holder, ServicePhase.Running);
        }

        await RunAsync("check");

        Assert.Equal(holder == "n1" ? ["n1"] : [], Marked);
        Assert.Equal(holder == "n1", _output.Contains("current data", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("n2", false, "n1")]
    [InlineData("n2", true, "n2")]
    [InlineData(null, false, "")]
    public async Task A_secondary_gets_the_mark_while_a_holder_without_a_disk_writes_through_it(
        string? holder, bool isStale, string marked)
    {
        Show("Secondary", "UpToDate", "Diskless");
        if (holder is not null)
        {
            RunServiceOn(holder);
        }

        if (isStale)
        {
            MarkSecondNode();
        }

        Assert.Equal(isStale ? 1 : 0, await RunAsync("check"));
        Assert.Equal(marked, string.Concat(Marked));
    }

    [Fact]
    public async Task The_mark_of_a_holder_bars_a_move_and_a_failover_before_the_standby_has_reported_it()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        RunServiceOn("n1");
        await RunAsync("fence-peer");

        ServiceList list = await _cluster.ReadServicesAsync(TestContext.Current.CancellationToken);
        Assert.Equal(ForecastOutcomes.Stops, Assert.Single(PlacementOutlook.Without(list, "n1")).Outcome);
        Assert.Equal(1, await RunLineAsync(["service", "move", "web", "n2", "--who", "ada"]));
        Assert.Contains("n2 lacks the data that n1 has written alone", _error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Only_force_takes_DRBD_from_under_a_mounted_file_system(bool isForced)
    {
        ResourceSpec disk = new() { Name = "disk", Agent = DrbdResources.Agent };
        ResourceSpec files = new() { Name = "files", Agent = "ocf:heartbeat:Filesystem" };
        RunServiceOn("n1");
        ServiceList list = await _cluster.ReadServicesAsync(TestContext.Current.CancellationToken);
        ServiceDocument web = list.Services[0];
        ServiceSpec spec = web.Definition.Spec with { Resources = [disk, files] };
        list = list with { Services = [web with { Definition = web.Definition with { Spec = spec } }] };

        var edit = ServiceCommands.Define(list, "web", spec with { Resources = [files] }, "ada", isForced)!;

        Assert.Equal(!isForced, edit.ServiceWrite.OnlyIfFree);
    }

    [Fact]
    public async Task Each_call_of_the_handler_changes_the_mark_so_that_an_earlier_removal_fails()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        await RunAsync("fence-peer");
        string first = _cluster.Nodes[0].Labels[Mark];

        await RunAsync("fence-peer");

        Assert.NotEqual(first, _cluster.Nodes[0].Labels[Mark]);
    }

    [Fact]
    public async Task A_stale_secondary_is_promoted_only_after_an_operator_has_given_the_newer_data_up()
    {
        Show("Secondary", "UpToDate", "DUnknown");
        MarkSecondNode();

        Assert.Equal(1, await RunAsync("check"));
        Assert.Contains("n2 has written to r0 without this node", _error, StringComparison.Ordinal);
        Assert.Equal(1, await RunAsync("fence-peer"));
        Assert.Equal(["n2"], Marked);

        Assert.Equal(0, await RunAsync("discard", "--yes", "--who", "ada"));
        Assert.Equal(0, await RunAsync("fence-peer"));
        Assert.Equal(["n1"], Marked);
    }

    [Theory]
    [InlineData("DUnknown", 1)]
    [InlineData("UpToDate", 0)]
    public async Task A_primary_that_was_forced_past_another_nodes_mark_is_no_candidate(string peerDisk, int code)
    {
        Show("Primary", "UpToDate", peerDisk);
        MarkSecondNode();

        Assert.Equal(code, await RunAsync("check"));
        Assert.Equal(["n2"], Marked);
    }

    [Fact]
    public async Task The_marked_node_needs_no_peer_after_a_boot()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        await RunAsync("fence-peer");

        Show("Secondary", "Consistent", "DUnknown");

        Assert.Equal(0, await RunAsync("check"));
    }

    [Theory]
    [InlineData("no quorum", "Without quorum")]
    [InlineData("in use", "n2 holds service web")]
    [InlineData("in sync", "'clusterctl drbd check r0' on n2")]
    public async Task No_data_is_given_up_unless_it_may_be_lost(string situation, string reason)
    {
        Show("Secondary", "UpToDate", situation == "in sync" ? "UpToDate" : "DUnknown");
        if (situation == "in use")
        {
            RunServiceOn("n2");
        }

        _cluster.Quorate = situation != "no quorum";
        MarkSecondNode();

        Assert.Equal(1, await RunAsync("discard", "--yes", "--who", "ada"));
        Assert.Contains(reason, _error, StringComparison.Ordinal);
        Assert.Equal(["n2"], Marked);
    }

    [Theory]
    [InlineData("fence-peer", "DUnknown")]
    [InlineData("check", "Diskless")]
    public async Task Of_two_claims_at_once_the_later_is_withdrawn(string verb, string peerDisk)
    {
        Show("Secondary", "UpToDate", peerDisk);
        if (verb == "check")
        {
            RunServiceOn("n2");
        }

        _cluster.OnSubmit = (command, cancellation) =>
        {
            _cluster.OnSubmit = null;
            MarkSecondNode();
            return _cluster.SubmitAsync(command, cancellation);
        };

        Assert.Equal(1, await RunAsync(verb));
        Assert.Equal(["n2"], Marked);
    }

    [Fact]
    public async Task A_frozen_primary_waits_for_the_record()
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        _cluster.OnSubmit = (_, _) =>
        {
            _cluster.OnSubmit = null;
            return Task.FromResult(new CommandOutcome(OutcomeCode.Conflict, 0, 0, "not now"));
        };

        Assert.Equal(0, await RunAsync("fence-peer"));
        Assert.Equal(["n1"], Marked);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Writes_that_no_handler_has_thawed_go_on_only_with_the_mark(bool isStale)
    {
        Show("Primary", "UpToDate", "DUnknown", suspended: "fencing");
        if (isStale)
        {
            MarkSecondNode();
        }

        await RunAsync("check");

        Assert.Equal([isStale ? "n2" : "n1"], Marked);
        Assert.Equal(!isStale, File.Exists(_tools["orders"]) && File.ReadAllText(_tools["orders"]) == "resume-io 0\n");
    }

    [Theory]
    [InlineData("Primary", 0)]
    [InlineData("Secondary", 3)]
    public async Task Without_the_daemon_only_a_primary_passes_its_check(string role, int code)
    {
        Show(role, "UpToDate", "UpToDate");
        var terminal = new Terminal($"unix:{_tools["none.sock"]}") { SearchPath = _tools.Path };

        Assert.Equal(code, await terminal.RunAsync("drbd", "check", "r0"));
    }

    [Fact]
    public void A_service_with_DRBD_must_not_stop_without_quorum_and_names_its_check()
    {
        Dictionary<string, string> parameters = new() { [DrbdResources.Parameter] = "r0" };
        ServiceSpec spec = new() { Resources = [new() { Name = "disk", Agent = DrbdResources.Agent, Parameters = parameters }] };

        Assert.Empty(ServiceRules.Faults(spec));
        Assert.Equal("noQuorum", Assert.Single(ServiceRules.Faults(spec with { NoQuorum = ServiceQuorumPolicy.Stop })).Key);
        ServiceCondition report = new() { Phase = ServicePhase.Stopped, Revision = 1, Unmet = "gateway, disk-has-current-data" };
        Assert.Equal("clusterctl drbd check r0", ConditionRules.CheckOf(spec, report));
    }

    private void RunServiceOn(string holder)
    {
        Dictionary<string, string> parameters = new() { [DrbdResources.Parameter] = "r0" };
        _cluster.RunWebService(new() { Agent = DrbdResources.Agent, Parameters = parameters });
        if (holder != "n1")
        {
            _cluster.ReportWebService("n1", ServicePhase.Stopped);
            _cluster.ReportWebService(holder, ServicePhase.Running);
        }
    }

    private void MarkSecondNode() =>
        _cluster.Nodes[1] = _cluster.Nodes[1] with { Labels = new Dictionary<string, string> { [Mark] = "earlier" } };

    private void Show(string role, string disk, string peerDisk, string suspended = "no")
    {
        string connection = peerDisk is "DUnknown" or "Outdated" ? "Connecting" : "Connected";
        File.WriteAllText(_tools["events"], $"""
            exists resource name:r0 role:{role} suspended:{suspended}
            exists connection name:r0 conn-name:peer connection:{connection} role:Unknown
            exists device name:r0 volume:0 minor:0 disk:{disk}
            exists peer-device name:r0 conn-name:peer volume:0 replication:Off peer-disk:{peerDisk} resync-suspended:no
            exists -

            """);
    }

    private Task<int> RunAsync(string verb, params string[] options) => RunLineAsync(["drbd", verb, "r0", .. options]);

    private async Task<int> RunLineAsync(string[] words)
    {
        await using ApiFixture api = await ApiFixture.StartAsync(_cluster);
        var terminal = new Terminal(api.Address.ToString()) { SearchPath = _tools.Path };
        int code = await terminal.RunAsync(words);
        (_output, _error) = (terminal.Out, terminal.Error);
        return code;
    }
}
