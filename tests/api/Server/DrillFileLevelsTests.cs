using Cluster.Api.Server.Fencing;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Tests;

/// <summary>The levels of a daemon's file that a request for a drill carries.</summary>
public sealed class DrillFileLevelsTests
{
    [Fact]
    public async Task A_level_that_only_waits_for_a_crash_dump_is_broken_and_comes_last()
    {
        using var folder = new TemporaryFolder();
        string kdump = folder.Script("fence_kdump", """
            #!/bin/sh
            cat > /dev/null
            echo '<resource-agent name="fence_kdump"><parameters><parameter name="nodename"/></parameters>
                <actions><action name="off"/></actions></resource-agent>'
            """);
        FenceDevice[] devices =
        [
            new("dump", "exec", ["n3"], new Dictionary<string, string> { ["agent"] = kdump }),
            new("person", "manual", ["n3"], new Dictionary<string, string>(), Level: 2),
        ];
        FenceAgentRegistry registry = FencePlugIns.With("c", "n1", []);
        var secrets = new SecretSource(folder.Path);
        await using var engine = new FenceEngine(registry, secrets, FenceDeviceSet.Create(devices, registry, secrets));

        List<DrillLevel> levels =
            await DrillReadiness.FileLevelsToDrillAsync(engine, "n3", TestContext.Current.CancellationToken);

        Assert.Equal([2, 1], levels.Select(level => level.Number));
        Assert.Empty(levels[0].Broken);
        Assert.Contains("only waits for a crash dump", levels[1].Broken, StringComparison.Ordinal);
    }
}
