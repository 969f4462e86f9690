using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Shell;

/// <summary>What works under flock(1) works under <c>clusterctl lock</c>.</summary>
[Tier(Tier.Shipped)]
public sealed class FlockTests(LockServer server) : IClassFixture<LockServer>
{
    [Theory]
    [InlineData("$lock -xn $name echo -n -w -- a")]
    [InlineData("$lock -e $name echo a")]
    [InlineData("$lock --nonblock -F --exclusive $name false")]
    [InlineData("SHELL=/bin/bash $lock -w5 $name -c 'echo $0; exit 4'")]
    [InlineData("$lock -s $name $lock --shared --nb $name echo both")]
    [InlineData("$lock -s $name $lock --wait=0.1 -E 9 $name echo both")]
    [InlineData("$lock $name $lock -n -w 600 $name echo both")]
    [InlineData("$lock -- -$name echo a")]
    [InlineData("$lock -n -- $PWD/$name echo a")]
    [InlineData("$lock -- $name -c 'echo a'")]
    [InlineData("$lock @$name echo a")]
    [InlineData("$lock $name ./plain 'a b' c")]
    [InlineData("PATH=$PWD/bin:$PATH $lock $name other a")]
    [InlineData("$lock $name sh -c 'echo a >&3' 3>&1 >&-")]
    [InlineData("$lock $name sh -c 'echo a >&3; exit 4' 3>&1 <&- >&- 2>&-")]
    [InlineData("$lock $name $lock -n -E 9 $name true 2> /dev/full")]
    [InlineData("$lock -o $name sh -c 'sleep 60 & echo $! > left' && $lock -n $name kill $(cat left)")]
    public async Task A_line_has_the_same_output_and_exit_code(string line) => Assert.Equal(
        ["same"],
        await server.RunAsync($$"""
            mkdir bin && echo 'echo "$# $1"' | tee plain > bin/other && chmod +x plain bin/other
            line() { {{line}}; }
            lock=flock; code line > expected
            lock='clusterctl lock'; code line > found
            diff expected found && echo same
            """));

    [Theory]
    [InlineData("/var/lock/$name/$name/a", "/var/lock/$name/$name/b")]
    [InlineData(@"$name$'\xff'", @"$name$'\xfe'")]
    [InlineData("'a #b'", @"$'a\n'")]
    [InlineData("/h", "lock")]
    public async Task Any_name_excludes_itself_and_no_other(string one, string other) => Assert.Equal(
        ["1", "0"],
        await server.RunAsync($"""
            code clusterctl lock {one} -- clusterctl lock {one} -n -- true
            code clusterctl lock {one} -- clusterctl lock {other} -n -- true
            """));

    [Fact]
    public async Task A_nested_lock_uses_the_same_lockd_and_never_waits_for_its_own_command() => Assert.Equal(
        ["inner", "125", "1"],
        await server.RunAsync("""
            ln -s $CLUSTER_LOCKD_SOCKET near.sock
            CLUSTER_LOCKD_SOCKET=$PWD/none.sock clusterctl lock $name --socket near.sock -c '
              cd / && clusterctl lock inner -n printenv CLUSTER_LOCK_NAME'
            code clusterctl lock $name clusterctl lock between clusterctl lock $name echo ran 2> complaint
            grep -c 'wait for itself' complaint
            """));

    // timeout(1) leaves the terminal's foreground group.
    [Theory]
    [InlineData("")]
    [InlineData("timeout 600")]
    [InlineData("clusterctl lock inner$name")]
    [InlineData("--pid-namespace")]
    public async Task The_interrupt_key_ends_the_command_and_the_calling_script(string between)
    {
        Assert.SkipUnless(Programs.Installed("script"), Programs.Missing("script"));
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can be sure of a PID namespace");

        string[] output = await server.RunAsync($$"""
            cat > job <<'END'
            trap 'touch over' EXIT
            clusterctl lock $name {{between}} sh -c 'touch ready; exec sleep 60'
            touch continued
            END
            { await test -e ready; printf '\003'; await test -e over; } |
              SHELL=/bin/bash env --default-signal=INT script -qc 'bash job' /dev/null > screen
            code test -e continued
            clusterctl lock -n $name clusterctl lock -n inner$name echo free
            """);

        Assert.Equal(["1", "free"], output);
    }

    [Theory]
    [InlineData("", "", "0", "1")]
    [InlineData("--pid-namespace", "", "1", "1")]
    [InlineData("--pid-namespace", ",+sys_admin", "0", "0")]
    public async Task Ambient_capabilities_reach_the_command(string option, string more, string warnings, string outside)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can act as another user");

        // The checkout may lie in a folder that only root can enter.
        string[] output = await server.RunAsync($"""
            cp -rL '{Path.GetDirectoryName(ProgramPaths.Clusterctl)}' programs && chmod -R a+rX programs && touch file
            code setpriv --reuid 65534 --regid 65534 --clear-groups --inh-caps +chown{more} --ambient-caps +chown{more} \
              programs/clusterctl lock $name {option} -- sh -c 'chown 7 file; test $PPID = 1' 2> warning
            stat -c %u file
            grep -c capabilities warning || true
            """);

        Assert.Equal([outside, "7", warnings], output);
    }
}
