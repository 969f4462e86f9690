using System.Diagnostics;
using System.Globalization;
using Cluster.Client;
using Cluster.Client.Processes;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
using Cluster.Runtime.MemberSocket;
using Cluster.Runtime.Tests.Support;

namespace Cluster.Runtime.Tests;

/// <summary>What the daemon owes to a member that it knows nothing about.</summary>
[Tier(Tier.Default)]
public sealed class MemberHeirTests
{
    // Joins, goes into the background at the first line, and ends with its input.
    private const string Daemonizing = """
        import os, socket, sys
        link = socket.socket(socket.AF_UNIX)
        link.connect(sys.argv[1])
        link.sendall(bytes.fromhex(sys.argv[2]))
        sys.stdin.readline()
        if os.fork() == 0:
            print(os.getpid(), flush=True)
            sys.stdin.read()
        """;

    // Leaves two children at the first line. The second connects again at each further line, and ends with its input.
    private const string ForkingTwice = """
        import os, socket, sys, time
        def connect():
            link = socket.socket(socket.AF_UNIX)
            link.connect(sys.argv[1])
            link.sendall(bytes.fromhex(sys.argv[2]))
            return link
        link = connect()
        sys.stdin.readline()
        helper = os.fork()
        if helper == 0:
            time.sleep(120)
        elif os.fork() == 0:
            print(helper, os.getpid(), flush=True)
            while sys.stdin.readline():
                link = connect()
        """;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_goes_into_the_background_lasts_until_its_child_ends(bool isDaemonRestarted)
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        TestNode node = cluster[1];
        using Process parent = Start(Daemonizing, node);
        using StreamWriter input = parent.StandardInput;
        await Eventually.Holds(() => node.Runtime.LocalMembers.Count == 1, "the join");

        await input.WriteLineAsync();
        string? line = await Eventually.Ends(parent.StandardOutput.ReadLineAsync(), "the child");
        int child = int.Parse(line!, CultureInfo.InvariantCulture);
        await Eventually.Holds(async () => await ProcessesAsync(node) is [var only] && only == child, "the child as the member");
        if (isDaemonRestarted)
        {
            await node.KillAsync();
            await node.StartDaemonAsync();
            await node.WaitUntilUpAsync();
            Assert.Contains($"(process {child})", Assert.Single(node.Runtime.LocalMembers), StringComparison.Ordinal);
        }

        Assert.DoesNotContain(node.Seen(), each => each.GroupStop?.Departed.Count > 0);
        input.Close();
        await Eventually.Holds(async () => await ProcessesAsync(node) is [], "the member to end with the child");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Any_child_carries_a_member_on_after_the_connection_is_lost(bool reconnects)
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        TestNode node = cluster[1];
        using Process parent = Start(ForkingTwice, node);
        using StreamWriter input = parent.StandardInput;
        (ProcessIdentity helper, ProcessIdentity worker) = await ForkAsync(parent, node);
        try
        {
            await Eventually.Holds(async () => (await ProcessesAsync(node)).Contains(helper.Id), "the first child as the member");
            await node.KillAsync();
            await node.StartDaemonAsync();
            await node.WaitUntilUpAsync();
            if (reconnects)
            {
                await input.WriteLineAsync();
            }
            else
            {
                helper.TryKill();
            }

            await Eventually.Holds(async () => (await ProcessesAsync(node)).Contains(worker.Id), "the second as the member");
            Assert.DoesNotContain(node.Seen(), each => each.GroupStop?.Departed.Count > 0);
        }
        finally
        {
            helper.TryKill();
        }

        input.Close();
        await Eventually.Holds(async () => await ProcessesAsync(node) is [], "the member to end with its children");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Children_that_the_cluster_does_not_name_are_ended_if_they_hang_or_block_a_stop(bool hangs)
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        await using TestCluster cluster = new(size: 1);
        TestNode node = cluster[1];
        node.Options = node.Options with
        {
            FeatureLevel = Membership.FeatureLevels.Rules - 1,
            Groups = node.Options.Groups with { KillAfter = TimeSpan.FromSeconds(1) },
        };
        await node.StartAsync();
        await cluster.WaitUntilUpAsync();
        await Eventually.Holds(() => node.Runtime.Status.FeatureLevel == node.Options.FeatureLevel, "the level");
        using Process parent = Start(ForkingTwice, node, reports: hangs);
        using StreamWriter input = parent.StandardInput;
        (ProcessIdentity helper, ProcessIdentity worker) = await ForkAsync(parent, node);
        try
        {
            Assert.True(hangs || await Eventually.Ends(node.StopAsync(), "the node to leave"));
            await Eventually.Holds(() => helper.HasEnded() && worker.HasEnded(), "the children to be ended");
        }
        finally
        {
            helper.TryKill();
        }
    }

    [Theory]
    [InlineData("store", 1)]
    [InlineData("lockd", 0)]
    public async Task The_sockets_of_the_clusters_own_programs_are_not_read(string name, int count)
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        using Process process = Python($"""
            import pathlib, socket, sys
            link = socket.socket(socket.AF_UNIX)
            pathlib.Path('/proc/self/comm').write_text('{name}')
            print(flush=True)
            sys.stdin.read()
            """);
        using StreamWriter input = process.StandardInput;
        await Eventually.Ends(process.StandardOutput.ReadLineAsync(), "the socket");
        Assert.Equal(count, MemberHeirs.SocketsOf(ProcessIdentity.Of(process.Id)!.Value).Count);
    }

    [Fact]
    public async Task A_stopping_daemon_ends_a_membership_before_it_signals_the_process()
    {
        await using TestCluster cluster = await TestCluster.StartEndingProcessesAsync();
        Member member = await Member.JoinAsync(cluster, cluster[1], "g");
        await member.ReadyWithAsync(1);

        Task<bool> stopping = cluster[1].StopAsync();
        await Eventually.Ends(member.Following, "the end of the membership");
        await member.Stay.LeaveAsync(CancellationToken.None);

        Assert.Equal(new GroupChange.Ended("clusterd is stopping"), member.Changes()[^1]);
        Assert.True(await stopping);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(2000, true)]
    public async Task Of_the_members_without_a_kind_only_one_like_the_first_lockd_gets_into_a_lock_space(int graceMs, bool gets)
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        await Eventually.Holds(() => cluster[1].Runtime.Status.FeatureLevel >= Membership.FeatureLevels.Rules, "the level");
        GroupJoinOptions options = new("default", "127.0.0.1:1");
        await Member.JoinAsync(cluster, cluster[1], options with { Kind = "lockd" });

        Exception? refusal = await Record.ExceptionAsync(
            () => Member.JoinAsync(cluster, cluster[1], options with { GraceAfterExit = TimeSpan.FromMilliseconds(graceMs) }));

        Assert.Equal(gets ? null : typeof(MembershipException), refusal?.GetType());
    }

    private static Process Python(params string[] arguments) => Process.Start(
        new ProcessStartInfo("python3", ["-c", .. arguments]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;

    private static Process Start(string script, TestNode node, bool reports = false)
    {
        JoinGroup join =
            new() { Request = 1, Group = "g", Nonce = 7, RequiredEvidence = Evidence.ConfirmedByHuman, Reports = reports };
        byte[] frames =
        [
            .. MemberFrames.Encode(new ClientMessage { Hello = new Hello { Version = 1, Process = 5 } }),
            .. MemberFrames.Encode(new ClientMessage { JoinGroup = join }),
        ];
        return Python(script, node.SocketPath, Convert.ToHexString(frames));
    }

    private static async Task<(ProcessIdentity Helper, ProcessIdentity Worker)> ForkAsync(Process parent, TestNode node)
    {
        await Eventually.Holds(() => node.Runtime.LocalMembers.Count == 1, "the join");
        await parent.StandardInput.WriteLineAsync();
        string? line = await Eventually.Ends(parent.StandardOutput.ReadLineAsync(), "the children");
        ProcessIdentity[] children =
            [.. line!.Split(' ').Select(id => ProcessIdentity.Of(int.Parse(id, CultureInfo.InvariantCulture))!.Value)];
        return (children[0], children[1]);
    }

    private static Task<int[]> ProcessesAsync(TestNode node) => node.Runtime.ReadAsync(
        static (core, _) => core.State.FindGroup("g")?.Members.Select(each => each.ProcessId).ToArray() ?? [], default);
}
