using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The scripts for library updates and late mounts, with mocks of systemd's tools and of clusterctl.</summary>
public sealed class HostScriptTests : IDisposable
{
    private const string Restart = "packaging/systemd/restart-in-place";
    private const string Helper = "packaging/kernel/dlm-helper";

    private readonly TemporaryFolder _root = new();

    private string[] Log => File.ReadAllLines(_root["log"]);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Running_daemons_restart_in_place_once_that_is_possible()
    {
        Assert.Equal(0, await RunAsync(Restart, "", pausesWithoutQuorum: 2));

        const string InPlace = "try-restart --job-mode=ignore-dependencies";
        Assert.Equal(["reload clusterd.service", $"{InPlace} lockd.service", $"{InPlace} cluster-services.service"], Log);
    }

    [Theory]
    [InlineData("clusterd.service", 1)]
    [InlineData("lockd.service", 1)]
    [InlineData("cluster-dlmd.service", 0)]
    [InlineData("clusterd sshd", 2)]
    public async Task Nothing_restarts_without_quorum(string units, int code)
    {
        Assert.Equal(code, await RunAsync(Restart, units, pausesWithoutQuorum: 99));

        Assert.Empty(Log);
    }

    [Fact]
    public async Task Mounts_that_failed_before_the_join_are_tried_again_after_it()
    {
        Assert.Equal(0, await RunAsync(Helper, "await-lease", pausesWithoutQuorum: 5));

        Assert.Equal([@"--no-block start -- srv-a\x2db.mount"], Log);
    }

    [Theory]
    [InlineData("", "lockd")]
    [InlineData("cluster/members.sock", "lockd systemd-networkd ovs-vswitchd")]
    [InlineData("cluster/members.sock cluster-dlmd/lock", "lockd lvmlockd systemd-networkd ovs-vswitchd")]
    public async Task Needrestart_defers_what_would_cost_locks_or_the_network(string files, string deferred)
    {
        _root.Script("deferred.pl", """
            do './clusterd.conf' or die $@;
            my %rules = %{$nrconf{override_rc}};
            print join ' ', grep { my $unit = "$_.service"; grep { $unit =~ /$_/ && !$rules{$_} } keys %rules } @ARGV;
            """);

        ProcessResult result = await ProcessRunner.RunAsync("sh", ["-ec", $"""
            cd {_root.Path}
            for file in {files}; do install -D /dev/null run/$file; done
            sed 's|/run/|run/|' {BuiltPackages.Source("packaging/needrestart/clusterd.conf")} >clusterd.conf
            perl deferred.pl clusterd cluster-dlmd lockd lvmlockd systemd-networkd ovs-vswitchd ssh
            """], Eventually.Deadline);

        Assert.Equal(deferred, (result.Output + result.Error).Trim());
    }

    private async Task<int> RunAsync(string script, string arguments, int pausesWithoutQuorum)
    {
        _root.Script("sleep", "#!/bin/sh\necho >>pauses");
        _root.Script("clusterctl", $"#!/bin/sh\n[ $(wc -l <pauses) -gt {pausesWithoutQuorum} ] && echo '\"held\": true'");
        _root.Script("systemd-run", "#!/bin/sh\nshift $(($# - 2)); exec \"$@\"");
        _root.Script("systemctl", """
            #!/bin/sh
            case $* in
              *is-active*) [ "$3" != cluster-dlmd.service ] ;;
              *is-failed*) [ "$4" != stopped.mount ] && [ ! -s log ] ;;
              *=Before*) printf '%s\n' 'lvmlockd.service stopped.mount "srv-a\\x2db.mount"' ;;
              show*) ;;
              reload* | *.mount) clusterctl && printf '%s\n' "$*" >>log ;;
              *) echo "$*" >>log ;;
            esac
            """);
        return (await ProcessRunner.RunAsync("sh", ["-ec", $"""
            cd {_root.Path}; touch log pauses
            CLUSTER_ROOT=$PWD PATH=$PWD:/usr/bin:/bin {BuiltPackages.Source(script)} {arguments}
            """], Eventually.Deadline)).ExitCode;
    }
}
