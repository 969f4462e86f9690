using Cluster.Tests.DevCluster;

namespace Cluster.Api.Cli.Tests;

public sealed class DemoCleanUpTests
{
    [Fact]
    public async Task A_node_is_switched_off_although_its_power_script_is_killed_once_in_each_step()
    {
        using var folder = new TemporaryFolder();
        var power = new PowerSwitch(Path.GetDirectoryName(folder["power-switch"])!);
        File.WriteAllText(folder["script"], """
            #!/bin/sh
            cd "$(dirname "$0")"
            [ -e "killed-$1" ] || { touch "killed-$1"; kill -KILL $$; }
            if [ "$1" = set ]; then touch off; elif [ -e off ]; then echo power:0; else echo power:1; fi
            """);

        // Another process writes the program: a child forked here meanwhile would keep it open for writing.
        using var install = System.Diagnostics.Process.Start("install", [folder["script"], power.CommandLine]);
        await install.WaitForExitAsync(TestContext.Current.CancellationToken);

        await PowerSwitch.AllOffAsync([power]);

        Assert.True(File.Exists(folder["killed-get"]) && File.Exists(folder["killed-set"]));
        Assert.False(power.IsOn);
    }
}
