using Cluster.Integration.Tests.Setup;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Shell;

/// <summary><c>clusterctl lock</c> in shell scripts.</summary>
[Tier(Tier.Shipped)]
public sealed class LockCommandTests(LockServer server) : IClassFixture<LockServer>
{
    [Fact]
    public async Task The_commands_of_the_page_work()
    {
        string[] output = await server.RunAsync(ManualPage.Script("docs/developing/shell.md"));

        Assert.Matches("^fencing token [1-9][0-9]*$", output[0]);
        Assert.Equal(3, output.Length);
    }

    [Sample]
    [Fact]
    public async Task Commands_run_one_after_the_other_with_growing_tokens()
    {
        string[] output = await server.RunAsync("""
            for _ in 1 2 3; do
              clusterctl lock $name -- sh -c 'echo $CLUSTER_LOCK_TOKEN; sleep 0.3; echo $CLUSTER_LOCK_TOKEN' &
            done
            wait
            """);

        ulong[] tokens = [.. output.Select(ulong.Parse)];
        Assert.Equal(tokens.Order(), tokens);
        Assert.Equal([2, 2, 2], tokens.CountBy(token => token).Select(each => each.Value));
    }

    [Sample]
    [Fact]
    public async Task Modes_timeouts_and_failures_have_their_exit_codes() => Assert.Equal(
        ["PR", "1", "75", "7", "137", "127", "126", "3", "0"],
        await server.RunAsync("""
            clusterctl lock $name -s -- bash -c 'touch held; await test -e done' &
            await test -e held
            clusterctl lock $name --mode pr -n -- printenv CLUSTER_LOCK_MODE
            code clusterctl lock $name --no-wait -- echo ran
            code clusterctl lock $name --timeout 3.5 -E 75 -- echo ran
            touch done && wait
            code clusterctl lock $name -- sh -c 'exit 7'
            code clusterctl lock $name -- sh -c 'kill -9 $$'
            code clusterctl lock $name -- ./missing
            code clusterctl lock $name -- ./held
            code clusterctl lock $name --socket "$PWD/none.sock" -n -- echo ran
            code clusterctl lock $name --no-wait -- true
            """));

    [Theory]
    [InlineData("x", "Required argument")]
    [InlineData("-- echo ran", "Required argument")]
    [InlineData("-- /usr/bin/env echo ran", "Required argument")]
    [InlineData("-- env -- echo ran", "Required argument")]
    [InlineData("-n 9", "Can't lock file descriptor 9")]
    [InlineData("--no-wiat x echo ran", "Unknown option '--no-wiat'")]
    [InlineData("x -u -- echo ran", "Unknown option '-u'")]
    [InlineData("x -c echo ran", "one string")]
    [InlineData("'' -- echo ran", "name is empty")]
    [InlineData("x --mode 5 -- echo ran", "no lock mode")]
    [InlineData("x --mode EX -s -- echo ran", "exclude each other")]
    [InlineData("x -o --pid-namespace -- echo ran", "exclude each other")]
    [InlineData("x -w NaN -- echo ran", "--timeout must be")]
    [InlineData("x -E 256 -- echo ran", "from 0 to 255")]
    public async Task Wrong_usage_exits_with_2_and_runs_nothing(string arguments, string complaint)
    {
        string[] output = await server.RunAsync($"code clusterctl lock {arguments} 2>&1");

        Assert.Contains(complaint, output[0], StringComparison.Ordinal);
        Assert.DoesNotContain("ran", output);
        Assert.Equal("2", output[^1]);
    }

    [Fact]
    public async Task The_command_starts_as_if_the_shell_had_started_it() => Assert.Equal(
        ["same"],
        await server.RunAsync("""
            cat > show <<'END'
            printf '%s|' "$@" "$odd"; cat; ls /proc/self/fd; grep SigBlk /proc/self/status
            yes | head -1; echo "${PIPESTATUS[0]} ${CLUSTER_LOCK_KEEPER:-}"; cut -d' ' -f5,6 /proc/self/stat
            END
            export odd=$'\xff'
            arguments=(@show '' 'a b' $'\xfe' -- --help -n '')
            echo in | env --default-signal=PIPE bash show "${arguments[@]}" 7< show > direct
            echo in | clusterctl lock $name -- bash show "${arguments[@]}" 7< show > locked
            diff -a direct locked && echo same
            """));

    [Fact]
    public async Task Signals_reach_the_command_and_end_a_wait() => Assert.Equal(
        ["143", "HUP", "USR1", "9"],
        await server.RunAsync("""
            clusterctl lock $name -- bash -c '
              trap "echo HUP; touch hup" HUP; trap "echo USR1; touch usr" USR1; trap "exit 9" TERM
              touch held; await false' &
            holder=$!
            await test -e held
            clusterctl lock $name -- echo ran &
            await pgrep -P $! > /dev/null
            kill $! && code wait $!
            kill -HUP $holder && await test -e hup
            kill -USR1 $holder && await test -e usr
            kill $holder && code wait $holder
            """));

    [Theory]
    [InlineData("")]
    [InlineData("--pid-namespace")]
    public async Task The_command_reads_the_terminal_survives_job_control_and_gets_one_interrupt(string option)
    {
        Assert.SkipUnless(Programs.Installed("script"), Programs.Missing("script"));
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can be sure of a PID namespace");

        string[] output = await server.RunAsync($$"""
            cat > command <<'END'
            stty -echo; touch ready; read -r line; echo "$line" >> seen
            trap 'echo INT >> seen' INT
            touch asking; await test -e continued; stty -a | grep -ow -- -echo >> seen
            trap 'exit 5' USR1
            touch counting; await false
            END
            cat > job <<'END'
            set -m
            bash -c 'echo $$ > front; exec clusterctl lock $name {{option}} -- bash command'
            echo "stopped $?" >> seen; stty -echo; touch continued
            fg > /dev/null; echo "exit $?" >> seen
            END
            {
              await test -e ready; echo typed
              await test -e asking; printf '\032'
              await test -e counting; printf '\003'
              await grep -q INT seen; kill -USR1 "$(cat front)"
              await grep -q exit seen
            } | SHELL=/bin/bash TERM=xterm script -qec 'bash job' /dev/null > screen
            cat seen
            code grep -q $'\e' screen
            """);

        Assert.Equal(["typed", "stopped 148", "-echo", "INT", "exit 5", "1"], output);
    }

    [Fact]
    public async Task The_unit_of_the_page_runs_its_service_until_the_node_is_drained()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can be sure of a PID namespace");
        string page = Path.Combine(RepositoryLayout.Root, "docs/developing/shell.md");
        await using LockServer drained = new();
        await drained.InitializeAsync();

        string[] output = await drained.RunAsync($"""
            printf '#!/bin/sh\ntouch running\nexec sleep 100\n' > billing && chmod +x billing
            $(sed -n 's|/usr/local/bin/|./|; s|^ExecStart=/usr/bin/||p' '{page}') &
            await test -e running
            clusterctl drain $node --who test > /dev/null
            code wait $!
            """);

        Assert.Equal(["143"], output);
    }
}
