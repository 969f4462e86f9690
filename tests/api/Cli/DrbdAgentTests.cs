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
        Install("no", unusedMinor);

        Assert.Equal(code, await RunAsync("stop"));
        Assert.Equal(code == 0 ? 7 : 0, await RunAsync("monitor"));
    }

    [Fact]
    public async Task A_primary_whose_writes_are_frozen_is_degraded()
    {
        Install("fencing", "none");

        Assert.Equal(190, await RunAsync("monitor"));
    }

    private void Install(string suspended, string unusedMinor)
    {
        ExecutableFile.Write(_tools["drbdadm"], "#!/bin/sh\necho 'r1.res:3: Parse error' >&2; exit 10\n");
        ExecutableFile.Write(_tools["drbdsetup"], $"""
            #!/bin/sh
            case "$*" in
              'events2 --now r0')
                if [ -e '{_tools["demoted"]}' ]; then role=Secondary; else role=Primary; fi
                echo "exists resource name:r0 role:$role suspended:{suspended}"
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
