using System.Diagnostics;
using System.Globalization;
using Cluster.Client;
using Cluster.Client.Protocol;
using Cluster.Membership.Protocol;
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

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_member_that_goes_into_the_background_lasts_until_its_child_ends(bool isDaemonRestarted)
    {
        Assert.SkipUnless(Programs.Installed("python3"), Programs.Missing("python3"));
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
        TestNode node = cluster[1];
        JoinGroup join = new() { Request = 1, Group = "g", Nonce = 7, RequiredEvidence = Evidence.ConfirmedByHuman };
        byte[] frames =
        [
            .. MemberFrames.Encode(new ClientMessage { Hello = new Hello { Version = 1, Process = 5 } }),
            .. MemberFrames.Encode(new ClientMessage { JoinGroup = join }),
        ];
        using Process parent = Process.Start(
            new ProcessStartInfo("python3", ["-c", Daemonizing, node.SocketPath, Convert.ToHexString(frames)])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
            })!;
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

    [Fact]
    public async Task A_stopping_daemon_ends_a_membership_before_it_signals_the_process()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(size: 1);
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

    private static Task<int[]> ProcessesAsync(TestNode node) => node.Runtime.ReadAsync(
        static (core, _) => core.State.FindGroup("g")?.Members.Select(each => each.ProcessId).ToArray() ?? [], default);
}
