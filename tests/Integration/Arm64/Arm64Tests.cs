using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Tests.DevCluster;
using Cluster.Tests.Support;

namespace Cluster.Integration.Tests.Arm64;

/// <summary>The arm64 packages, as <c>unpack.sh</c> leaves them. Their programs run under qemu-user.</summary>
[Tier(Tier.Full)]
public sealed class Arm64Tests
{
    /// <summary>The emulator translates each piece of code when it first runs.</summary>
    private const string Timing = "{ profile: wan, lease: 8s, electionTimeoutMin: 3s, electionTimeoutMax: 5s, "
        + "heartbeatInterval: 400ms, stallThreshold: 1200ms, startupGrace: 5m }";

    private static string Packages
    {
        get
        {
            string folder = Environment.GetEnvironmentVariable("CLUSTER_PACKAGES_ARM64") ?? "";
            Assert.SkipWhen(folder.Length == 0, "there are no arm64 packages; run './cluster test full --part arm64'");
            return folder;
        }
    }

    [Fact]
    public async Task The_packages_hold_only_arm64_code_that_loads_with_pages_of_64_KiB()
    {
        const string Code = "unpacked/usr/lib/clusterd/{cluster*,lockd,cmap/libcmap.so.4,cmap/none/*}";

        Assert.Equal("AArch64", await RunAsync($"readelf -h {Code} | awk '/Machine:/ {{ print $2 }}' | sort -u"));
        Assert.Equal("0x10000", await RunAsync($"readelf -lW {Code} | awk '/ LOAD / {{ print $NF }}' | sort -u"));
        Assert.Equal("GLIBC_2.34", await RunAsync($"readelf -V {Code} | grep -o 'GLIBC_[0-9.]*' | sort -V | tail -n 1"));
        Assert.Equal(
            "/usr/lib/aarch64-linux-gnu/libcmap.so.4", await RunAsync("readlink unpacked/usr/lib/clusterd/cmap/corosync/*"));
        Assert.Equal("arm64\narm64", await RunAsync("for each in *_arm64.deb; do dpkg-deb --field $each Architecture; done"));
        Assert.Equal("aarch64 aarch64", await RunAsync("rpm -qp --queryformat '%{ARCH} ' *.aarch64.rpm"));
        Assert.Contains("NativeAOT.linux-arm64", await RunAsync("cat *_arm64.cdx.json"), StringComparison.Ordinal);
        Assert.Equal("arm64\nAArch64", await RunAsync("""
            part() { tar -xOf *_arm64.oci.tar "$(tar -xOf *_arm64.oci.tar manifest.json | jq -r ".[0].$1")"; }
            part Config | jq -r .architecture
            mkdir -p image && part 'Layers[0]' | tar -xzC image && part 'Layers[1]' | tar -xzC image
            readelf -h image/usr/bin/busybox image/usr/local/bin/* | awk '/Machine:/ { print $2 }' | sort -u
            """));
        Assert.Equal("6", await RunAsync("sha256sum --check SHA256SUMS | grep -cE 'arm64|aarch64'"));
    }

    [Fact]
    public async Task An_arm64_node_joins_two_amd64_ones_fences_one_and_takes_over_its_lock()
    {
        string emulated = Path.Combine(Packages, "emulated");
        await using RunningCluster running = await RunningCluster.StartStrictAsync(options => options with
        {
            Timing = Timing,
            OnDown = "off",
            MoreConfiguration = "quorum: { lastManStandingWindow: 20s }\n",
            DaemonCommand = node => Daemon(node, emulated),
            WithLockd = true,
            LockdCommand = node => node.Id == 3 ? $"'{emulated}/lockd'" : $"'{ProgramPaths.Lockd}'",
        });
        (NodeDefinition holder, NodeDefinition arm) = (running.Nodes[1], running.Nodes[2]);
        string clusterctl = $"emulated/clusterctl --endpoint 'unix:{arm.ApiSocket}'";
        await RunAsync($"{clusterctl} device probe bmc-{holder.Name}");
        ulong first = await TakeLockAsync(arm);

        string held = Path.Combine(holder.Folder, "held");
        Task<ProcessResult> holding = TryRunAsync(
            $"{Lock(holder)} -- sh -c 'touch {held}; for i in $(seq 170); do test -e {held} || break; sleep 1; done'");
        await Eventually.Holds(() => File.Exists(held), "the lock of the amd64 node");
        Assert.Equal(42, (await TryRunAsync($"{Lock(arm)} --no-wait --conflict-exit-code 42 -- true")).ExitCode);

        holder.Power.Hang();

        Assert.True(await TakeLockAsync(arm) > first);
        Assert.False(holder.Power.IsOn);
        FenceOperationDocument fence = Assert.Single(await running.LedgerAsync(arm));
        Assert.Equal((holder.Name, Evidence.ObservedOff, arm.Name), (fence.Node, fence.Evidence, fence.Attempts[^1].Executor));
        File.Delete(held);
        await holding;
    }

    /// <summary>Only the arm64 node gets the BMCs' password, so no other can fence.</summary>
    private static string Daemon(NodeDefinition node, string emulated) => node.Id == 3
        ? $"'{emulated}/clusterd'"
        : $"sh -c 'printf wrong >secrets/bmc; exec \"$@\"' sh '{ProgramPaths.Clusterd}'";

    /// <summary>The client is this machine's: it executes itself again, which an emulated program can't.</summary>
    private static string Lock(NodeDefinition node) =>
        $"'{ProgramPaths.Clusterctl}' lock job --socket '{node.LockdSocket}' --space {LocalCluster.UserSpaceSpace}";

    private static async Task<ulong> TakeLockAsync(NodeDefinition node) =>
        ulong.Parse(await RunAsync($"{Lock(node)} --timeout 150 -- printenv CLUSTER_LOCK_TOKEN"), CultureInfo.InvariantCulture);

    private static async Task<string> RunAsync(string commands)
    {
        ProcessResult result = await TryRunAsync(commands);
        Assert.True(result.ExitCode == 0, $"exit code {result.ExitCode} of {commands}\n{result.Output}{result.Error}");
        return result.Output.Trim();
    }

    private static Task<ProcessResult> TryRunAsync(string commands) => ProcessRunner.RunAsync(
        "env", ["-C", Packages, "LC_ALL=C", "bash", "-euo", "pipefail", "-c", commands], TimeSpan.FromMinutes(3));
}
