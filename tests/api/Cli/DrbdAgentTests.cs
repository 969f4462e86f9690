using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Tests;

/// <summary>The package's OCF agent for DRBD. Scripts stand in for DRBD's tools.</summary>
public sealed class DrbdAgentTests : IDisposable
{
    private static readonly string s_agent = Path.Combine(RepositoryLayout.Root, "packaging/drbd/drbd");

    private readonly TemporaryFolder _tools = new();

    public void Dispose() => _tools.Dispose();

    [Theory]
    [InlineData("3", 0)]
    [InlineData("none", 1)]
    public async Task A_stop_needs_no_readable_configuration(string unusedMinor, int code)
    {
        Install(unusedMinor);

        Assert.Equal(code, await RunAsync("stop"));
        Assert.Equal(code == 0 ? 7 : 190, await RunAsync("monitor"));
    }

    [Theory]
    [InlineData("no", "Primary", "resource-and-stonith", 0)]
    [InlineData("fencing", "Primary", "resource-and-stonith", 190)]
    [InlineData("user", "Primary", "resource-and-stonith", 190)]
    [InlineData("no", "Secondary", "resource-and-stonith", 190)]
    [InlineData("no", "Primary", "dont-care", 190)]
    public async Task A_primary_that_can_not_write_safely_is_degraded(string suspended, string volume, string fencing, int code)
    {
        ExecutableFile.Write(_tools["drbd-fence-peer"], "#!/bin/sh\n");
        ExecutableFile.Write(_tools["drbdadm"], $"#!/bin/sh\necho {_tools["drbd-fence-peer"]}; echo {volume}/Secondary\n");
        ExecutableFile.Write(_tools["drbdsetup"], $"""
            #!/bin/sh
            echo 'exists resource name:r0 role:Primary suspended:{suspended}'
            echo '    fencing {fencing};'
            """);

        Assert.Equal(code, await RunAsync("monitor"));
        File.Delete(_tools["drbd-fence-peer"]);
        Assert.Equal(190, await RunAsync("monitor"));
    }

    private void Install(string unusedMinor)
    {
        ExecutableFile.Write(_tools["drbdadm"], "#!/bin/sh\necho 'r1.res:3: Parse error' >&2; exit 10\n");
        ExecutableFile.Write(_tools["drbdsetup"], $"""
            #!/bin/sh
            case "$*" in
              'events2 --now r0')
                if [ -e '{_tools["demoted"]}' ]; then role=Secondary; else role=Primary; fi
                echo "exists resource name:r0 role:$role suspended:no"
                echo 'exists device name:r0 volume:0 minor:3 disk:UpToDate' ;;
              'secondary {unusedMinor}') touch '{_tools["demoted"]}' ;;
              *) exit 11 ;;
            esac
            """);
    }

    private async Task<int> RunAsync(string action) => (await ProcessRunner.RunAsync(
        "env",
        [$"PATH={_tools.Path}:/usr/bin:/bin", "OCF_RESKEY_resource=r0", "sh", s_agent, action],
        Eventually.Deadline)).ExitCode;
}
