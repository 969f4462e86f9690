using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Integration.Tests.Release;
using Cluster.Tests.DevCluster;

namespace Cluster.Integration.Tests;

/// <summary>What the kernel reports of the daemons' memory.</summary>
[Tier(Tier.Shipped)]
public sealed class MemoryLockTests
{
    [Sample]
    [Fact]
    public async Task All_code_is_in_memory_and_doctor_names_a_daemon_without_the_permission()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "only root can lock a daemon's memory");
        await using RunningCluster cluster = await RunningCluster.StartAsync();
        await using Service permitted = StartLockd(cluster.Nodes[0]);
        await permitted.ReadyAsync();
        await using Service refused =
            StartLockd(cluster.Nodes[1], "prlimit", "--memlock=65536", "setpriv", "--bounding-set=-ipc_lock", "--inh-caps=-all");
        await refused.ReadyAsync();

        string warnings = await cluster.GetTextAsync(cluster.Nodes[0], "v1/warnings");
        Assert.DoesNotContain(WarningCauses.MemoryNotLocked, warnings, StringComparison.Ordinal);
        var doctor = await RunningCluster.TryCtlAsync(cluster.Nodes[1], "doctor");
        Assert.Contains("the memory of lockd on n2 is not locked", doctor.Output, StringComparison.Ordinal);

        MatchCollection code = Regex.Matches(
            File.ReadAllText($"/proc/{permitted.ProcessId}/smaps"),
            @" r-xp .*/(lockd|libcrypto\S*)\n(?s)Size: +(?<size>\d+).*?Rss: +(?<resident>\d+).*?VmFlags:(?<flags>[^\n]*)");
        Assert.Equal(2, code.Count);
        Assert.All(code, range =>
        {
            Assert.Contains("lo", range.Groups["flags"].Value.Split(' '));
            Assert.True(!ProgramPaths.AreNative || range.Groups["size"].Value == range.Groups["resident"].Value, range.Value);
        });
    }

    private static Service StartLockd(NodeDefinition node, params string[] wrapper) =>
        Service.On(node, [.. wrapper, .. node.Lockd("--space", LocalCluster.UserSpaceSpace)]);
}
