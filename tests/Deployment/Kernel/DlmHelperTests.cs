using System.Diagnostics;
using Cluster.Tests.Support;

namespace Cluster.Packaging.Tests;

/// <summary>The script of cluster-dlmd's units, on a mock of a machine (<c>machine.sh</c>).</summary>
public sealed class DlmHelperTests : IDisposable
{
    private readonly TemporaryFolder _root = new();

    private string[] Log => File.ReadAllLines(_root["log"]);

    public void Dispose() => _root.Dispose();

    [Fact]
    public async Task Cluster_storage_is_released_from_the_top_down_and_local_storage_stays()
    {
        Assert.Equal(0, (await RunAsync("release")).ExitCode);

        Assert.Equal(
            [
                "umount /srv/ext4", "umount /srv/ocfs2", "umount /srv/a b", "vgchange --activate n vg",
                "lvmlockctl --stop-lockspaces", "mdadm --stop /dev/md0",
            ],
            Log);
    }

    [Theory]
    [Tier(Tier.Full)]
    [InlineData("user", "HUP", 128 + 15)]
    [InlineData("user", "TERM", 128 + 9)]
    [InlineData("clusterd", "HUP", 0)]
    public async Task Users_are_asked_to_exit_before_they_are_killed_and_daemons_are_spared(string name, string ignored, int code)
    {
        using Process user = Process.Start(
            new ProcessStartInfo("env", [$"--ignore-signal={ignored}", "cat"]) { RedirectStandardInput = true })!;
        Directory.CreateDirectory(_root[$"proc/{user.Id}"]);
        await File.WriteAllTextAsync(_root[$"proc/{user.Id}/comm"], $"{name}\n");
        File.CreateSymbolicLink(_root["busy"], $"/proc/{user.Id}/cwd");

        int released = (await RunAsync("release")).ExitCode;

        user.StandardInput.Close();
        await user.WaitForExitAsync();
        Assert.Equal((code == 0 ? 1 : 0, code), (released, user.ExitCode));
    }

    [Theory]
    [Tier(Tier.Full)]
    [InlineData(21, 128 + 15)]
    [InlineData(22, 0)]
    [InlineData(210, 0)]
    public async Task Only_the_users_of_a_mount_that_gives_errors_are_ended(int mount, int code)
    {
        using Process user = Process.Start(new ProcessStartInfo("cat") { RedirectStandardInput = true })!;
        Directory.CreateDirectory(_root[$"proc/{user.Id}/fdinfo"]);
        await File.WriteAllTextAsync(_root[$"proc/{user.Id}/comm"], "user\n");
        await File.WriteAllTextAsync(_root[$"proc/{user.Id}/fdinfo/3"], $"pos:\t21\nmnt_id:\t{mount}\n");
        await File.WriteAllTextAsync(_root["io-errors"], "");
        File.CreateSymbolicLink(_root[$"proc/{user.Id}/mountinfo"], _root["proc/self/mountinfo"]);
        File.CreateSymbolicLink(_root["busy"], $"/proc/{user.Id}/cwd");

        int released = (await RunAsync("release")).ExitCode;

        user.StandardInput.Close();
        await user.WaitForExitAsync();
        Assert.Equal((code == 0 ? 1 : 0, code), (released, user.ExitCode));
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_lock_space_that_stays_is_named()
    {
        Directory.CreateDirectory(_root["sys/kernel/dlm/app"]);

        ProcessResult result = await RunAsync("release");

        Assert.Equal(1, result.ExitCode);
        Assert.EndsWith("will be fenced: app\n", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_stand_in_for_libcmap_is_registered_once()
    {
        await RunAsync("prepare", "prepare");

        Assert.Single(Log, "ldconfig ");
        Assert.Equal("/usr/lib/clusterd/cmap\n", await File.ReadAllTextAsync(_root["etc/ld.so.conf.d/cluster-dlmd.conf"]));
    }

    [Fact]
    public async Task A_failed_registration_is_reported_and_left_for_the_next_start()
    {
        await File.WriteAllTextAsync(_root["read-only"], "");

        Assert.Contains("LD_LIBRARY_PATH", (await RunAsync("prepare")).Error, StringComparison.Ordinal);

        Assert.Empty(Directory.GetFiles(_root["etc/ld.so.conf.d"]));
    }

    private Task<ProcessResult> RunAsync(params string[] verbs) => ProcessRunner.RunAsync("sh", ["-ec", $"""
        {BuiltPackages.Source("tests/Deployment/Kernel/machine.sh")} {_root.Path}
        export CLUSTER_ROOT={_root.Path} PATH={_root["bin"]}:/usr/bin:/bin
        for verb in {string.Join(' ', verbs)}; do {BuiltPackages.Source("packaging/kernel/dlm-helper")} $verb; done
        """], Eventually.Deadline);
}
