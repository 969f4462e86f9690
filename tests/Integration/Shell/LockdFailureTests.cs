using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests.Shell;

/// <summary><c>clusterctl lock</c> while its lockd, which the script starts, restarts or fails.</summary>
[Tier(Tier.Shipped)]
public sealed class LockdFailureTests(LockServer server) : IClassFixture<LockServer>
{
    // The command ignores SIGTERM, and holds a flock(2) lock by which the next holder sees whether it still runs.
    private string Start(string lockdOptions) => $$"""
        export CLUSTER_LOCKD_SOCKET=$PWD/lockd.sock CLUSTER_LOCK_SPACE=s${name:0:8}
        serve() {
            '{{ProgramPaths.Lockd}}' --membership-socket '{{server.Node.MembersSocket}}' --client-socket $CLUSTER_LOCKD_SOCKET \
                --listen 127.0.0.1:0 --space $CLUSTER_LOCK_SPACE {{lockdOptions}} >> lockd.log 2>&1 &
            lockd=$!
        }
        trap 'touch finish; kill -9 $lockd; cat lockd.log >&2' EXIT
        serve
        await clusterctl lock $name -- true
        set -m # A group of its own: the kernel hangs up and continues a group that is orphaned while a member is stopped.
        clusterctl lock $name --kill-after 600 -- bash -c '
            exec 9> alive; flock 9; trap "" TERM; echo $PPID > parent; touch ready; await test -e finish' &
        front=$!
        set +m
        stop_front() { kill -STOP $front; await grep -q '^State:.T' /proc/$front/status; }
        await test -e ready
        next() { clusterctl lock $name "$@" -- sh -c 'flock -n alive echo dead || echo alive'; }
        is_refused() { local status=0; next -E 42 "$@" || status=$?; test $status = 42 -o $status = 125 -o $status = 0; }
        """;

    [Theory]
    [InlineData("TERM")]
    [InlineData("KILL")]
    public async Task The_command_keeps_its_lock_through_a_restart(string signal) => Assert.Equal(
        ["1", "0", "dead"],
        await server.RunAsync($"""
            {Start("")}
            kill -{signal} $lockd; wait $lockd || true
            serve
            await clusterctl lock other -- true
            code next --no-wait
            touch finish
            code wait $front
            next
            """));

    [Fact]
    public async Task It_waits_for_a_socket_that_is_not_there_yet() => Assert.Equal(
        ["3", "ran"],
        await server.RunAsync("""
            code clusterctl lock $name --socket late.sock --timeout 0.3 -E 0 -- echo early
            clusterctl lock $name --socket late.sock --timeout 60 -- echo ran 2> waiting &
            await grep -q 'Waiting up to 60 s' waiting
            ln -s $CLUSTER_LOCKD_SOCKET late.sock
            wait $!
            """));

    // The first lockd masters the lock, which is held in a mode that excludes nothing.
    [Fact]
    public async Task A_lock_space_that_does_not_answer_is_no_conflict() => Assert.Equal(
        ["125", "125", "2"],
        await server.RunAsync($"""
            {Start("")}
            clusterctl lock free --mode NL -- bash -c 'touch mastered; await test -e finish' &
            await test -e mastered
            master=$lockd CLUSTER_LOCKD_SOCKET=$PWD/second.sock
            serve
            trap 'touch finish; kill -9 $master $lockd' EXIT
            clusterctl lock free -- true
            kill -STOP $master; await grep -q '^State:.T' /proc/$master/status
            code clusterctl lock free --no-wait -E 0 -- echo ran 2>> complaints &
            code clusterctl lock free --timeout 3 -E 0 -- echo ran 2>> complaints
            wait $!
            grep -c 'waits for' complaints
            """));

    // The first lockd masters both locks, and the second one fails.
    [Theory]
    [InlineData("--exclusive")]
    [InlineData("--shared")]
    public async Task The_lock_of_a_failed_member_is_no_conflict_but_a_survivors_is(string mode) => Assert.Equal(
        ["125", "42"],
        await server.RunAsync($"""
            {Start("--replay-window 60")}
            clusterctl lock theirs --mode NL -- bash -c 'touch mastered; await test -e finish' &
            await test -e mastered
            master=$lockd
            CLUSTER_LOCKD_SOCKET=$PWD/second.sock serve
            trap 'touch finish; kill -9 $master $lockd || true' EXIT
            clusterctl lock theirs {mode} --socket second.sock -- bash -c 'touch taken; await test -e finish' &
            await test -e taken
            kill -9 $lockd; wait $lockd || true
            lockd=
            await sh -c 'clusterctl locks $CLUSTER_LOCK_SPACE --json | grep -q "start of the next generation"'
            code clusterctl lock theirs --no-wait -E 42 -- echo ran
            code next --no-wait -E 42
            """));

    [Fact]
    public async Task A_paused_holder_is_a_conflict_but_one_on_a_silent_member_is_not() => Assert.Equal(
        ["42", "125"],
        await server.RunAsync($"""
            {Start("")}
            kill -STOP $(cat parent); await grep -q '^State:.T' /proc/$(cat parent)/status
            code next --no-wait -E 42
            kill -CONT $(cat parent)
            clusterctl lock theirs --mode NL -- bash -c 'touch mastered; await test -e finish' &
            await test -e mastered
            master=$lockd
            CLUSTER_LOCKD_SOCKET=$PWD/second.sock serve
            trap 'touch finish; kill -9 $master $lockd || true' EXIT
            clusterctl lock theirs --socket second.sock -- bash -c 'touch taken; await test -e finish' &
            await test -e taken
            kill -STOP $lockd; await grep -q '^State:.T' /proc/$lockd/status
            code clusterctl lock theirs --no-wait -E 42 -- echo ran
            """));

    // The stopped front stands for one that can't kill a process.
    [Fact]
    public async Task The_lock_waits_for_the_front_when_the_keeper_and_lockd_are_killed() => Assert.Equal(
        ["125", "dead"],
        await server.RunAsync($"""
            {Start("")}
            stop_front
            kill -9 $lockd $(cat parent); wait $lockd || true
            serve
            await is_refused --timeout 3
            kill -CONT $front
            code wait $front
            next
            """));

    // The stopped front would not end the command of a keeper that was killed.
    [Fact]
    public async Task Neither_the_notice_timeout_nor_the_policy_kill_ends_the_keeper() => Assert.Equal(
        ["keeper lives", "125", "dead"],
        await server.RunAsync($"""
            {Start("--late-holder kill --holder-timeout 1 --replay-window 0 --notice-timeout 1")}
            is_refused --timeout 3
            if grep -q Evicted lockd.log; then echo evicted; fi
            stop_front
            kill -9 $lockd; wait $lockd || true
            serve
            await is_refused --timeout 3
            if grep -q '^State:.[RS]' /proc/$(cat parent)/status; then echo keeper lives; fi
            kill -CONT $front
            touch finish
            code wait $front
            next
            """));
}
