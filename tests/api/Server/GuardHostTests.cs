using System.Diagnostics;
using System.Globalization;
using Cluster.Api.Server.Fencing;
using Cluster.Fencing.PoisonPill;
using Cluster.Fencing.Watchdog;

namespace Cluster.Api.Server.Tests;

/// <summary>The reset after a crash, and the machines on which another program could get the armed watchdog.</summary>
public sealed class GuardHostTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeGuardHost _machine;
    private readonly GuardMeans _means;

    public GuardHostTests()
    {
        _machine = new FakeGuardHost(_folder.Path);
        _means = _machine.Means((_, _) => throw new InvalidOperationException("nothing may open the device"));
    }

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("0", "0", "0", "", WatchdogExposure.None)]
    [InlineData("0", "10min", "0", "", WatchdogExposure.OpenedBySystemd)]
    [InlineData("0", "0", "infinity", "/dev/watchdog", WatchdogExposure.OpenedBySystemd)]
    [InlineData("30s", "0", "0", "/dev/link-to-watchdog0", WatchdogExposure.OpenedBySystemd)]
    [InlineData("30s", "10min", "0", "/dev/watchdog1", WatchdogExposure.None)]
    public void Systemd_must_not_open_the_same_device(
        string runtime, string reboot, string kexec, string device, WatchdogExposure expected)
    {
        string manager =
            $"WatchdogDevice={device}\nRuntimeWatchdogUSec={runtime}\nRebootWatchdogUSec={reboot}\nKExecWatchdogUSec={kexec}\n";

        Assert.Equal(expected, Judge(FakeGuardHost.Packaged with { Manager = manager }));
    }

    [Fact]
    public void A_supervisor_must_reset_the_machine_after_a_crash_and_what_is_unknown_is_not_trusted()
    {
        HostFacts packaged = FakeGuardHost.Packaged;
        HostFacts byHand = packaged with { HasSystemd = false, Manager = "", Service = "" };

        Assert.Equal(WatchdogExposure.NoResetAfterExit, Judge(packaged with { Service = "MainPID=42\n" }));
        Assert.Equal(WatchdogExposure.NoResetAfterExit, Judge(packaged with { Process = 43 }));
        Assert.Equal(WatchdogExposure.NoResetAfterExit, Judge(byHand));
        Assert.Equal(WatchdogExposure.None, Judge(byHand with { IsSupervised = true }));
        Assert.Equal(WatchdogExposure.OpenedBySystemd, Judge(FakeGuardHost.Exposed with { IsSupervised = true }));
        Assert.Equal(WatchdogExposure.ResetNotPermitted, Judge(packaged with { MayReset = false }));
        Assert.Equal(WatchdogExposure.Unchecked, Judge(packaged with { Manager = null }));
        Assert.Equal(WatchdogExposure.Unchecked, Judge(packaged with { Service = null }));
    }

    [Theory]
    [InlineData("0::/system.slice/clusterd.service\n", "clusterd.service")]
    [InlineData("3:cpu:/other.service\n1:name=systemd:/system.slice/n2.service\n0::/\n", "n2.service")]
    [InlineData("0::/user.slice/user-0.slice/session-1.scope\n", null)]
    public void The_unit_is_read_from_the_control_group(string groups, string? unit) =>
        Assert.Equal(unit, HostFacts.ServiceOf(groups));

    [Fact]
    public void After_an_exit_the_machine_is_reset_only_for_a_daemon_of_this_boot_that_is_gone()
    {
        Assert.True(AfterExit(_means));
        ResetNote note = _machine.LeaveNote(isAlive: true);
        Assert.True(AfterExit(_means));
        (note with { Process = int.MaxValue, Start = "another-boot 1" }).TryWrite(_machine.NotePath);
        Assert.True(AfterExit(_means));
        Assert.Equal(0, _machine.Stops);

        (note with { Process = int.MaxValue }).TryWrite(_machine.NotePath);
        Assert.False(AfterExit(_means));
        _machine.LeaveNote(isAlive: false);
        Assert.False(AfterExit(_means));
        Assert.Equal(2, _machine.Stops);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_note_that_cannot_be_replaced_is_released_only_if_it_names_this_process(bool isOwn)
    {
        ResetNote note = _machine.LeaveNote(isAlive: isOwn);
        Directory.CreateDirectory(_machine.NotePath + ".new");
        var successor = new GuardHost(note.Watchdog, _means);

        successor.Claim(WatchdogExposure.None);
        successor.Release();

        Assert.Equal(!isOwn, File.Exists(_machine.NotePath));
    }

    [Fact]
    public async Task A_daemon_that_has_died_is_gone_before_its_parent_reaps_it()
    {
        var start = new ProcessStartInfo("/bin/sh", ["-c", "sleep 300 & echo $!; exec sleep 300"])
        {
            RedirectStandardOutput = true,
        };
        using Process parent = Process.Start(start)!;
        try
        {
            string? line = await parent.StandardOutput.ReadLineAsync(TestContext.Current.CancellationToken);
            using Process daemon = Process.GetProcessById(int.Parse(line!, CultureInfo.InvariantCulture));
            ResetNote note = ResetNote.Of(daemon.Id, _machine.LeaveNote(isAlive: true).Watchdog, WatchdogExposure.None);
            Assert.False(note.IsOwed);

            daemon.Kill();

            await Eventually.Holds(() => note.IsOwed, "the reset to be due");
        }
        finally
        {
            parent.Kill();
        }
    }

    [Fact]
    public async Task A_file_that_stands_in_for_a_watchdog_never_stops_the_machine_and_is_no_promise()
    {
        ResetNote note = _machine.LeaveNote(isAlive: false);
        File.WriteAllText(note.Watchdog.Device, "");
        GuardMeans means = _means with { KernelNameOf = WatchdogFile.KernelNameOf };

        AfterExit(means);
        var host = new GuardHost(note.Watchdog, means);
        host.Claim(WatchdogExposure.None);
        host.Stop(PillAction.Off);

        Assert.Equal(0, _machine.Stops);
        Assert.Equal(WatchdogExposure.ResetNotPermitted, await host.ExamineAsync(CancellationToken.None));
    }

    private static bool AfterExit(GuardMeans means) => GuardHost.AfterExit(means, _ => { });

    private static WatchdogExposure Judge(HostFacts facts) => ExposureRule.Judge(facts, "watchdog0", path => path[^9..]);
}
