using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests;

/// <summary>The benchmark program as a user runs it, only quickly: that it measures, not what.</summary>
[Tier(Tier.Full)]
public class BenchTests
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(5);

    [Fact]
    public async Task The_consensus_benchmark_measures_every_part_and_writes_it_down()
    {
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["consensus", "--quick", "--no-etcd", "--json", folder["report.json"]];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"], TestContext.Current.CancellationToken));
        JsonElement root = report.RootElement;
        Assert.Equal(1, root.GetProperty("schema").GetInt32());
        Assert.True(root.GetProperty("raw").GetProperty("sync").GetProperty("p50Us").GetDouble() > 0);
        foreach (JsonElement load in root.GetProperty("loads").EnumerateArray())
        {
            Assert.True(load.GetProperty("commitsPerSecond").GetDouble() > 0, load.ToString());
        }

        Assert.Single(root.GetProperty("failover").GetProperty("ms").EnumerateArray());
        Assert.Equal(["cluster", "dotnext"], root.GetProperty("loads").EnumerateArray().Select(load => $"{load.GetProperty("system")}").Distinct());
        Assert.Equal(
            ["built-in killed", "built-in frozen", "dotnext killed", "dotnext frozen"],
            root.GetProperty("failovers").EnumerateArray().Select(each => $"{each.GetProperty("engine")} {each.GetProperty("fault")}"));
        Assert.Contains("dotnext: leader frozen -> next commit: median", result.Output, StringComparison.Ordinal);
        Assert.True(root.GetProperty("snapshot").GetProperty("transferSeconds").GetDouble() > 0);
        Assert.True(root.GetProperty("open").GetProperty("entries").GetInt32() > 0);
        Assert.Contains("1 proposer, p50", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_detection_benchmark_measures_both_profiles_and_writes_it_down()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["detection", "--quick", "--only", "cluster,kills,idle", "--json", folder["report.json"]];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"], TestContext.Current.CancellationToken));
        JsonElement[] rows = [.. report.RootElement.GetProperty("detection").EnumerateArray()];
        Assert.Equal(4, rows.Length);

        // No life can be declared over before its lease is: 200 ms in the faster profile.
        Assert.All(rows, row => Assert.True(row.GetProperty("worstMs").GetDouble() > 100, row.ToString()));
    }

    [Fact]
    public async Task Each_disturbance_takes_effect_and_the_defaults_survive_it()
    {
        // The part "pages" needs a block device and a cgroup, which a container may lack.
        JsonElement report = await DisturbAsync("--only", "cluster,pause,cut,ports,non-voter,names,syncs,loss,delay,cpu,random");

        JsonElement[] rows = [.. report.GetProperty("rows").EnumerateArray(), report.GetProperty("random")];
        Assert.Equal(12, rows.Length);
        Assert.All(rows, row => Assert.True(row.GetProperty("cost").GetProperty("survived").GetBoolean(), row.ToString()));
        Assert.Equal(6000, report.GetProperty("toleranceMs").GetInt32());
    }

    [Fact]
    public async Task The_disturbance_benchmark_sees_both_systems_lose_a_node()
    {
        JsonElement report = await DisturbAsync("--only", "pause,failover", "--seconds", "12", "--tolerance", "0");

        Assert.Equal(
            [(1, 2), (1, 0), (1, 2), (1, 0)],
            report.GetProperty("rows").EnumerateArray().Select(row => row.GetProperty("cost"))
                .Select(cost => (cost.GetProperty("lostNodes").GetInt32(), cost.GetProperty("lostLocks").GetInt32())));
        Assert.Equal(4, report.GetProperty("failovers").GetArrayLength());
    }

    [Fact]
    public async Task The_scale_benchmark_measures_every_part_and_declares_nobody_down_that_lives()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed("serf", "corosync"), Programs.Missing("serf", "corosync"));
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(program, ["scale", "--quick", "--json", folder["report.json"]], s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"], TestContext.Current.CancellationToken));
        JsonElement root = report.RootElement;
        Assert.Equal(0, root.GetProperty("memory").GetProperty("falseDowns").GetInt32());
        Assert.Equal(49, root.GetProperty("memory").GetProperty("memberDeath").GetProperty("count").GetInt32());
        Assert.Equal(0, root.GetProperty("fanOut").GetProperty("missed").GetInt64());
        Assert.Equal(4, root.GetProperty("processes").GetProperty("death").GetProperty("count").GetInt32());
        int Count(string name) => root.GetProperty("processes").GetProperty(name).GetInt32();
        Assert.Equal((5, 2, 2), (Count("ready"), Count("dead"), Count("fenced")));
        Assert.Equal((0, 0, 0), (Count("falseDowns"), Count("healthyLost"), Count("statusFailures")));
        JsonElement[] rivals = [.. root.GetProperty("rivals").EnumerateArray()];
        Assert.Equal(["cluster", "serf", "corosync"], rivals.Select(row => row.GetProperty("system").GetString()));
        Assert.All(rivals, row => Assert.Equal(2, row.GetProperty("death").GetProperty("count").GetInt32()));
        Assert.All(
            root.GetProperty("processes").GetProperty("phases").EnumerateArray()
                .Concat(rivals.Select(row => row.GetProperty("idle"))),
            phase => Assert.True(phase.GetProperty("total").GetProperty("packets").GetDouble() > 0));
    }

    [Fact]
    public async Task The_fencing_benchmark_sees_every_tool_switch_off_and_writes_it_down()
    {
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(program, ["fencing", "--quick", "--json", folder["report.json"]], s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"], TestContext.Current.CancellationToken));
        JsonElement[] rows = [.. report.RootElement.GetProperty("fencing").EnumerateArray()];
        Assert.Contains(rows, row => row.GetProperty("tool").GetString() == "native" && row.GetProperty("action").GetString() == "status");
        Assert.Contains(rows, row => row.GetProperty("tool").GetString() == "native" && row.GetProperty("targets").GetInt32() > 1);
        Assert.All(rows, row => Assert.True(row.GetProperty("ms").EnumerateArray().Any(ms => ms.GetDouble() > 0), row.ToString()));
    }

    [Fact]
    public async Task The_lockd_benchmark_measures_every_node_and_writes_it_down()
    {
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(
            program, ["locks", "--only", "lockd,command", "--quick", "--json", folder["report.json"]], s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"]));
        JsonElement[] rows = [.. report.RootElement.GetProperty("lockd").EnumerateArray()];
        Assert.Equal(6, rows.Count(row => row.GetProperty("kind").GetString() == "Lockd"));
        Assert.Equal("LockdNewNames", rows[0].GetProperty("kind").GetString());
        Assert.Equal("clusterctl lock", report.RootElement.GetProperty("command")[0].GetProperty("program").GetString());
    }

    [Theory]
    [InlineData("redlock,contended", "contended")]
    [InlineData("paired,remaster,killed,silent", "paired,remaster,killed,silent")]
    [InlineData("pause,holders", "pause,holders")]
    [InlineData("join,exit,resident", "join,exit,resident")]
    public async Task The_parts_with_lockds_of_their_own_write_their_figures_down(string parts, string withoutRivals)
    {
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(
            program, ["locks", "--only", parts, "--quick", "--json", folder["report.json"]], s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        JsonElement figures = JsonElement.Parse(await File.ReadAllTextAsync(folder["report.json"])).GetProperty("figures");
        Assert.Equal(
            Programs.Installed("redis-server") ? parts : withoutRivals,
            string.Join(',', figures.EnumerateArray().Select(figure => figure.GetProperty("part").GetString()).Distinct()));
    }

    [Fact]
    public async Task The_other_lock_benchmarks_end_and_lose_no_lock_in_a_large_lock_space()
    {
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments =
        [
            "locks", "--only", "local,cached,remote,memory,table,ranges,recovery,others,deaths", "--quick",
            "--members", "64", "--resources", "100000", "--json", folder["report.json"],
        ];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        JsonElement deaths = JsonElement.Parse(await File.ReadAllTextAsync(folder["report.json"])).GetProperty("deaths");
        Assert.True(deaths.GetProperty("grants").GetInt64() > 150_000, deaths.ToString());
        Assert.Equal((0, 0), (deaths.GetProperty("violations").GetInt32(), deaths.GetProperty("lost").GetInt32()));
    }

    [Fact]
    public async Task The_api_benchmark_measures_every_part_and_writes_it_down()
    {
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(program, ["api", "--quick", "--json", folder["report.json"]], s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        using JsonDocument report = JsonDocument.Parse(await File.ReadAllTextAsync(folder["report.json"], TestContext.Current.CancellationToken));
        JsonElement load = report.RootElement.GetProperty("load");
        Assert.All(new[] { "alone", "beside", "reads" }, each => Assert.True(load.GetProperty(each).GetProperty("count").GetInt32() > 0, load.ToString()));
        if (IpmiSimProcess.Installed)
        {
            Assert.True(report.RootElement.GetProperty("fence").GetProperty("follower").GetProperty("p50Ms").GetDouble() > 0);
        }

        if (Programs.Installed("chromium"))
        {
            Assert.Equal(3, report.RootElement.GetProperty("page").GetProperty("nodes").GetArrayLength());
        }
    }

    [Theory]
    [InlineData("cluster")]
    [InlineData("pacemaker")]
    public async Task The_services_benchmark_sees_the_address_move_after_each_fault(string system)
    {
        string[] needed = system == "cluster" ? ["ipmi_sim"] : ["ipmi_sim", "pacemakerd", "crm_mon", "fence_ipmilan", "ipmitool"];
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed(needed), Programs.Missing(needed));
        Assert.SkipUnless(File.Exists("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"), "not installed: resource-agents");
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["services", "--quick", "--only", $"{system},power-off,hang", "--json", folder["report.json"]];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        JsonElement report = JsonElement.Parse(await File.ReadAllTextAsync(folder["report.json"]));
        JsonElement[] rows = [.. report.GetProperty("failovers").EnumerateArray()];
        Assert.Equal(["power-off", "hang"], rows.Select(row => $"{row.GetProperty("fault")}"));

        // Both systems bear with a silent node for about six seconds.
        Assert.True(rows[1].GetProperty("medianMs").GetDouble() > 5000, rows[1].ToString());
        Assert.Equal(2, report.GetProperty("verdicts").EnumerateArray().Count(row => row.GetProperty("met").GetBoolean()));
    }

    [Fact]
    public async Task The_services_benchmark_pulls_and_flaps_a_cable_beside_keepalived()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed("ipmi_sim", "keepalived"), Programs.Missing("ipmi_sim", "keepalived"));
        Assert.SkipUnless(File.Exists("/usr/lib/ocf/resource.d/heartbeat/IPaddr2"), "not installed: resource-agents");
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["services", "--quick", "--only", "cable,flapping", "--json", folder["out.json"]];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        JsonElement report = JsonElement.Parse(await File.ReadAllTextAsync(folder["out.json"]));
        Assert.Equal(2, report.GetProperty("failovers").GetArrayLength());

        // keepalived takes its address back, which shows that further moves are counted.
        int[] moves = [.. report.GetProperty("flapping").EnumerateArray().Select(row => row.GetProperty("moves").GetInt32())];
        Assert.True(moves is [1, > 1], result.Output);
    }

    [Fact]
    public async Task The_services_benchmark_counts_a_power_off_for_a_failing_stop_and_none_for_slow_checks()
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed("ipmi_sim", "mkfs.ext4"), Programs.Missing("ipmi_sim", "mkfs.ext4"));
        Assert.SkipUnless(File.Exists("/usr/lib/ocf/resource.d/heartbeat/Dummy"), "not installed: resource-agents");
        Assert.SkipUnless(File.Exists("/dev/loop-control"), "needs loop devices");
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["services", "--quick", "--only", "cluster,slow-checks,failing-stop", "--json", folder["out.json"]];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        JsonElement rows = JsonElement.Parse(await File.ReadAllTextAsync(folder["out.json"])).GetProperty("disturbances");
        Assert.Equal([0, 1], rows.EnumerateArray().Select(row => row.GetProperty("powerOffs").GetInt32()));
    }

    [Fact]
    public async Task An_option_that_is_not_known_is_refused_with_the_list_of_those_that_are()
    {
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");

        ProcessResult result = await ProcessRunner.RunAsync(program, ["consensus", "--fast"], s_limit);

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("--fast is not known", result.Error, StringComparison.Ordinal);
        Assert.Contains("--quick", result.Error, StringComparison.Ordinal);
    }

    private static async Task<JsonElement> DisturbAsync(params string[] options)
    {
        Assert.SkipWhen(NamespaceNetwork.Missing is not null, NamespaceNetwork.Missing ?? "");
        Assert.SkipUnless(Programs.Installed("corosync", "strace"), Programs.Missing("corosync", "strace"));
        using TemporaryFolder folder = new();
        string program = RepositoryLayout.Program("tests/tools/Benchmarks", "cluster-bench");
        string[] arguments = ["disturbance", "--quick", "--parallel", "2", "--json", folder["report.json"], .. options];

        ProcessResult result = await ProcessRunner.RunAsync(program, arguments, 2 * s_limit);

        Assert.True(result.ExitCode == 0, result.Output + result.Error);
        return JsonElement.Parse(await File.ReadAllTextAsync(folder["report.json"]));
    }
}
