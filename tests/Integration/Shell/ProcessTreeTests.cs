using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Shell;

/// <summary>
/// The lock of <c>clusterctl lock</c> passes on only when all of the command's processes have ended. They all inherit one
/// flock(2) lock, so the next holder can see whether any is left, also across PID namespaces.
/// </summary>
[Tier(Tier.Shipped)]
public sealed class ProcessTreeTests(LockServer server) : IClassFixture<LockServer>
{
    private const string OrdinaryUser = "setpriv --reuid 65534 --regid 65534 --clear-groups";

    // It ignores SIGTERM, and has a child, a daemon in a session of its own, and that one's child.
    private const string Tree = """
        cat > tree <<'END'
        exec 9> alive; flock 9; trap '' TERM
        echo $PPID > parent
        (setsid bash -c 'await test -e never & touch ready; wait' &)
        await test -e never &
        await test -e finish
        END
        next() { clusterctl lock $name "$@" -- sh -c 'flock -n alive echo dead || echo alive'; }
        is_awaited() { clusterctl locks default --resources --json | grep -qi '"waiting"[,}]'; }
        """;

    [Theory]
    [InlineData("touch finish", "0")]
    [InlineData("kill -9 $front", "137")]
    [InlineData("kill -9 -- -$front", "137")]
    [InlineData("kill -9 $(cat parent)", "125")]
    [InlineData("clusterctl locks end-session default --node $node --process $(cat parent) > /dev/null", "125")]
    public async Task No_process_outlasts_the_lock(string end, string exitCode) =>
        Assert.Equal(["dead", exitCode], await RunAsync("", "", end));

    [Theory]
    [InlineData("")]
    [InlineData(OrdinaryUser)]
    public async Task In_a_PID_namespace_none_outlasts_it_when_all_of_clusterctl_is_killed(string user)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can act as another user");

        // The checkout may lie in a folder that only root can enter.
        using TemporaryFolder programs = new();
        File.Copy(ProgramPaths.Clusterctl, programs["clusterctl"]);
        await ProcessRunner.RunAsync("chmod", ["-R", "a+rX", programs.Path], Eventually.Deadline);
        user += $" env PATH={programs.Path}:\"$PATH\"";
        ProcessResult allowed = await ProcessRunner.RunAsync(
            "sh", ["-c", $"{user} unshare -Ucpf --mount-proc {programs["clusterctl"]} --version"], Eventually.Deadline);
        Assert.SkipUnless(allowed.ExitCode == 0, $"this user can't run clusterctl in a namespace: {allowed.Error}");

        string[] output = await RunAsync(
            user, "--pid-namespace", "middle=$(pgrep -P $front); kill -9 $(pgrep -P $middle) $middle $front");

        Assert.Equal(["dead", "137"], output);
    }

    // The purge takes the lock from a command that still runs. That also shows that these tests can see one.
    [Fact]
    public async Task Without_a_namespace_the_lock_stays_when_all_of_clusterctl_is_killed() => Assert.Equal(
        ["1", "4", "alive"],
        await server.RunAsync($"""
            {Tree}
            clusterctl lock $name -- bash tree &
            await test -e ready
            kill -STOP $! && kill -9 "$(cat parent)" $!
            await sh -c 'clusterctl locks default --orphaned | grep -q $name'
            code next --no-wait 2> complaint
            grep -q 'is an orphan' complaint
            sleep 1 && await clusterctl status >&2
            next &
            await sh -c 'clusterctl status --json | grep -q orphan-blocks'
            code clusterctl status | tail -1
            $(clusterctl status --json | grep -o 'clusterctl purge-orphans [^"]*') > /dev/null
            wait $!
            await clusterctl status > /dev/null
            touch finish never && flock alive true
            """));

    [Fact]
    public async Task A_child_that_the_calling_shell_left_behind_is_not_the_commands() => Assert.Equal(
        ["125", "spared"],
        await server.RunAsync("""
            code bash -c '(await test -e go; touch spared) & exec clusterctl lock $name -- sh -c "kill -9 \$PPID; exec sleep 60"'
            touch go && await test -e spared && echo spared
            """));

    [Fact]
    public async Task A_script_shares_no_process_group_with_other_tests() => Assert.Equal(
        ["2"],
        await server.RunAsync($"ps -o pgid= -p $$,{Environment.ProcessId} | sort -u | wc -l"));

    // With SIGHUP the kernel would send SIGCONT, so the member would not be stopped any more.
    [Theory]
    [InlineData("pause; clusterctl lock $name -- true")]
    [InlineData("pause; clusterctl lock $name -- ./missing")]
    [InlineData("clusterctl lock $name -- bash -c 'await has_keeper_left; pause'")]
    public async Task An_orphaned_group_with_a_stopped_member_is_not_hung_up(string line) => Assert.Equal(
        ["T"],
        await server.RunAsync($$"""
            cat > job <<'END'
            trap 'echo HUP' HUP
            sleep 600 &
            export member=$!
            pause() { kill -STOP $member; await grep -q '^State:.T' /proc/$member/status; }
            has_keeper_left() { test $(ps -o sid= -p $PPID) = $PPID; }
            export -f pause has_keeper_left
            {{line}}
            ps -o state= -p $member
            kill -9 $member
            END
            setsid --wait bash job
            """));

    [Fact]
    public async Task The_remaining_processes_finish_under_the_lock() => Assert.Equal(
        ["1", "7", "whole"],
        await server.RunAsync("""
            clusterctl lock $name --linger 60 -- bash -c '
              (await test ! -e /proc/$$; touch alone; await test -e go; echo whole > result) & exit 7' 2>&1 &
            await test -e alone
            code clusterctl lock $name -n true
            touch go && code wait $!
            cat result
            """));

    [Theory]
    [InlineData("0.2", "", "0")]
    [InlineData("600", "kill $!", "143")]
    [InlineData("600", "kill -INT $!", "130")]
    public async Task Those_that_have_to_be_ended_are_named(string linger, string end, string exitCode)
    {
        string[] output = await server.RunAsync($"""
            env --default-signal=INT clusterctl lock $name --linger {linger} -- bash -c '
              sleep 600 & await grep -q sleep /proc/$!/comm; echo $$ > command' 2>&1 &
            await test -s command && await test ! -e /proc/$(cat command)
            {end}
            code wait $!
            """);

        Assert.Matches(@"^Ended processes .*: \d+ \(sleep\)\.", output[0]);
        Assert.Equal(exitCode, output[1]);
    }

    [Theory]
    [InlineData("kill -9 $!")]
    [InlineData("kill -9 $(pgrep -P $!)")]
    public async Task A_nested_lock_is_released_when_the_outer_command_is_ended(string end) => Assert.Equal(
        ["dead"],
        await server.RunAsync($"""
            {Tree}
            clusterctl lock outer$name --kill-after 0.2 -- clusterctl lock $name --kill-after 600 -- bash tree &
            await test -e ready
            {end}
            next --timeout 20
            """));

    private Task<string[]> RunAsync(string user, string option, string end) => server.RunAsync($"""
        {Tree}
        setsid {user} clusterctl lock $name {option} --linger 0.2 -- bash tree &
        front=$!
        await test -e ready
        next &
        await is_awaited
        {end}
        wait $!
        code wait $front
        """);
}
