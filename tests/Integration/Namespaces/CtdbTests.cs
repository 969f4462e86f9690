using System.Diagnostics;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;
using Cluster.Tests.Support.Network;

namespace Cluster.Integration.Tests.Namespaces;

/// <summary>Debian's CTDB with the package's helper as its cluster lock.</summary>
[Tier(Tier.Full)]
public sealed class CtdbTests
{
    private const string Took = "Took cluster lock";
    private const string Refused = "Unable to take cluster lock - contention";

    [Theory]
    [InlineData("hang")]
    [InlineData("cut")]
    public async Task The_lock_of_a_failed_leader_passes_on_only_after_its_fence(string fault)
    {
        Assert.SkipUnless(Programs.Installed("ctdbd", "ctdb"), Programs.Missing("ctdbd", "ctdb"));

        // The fence devices fail, so the test decides when there is evidence.
        await using NamespacedCluster cluster = await NamespacedCluster.StartAsync(3, _ => { }, change: options => options with
        {
            WithLockd = true,
            OnDown = "off",
            BmcTrouble = BmcTrouble.WrongPassword,
            MoreBoot = node => Configure(node, options.Network!.NodesOf(options)),
        });
        await UntilHealthyAsync(cluster.Nodes[0], nodes: 3);
        NodeDefinition leader = cluster.Nodes[int.Parse(await CtdbAsync(cluster.Nodes[0], "leader"), null)];
        NodeDefinition[] others = [.. cluster.Nodes.Where(node => node != leader)];
        int taken = Count(others, Took);

        if (fault == "hang")
        {
            leader.Power.Hang();
        }
        else
        {
            cluster.Apply(LinkCuts.None.WithIsolated(leader.Id, nodes: 3, networks: 1));
        }

        await cluster.Running.UntilAsync(
            "the leader is down",
            others,
            seen => seen.Nodes.Any(node => node.Name == leader.Name && node.State == NodeState.Down));
        int refused = Count(others, Refused);
        await Eventually.Holds(() => Count(others, Refused) >= refused + 3, "the others to be refused", () => Logs(others));
        Assert.Equal(taken, Count(others, Took));

        leader.Power.Off();
        await RunningCluster.CtlAsync(others[0], "confirm", leader.Name, "--who", "ada", "--yes");
        await UntilHealthyAsync(others[0], nodes: 2);
        Assert.True(Count(others, Took) > taken, Logs(others));
        Assert.DoesNotContain("able to take recovery lock on", Logs(others), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_helper_answers_and_releases_as_CTDB_expects()
    {
        await using RunningCluster cluster =
            await RunningCluster.StartAsync(options => options with { NodeCount = 1, WithLockd = true });
        NodeDefinition node = cluster.Nodes[0];
        await (await RunningCluster.ConnectLockdAsync(node)).DisposeAsync();
        string helper = $"'{Install(node)}' ctdb --socket '{node.LockdSocket}'";

        using Process first = await StartAsync($"exec {helper}", '0');
        (await StartAsync($"exec {helper}", '1')).Dispose();
        await ProcessRunner.RunAsync("kill", [$"{first.Id}"], Eventually.Deadline);
        await Eventually.Ends(first.WaitForExitAsync(), "the helper to end at SIGTERM");

        using Process parent = await StartAsync($"{helper} & wait", '0');
        parent.Kill();
        Assert.Equal("", await Eventually.Ends(parent.StandardOutput.ReadToEndAsync(), "the helper to end with its parent"));
        await RunningCluster.CtlAsync(node, "lock", "ctdb", "--socket", node.LockdSocket, "--timeout", "30", "--", "true");

        using Process drained = await StartAsync($"exec {helper}", '0');
        await RunningCluster.CtlAsync(node, "drain", node.Name);
        Assert.Equal("", await Eventually.Ends(drained.StandardOutput.ReadToEndAsync(), "the helper to report the drain"));
        Assert.False(drained.WaitForExit(TimeSpan.FromSeconds(2)), "The helper must keep the lock until CTDB has reacted.");
        await ProcessRunner.RunAsync("kill", [$"{drained.Id}"], Eventually.Deadline);
        await Eventually.Ends(drained.WaitForExitAsync(), "the helper to end once CTDB has reacted");
        (await StartAsync($"exec {helper} --mode none", '3')).Dispose();
    }

    private static async Task<Process> StartAsync(string command, char expected)
    {
        Process process = Process.Start(new ProcessStartInfo("bash", ["-c", command]) { RedirectStandardOutput = true })!;
        Assert.Equal(expected, (char)await Eventually.Ends(Task.Run(process.StandardOutput.Read), $"the answer of {command}"));
        return process;
    }

    /// <summary>Puts the helper beside clusterctl, as the package does.</summary>
    private static string Install(NodeDefinition node)
    {
        string helper = Path.Combine(node.Folder, "ctdb-mutex-helper");
        File.CreateSymbolicLink(helper, Path.Combine(RepositoryLayout.Root, "packaging/ctdb/ctdb-mutex-helper"));
        File.CreateSymbolicLink(Path.Combine(node.Folder, "clusterctl"), ProgramPaths.Clusterctl);
        return helper;
    }

    private static string Configure(NodeDefinition node, IReadOnlyList<NodeDefinition> all)
    {
        string folder = BaseOf(node);
        foreach (string name in (string[])["run", "events/legacy", "var/db/volatile", "var/db/persistent", "var/db/state"])
        {
            Directory.CreateDirectory(Path.Combine(folder, name));
        }

        // CTDB demands the same setting on all nodes, and each node has its own /run.
        Install(node);
        File.WriteAllLines(Path.Combine(folder, "nodes"), all.Select(each => each.Hosts[0]));
        File.WriteAllText(Path.Combine(folder, "ctdb.tunables"), "KeepaliveInterval=2\nKeepaliveLimit=4\nRerecoveryTimeout=2\n");
        ExecutableFile.Write(Path.Combine(folder, "notify.sh"), "#!/bin/sh\n");
        File.WriteAllText(Path.Combine(folder, "ctdb.conf"), $"""
            [logging]
              location = file:{folder}/log
              log level = NOTICE
            [cluster]
              cluster lock = !/run/node/ctdb-mutex-helper ctdb --socket /run/lockd.sock
              node address = {node.Hosts[0]}
            [database]
              volatile database directory = {folder}/var/db/volatile
              persistent database directory = {folder}/var/db/persistent
              state database directory = {folder}/var/db/state
            [legacy]
              realtime scheduling = false

            """);
        return $"""
            ln -s "$PWD" run/node
            (until [ -S run/lockd.sock ]; do sleep 0.2; done
              CTDB_TEST_MODE=yes CTDB_BASE='{folder}' exec '{Programs.Find("ctdbd")}' --interactive) >>'{folder}/log' 2>&1 &
            """;
    }

    private static string BaseOf(NodeDefinition node) => Path.Combine(node.Folder, "ctdb");

    private static string Logs(NodeDefinition[] nodes) =>
        string.Join("\n--\n", nodes.Select(node => File.ReadAllText(Path.Combine(BaseOf(node), "log"))));

    private static int Count(NodeDefinition[] nodes, string text) => Logs(nodes).Split(text).Length - 1;

    private static async Task<string> CtdbAsync(NodeDefinition node, string verb) => (await ProcessRunner.RunAsync(
        "env", ["CTDB_TEST_MODE=yes", $"CTDB_BASE={BaseOf(node)}", "ctdb", verb], Eventually.Deadline)).Output;

    private static Task UntilHealthyAsync(NodeDefinition node, int nodes) => Eventually.Holds(
        async () =>
        {
            await Task.Delay(500, TestContext.Current.CancellationToken);
            string status = await CtdbAsync(node, "status");
            return status.Split(" OK").Length - 1 == nodes && status.Contains("Recovery mode:NORMAL", StringComparison.Ordinal)
                && status.Contains($"Size:{nodes}", StringComparison.Ordinal);
        },
        $"{nodes} healthy nodes of CTDB",
        () => Logs([node]));
}
