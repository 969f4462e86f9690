using System.Text.Json;
using Cluster.Tests.DevCluster;
using Cluster.Tests.DevCluster.Guests;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Guests;

/// <summary>The faults that the tests in guests rely on are real, and the demo passes in them.</summary>
[Tier(Tier.Full)]
public sealed class GuestClusterTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Cuts_stop_packets_and_a_BMC_kills_its_guest_with_what_it_had_not_synced()
    {
        SkipWithout("6.1", "6.12");
        Assert.SkipUnless(IpmiSimProcess.Installed, Programs.Missing("ipmi_sim"));
        using TemporaryFolder folder = new();
        await using GuestCluster cluster = await GuestCluster.StartAsync(
            new GuestClusterOptions { Folder = folder.Path, Kernels = ["6.1", "6.12"], WithDaemons = false }, Token);
        (Guest one, Guest two) = (cluster.Guests[0], cluster.Guests[1]);
        string ipmi = $"ipmitool -I lanplus -C 3 -H {two.Bmc.Address} -p {two.Bmc.Port} -U {LocalCluster.BmcUser} "
            + $"-P {LocalCluster.BmcPassword}";
        Assert.StartsWith("6.1.", await one.RunAsync("uname -r", Token));
        Assert.StartsWith("6.12.", await two.RunAsync("uname -r", Token));
        Assert.Equal(new ProcessResult(7, "out\n", "error\n"), await one.TryRunAsync("echo out; echo error >&2; exit 7", Token));

        await one.RunAsync($"ping -c 1 -W 60 {two.Address}", Token);
        cluster.Network.Isolate(two);
        cluster.Network.BmcsReachable = false;
        Assert.Equal(1, (await one.TryRunAsync($"ping -c 1 -W 1 {two.Address}", Token)).ExitCode);
        Assert.Equal(1, (await one.TryRunAsync($"{ipmi} -N 1 -R 1 power off", Token)).ExitCode);
        cluster.Network.BmcsReachable = true;

        GuestJob signalled = two.Start("echo started; sleep infinity");
        await signalled.WaitForOutputAsync("started", Token);
        signalled.Signal();
        Assert.Equal(143, (await signalled.Completion.WaitAsync(Guest.DefaultLimit, Token)).ExitCode);

        GuestJob writer = two.Start("""
            sysctl -q vm.dirty_writeback_centisecs=360000
            exec 5<>/dev/shared0
            printf 'AB' >&5; sync /dev/shared0
            printf 'CD' >&5; echo written; sleep infinity
            """);
        await writer.WaitForOutputAsync("written", Token);
        two.Power.Hang();
        await one.RunAsync($"{ipmi} power off", Token);
        Assert.Equal(GuestJob.PowerLost, (await writer.Completion.WaitAsync(Guest.DefaultLimit, Token)).ExitCode);
        Assert.Equal("AB\0\0", await one.RunAsync("head -c 4 /dev/shared0", Token));

        cluster.Network.Heal();
        two.Power.On();
        await two.WaitForBootAsync(2, Token);
        await two.RunAsync($"ping -c 1 -W 60 {one.Address}", Token);
        Assert.Equal(["on", "off", "on"], two.Power.Done);
    }

    [Theory]
    [InlineData("6.1", "follower")]
    [InlineData("6.12", "leader")]
    public async Task One_fence_recovers_GFS2_and_both_other_lock_managers(string kernel, string stop)
    {
        SkipWithout(kernel);
        Assert.SkipUnless(ProgramPaths.AreNative, "the development builds are too slow under emulation; set CLUSTER_PROGRAMS");

        ProcessResult demo = await ProcessRunner.RunAsync(
            "env",
            [
                $"CLUSTER_GUESTS={GuestImage.Folder}", $"CLUSTER_CHECKOUT={RepositoryLayout.Root}", ProgramPaths.Clusterctl,
                "demo", "--gfs2", "--kernel", kernel, "--stop", stop, "--json",
            ],
            TimeSpan.FromMinutes(15));

        Assert.True(demo.ExitCode == 0, demo.Error);
        using JsonDocument report = JsonDocument.Parse(demo.Output);
        JsonElement gfs2 = report.RootElement.GetProperty("gfs2");
        Assert.StartsWith($"{kernel}.", gfs2.GetProperty("kernel").GetString());
        Assert.Equal(1, gfs2.GetProperty("powerOffs").GetInt32());
        Assert.True(gfs2.GetProperty("counterExact").GetBoolean() && gfs2.GetProperty("fsckClean").GetBoolean());
        ILookup<string?, double> at = report.RootElement.GetProperty("timeline").EnumerateArray()
            .ToLookup(step => step.GetProperty("step").GetString(), step => step.GetProperty("atMs").GetDouble());
        Assert.Equal(3, at["spaceRestarted"].Count());
        Assert.All(
            ["kernelGranting", "inProcessGranting", "userSpaceGranting"],
            step => Assert.True(at[step].Single() > at["observedOff"].Single(), demo.Error));
    }

    private static void SkipWithout(params string[] kernels)
    {
        if (GuestImage.Missing(kernels) is { } missing)
        {
            Assert.Skip(missing);
        }
    }
}
