using Cluster.Api.Contract;
using Cluster.Api.Supervision;
using Cluster.Fencing;

namespace Cluster.Api.Cli.Tests;

public sealed class ConditionCheckerTests
{
    [Theory]
    [InlineData("[ \"$*\" = 'is-active --quiet -- haproxy' ]", 30_000, true)]
    [InlineData("exit 3", 30_000, false)]
    [InlineData("exec /bin/sleep 600", 100, false)]
    public async Task A_unit_or_command_passes_with_0_within_its_timeout(string script, int timeoutMs, bool passes)
    {
        using TemporaryFolder folder = new();
        folder.Script("systemctl", $"#!/bin/sh\n{script}\n");
        ConditionChecker checker = CheckerIn(folder);
        var unit = new ConditionSpec { Unit = "haproxy", TimeoutMs = timeoutMs };
        ConditionSpec command = unit with { Unit = null, Check = [folder["systemctl"], "is-active", "--quiet", "--", "haproxy"] };

        Assert.Equal(passes, await checker.PassesAsync(new ConditionOrder("web", unit, null)));
        Assert.Equal(passes, await checker.PassesAsync(new ConditionOrder("web", command, null)));
    }

    [Theory]
    [InlineData("lo", null, true)]
    [InlineData("absent0", null, false)]
    [InlineData("absent0", "192.0.2.10", true)]
    public async Task A_missing_interface_fails_a_condition_but_not_an_address(string link, string? address, bool passes)
    {
        using TemporaryFolder folder = new();

        Assert.Equal(passes, await CheckerIn(folder).PassesAsync(new ConditionOrder("web", new() { Link = link }, address)));
    }

    [Fact]
    [Tier(Tier.Default)]
    public Task A_ping_passes_if_any_host_answers() => Enclosure.RunAsync(async () =>
    {
        Enclosure.Shell("""
            ip -batch - <<END
            link set lo up
            link add one up type veth peer name two
            link set two up
            address add 192.0.2.1/24 dev one
            END
            """);

        // In this network 192.0.2.2 is silent, and 198.51.100.1 has no route.
        Assert.True(await PingsAsync(30_000, "198.51.100.1", "192.0.2.2", "192.0.2.1"));
        Assert.False(await PingsAsync(300, "198.51.100.1", "192.0.2.2"));
    });

    private static Task<bool> PingsAsync(int timeoutMs, params string[] hosts) => new ConditionChecker(Enclosure.Local)
        .PassesAsync(new ConditionOrder("web", new() { Ping = hosts, TimeoutMs = timeoutMs }, null));

    private static ConditionChecker CheckerIn(TemporaryFolder folder) =>
        new(new ResourcePrograms(folder.Path, new SecretSource(folder.Path), name => name == "PATH" ? folder.Path : null));
}
