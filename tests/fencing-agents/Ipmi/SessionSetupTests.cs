using System.Net;
using System.Text;
using Cluster.Fencing.Tests;
using Cluster.Tests.BmcSimulator;

namespace Cluster.Fencing.Ipmi.Tests;

/// <summary>BMCs that are slow, have few slots, or depart from the specification while a session is set up.</summary>
[Tier(Tier.Default)]
public sealed class SessionSetupTests
{
    private const byte OpenSession = 0x10;
    private const byte Rakp1 = 0x12;
    private const byte Rakp3 = 0x14;
    private static readonly (string, string) s_quick = ("retransmitMs", "50");
    private static readonly (string, string) s_noRepeats = ("retransmitMs", "5000");

    private readonly BmcOptions _options =
        new() { Users = [new BmcUser("admin", "s3cret")], Power = new MemoryPowerSwitch(on: true) };

    [Tier(Tier.Full)]
    [Theory]
    [InlineData(40)]
    [InlineData(200)]
    public async Task A_slow_bmc_is_fenced_and_keeps_no_session(int stepMs)
    {
        await using var bmc = new SimulatedBmc(_options with { Slots = 4 });
        bmc.Faults.BeforeSetup = _ => Task.Delay(stepMs);
        await using var device = new IpmiDevice(bmc.Port, more: ("retransmitMs", "20"));
        await IsFencedAsync(bmc, device);
    }

    [Theory]
    [InlineData(OpenSession, true)]
    [InlineData(Rakp1, true)]
    [InlineData(Rakp3, true)]
    [InlineData(Rakp1, false)]
    public async Task A_set_up_that_is_cut_short_gives_its_session_back(byte step, bool byCancellation)
    {
        await using var bmc = new SimulatedBmc(_options with { Slots = 1 });
        TaskCompletionSource reached = new(TaskCreationOptions.RunContinuationsAsynchronously), resume = new();
        bmc.Faults.BeforeSetup = type => type == step && reached.TrySetResult() ? resume.Task : Task.CompletedTask;
        await using var device = new IpmiDevice(bmc.Port, more: s_noRepeats);
        using var cancel = new CancellationTokenSource();
        TimeSpan? deadline = byCancellation ? null : ShortDeadline.Length;
        var running = device.RunAsync(FenceAction.Off, deadline, cancellation: cancel.Token);
        await reached.Task.WaitAsync(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
        if (byCancellation)
        {
            await cancel.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);
        }
        else
        {
            HasFailed(await running, bmc, FenceFailure.TimedOut, "RAKP 1");
        }

        // The only slot is free for the next action only if the first one gave it back.
        resume.SetResult();
        await IsFencedAsync(bmc, device);
    }

    [Theory]
    [InlineData(0x01, false)]
    [InlineData(0x0A, false)]
    [InlineData(0x12, false)]
    [InlineData(0xFF, false)]
    [InlineData(null, false)]
    [InlineData(null, true)]
    public async Task Any_refusal_of_suite_17_leads_to_suite_3(int? status, bool listsNoSuites)
    {
        await using var bmc = new SimulatedBmc(_options with { Suites = [3] });
        (bmc.Faults.SuiteRefusal, bmc.Faults.ListsNoSuites) = ((byte?)status, listsNoSuites);
        await using var device = new IpmiDevice(bmc.Port, more: s_quick);
        Assert.Contains("cipher suite 3)", await IsFencedAsync(bmc, device), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x0A)]
    [InlineData(0x12)]
    public async Task A_suite_that_is_refused_only_at_the_login_leads_to_the_next(byte status)
    {
        await using var bmc = new SimulatedBmc(_options with { Slots = 1 });
        bmc.Faults.Suite17LoginRefusal = status;
        await using var device = new IpmiDevice(bmc.Port, more: s_noRepeats);
        Assert.Contains("cipher suite 3)", await IsFencedAsync(bmc, device), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0x01)]
    [InlineData(0x0A)]
    [InlineData(null)]
    public async Task No_common_suite_is_reported_with_those_that_the_bmc_lists(int? status)
    {
        await using var bmc = new SimulatedBmc(_options with { Suites = [] });
        bmc.Faults.SuiteRefusal = (byte?)status;
        await using var device = new IpmiDevice(bmc.Port, more: ("retransmitMs", "100"));
        var result = await device.RunAsync(FenceAction.Off);
        HasFailed(result, bmc, FenceFailure.Configuration, "no common cipher suite", "lists 0, 1, 2");
    }

    [Fact]
    public async Task A_full_session_table_is_still_the_cause_at_the_deadline()
    {
        await using var bmc = new SimulatedBmc(_options with { Slots = 0 });
        await using var device = new IpmiDevice(bmc.Port, more: s_noRepeats);
        HasFailed(await device.RunAsync(FenceAction.Off, ShortDeadline.Length), bmc, FenceFailure.Device, "no free session");
    }

    [Fact]
    public async Task A_refusal_without_a_tag_is_a_refused_login()
    {
        await using var bmc = new SimulatedBmc(_options);
        bmc.Faults.RefusesWithoutTag = true;
        await using var device = new IpmiDevice(bmc.Port, user: "typo", more: s_noRepeats);
        HasFailed(await device.RunAsync(FenceAction.Off), bmc, FenceFailure.Authentication, "refused the login");
        await Eventually.Holds(() => bmc.Requests == 6 && bmc.SessionsHeld == 0, "two logins, each with its session given back");
    }

    [Theory]
    [InlineData(nameof(BmcFaults.NeedsHighestRole))]
    [InlineData(nameof(BmcFaults.NeedsPlainRole))]
    [InlineData(nameof(BmcFaults.NeedsPlainRole), nameof(BmcFaults.NeedsPaddedName))]
    [InlineData(nameof(BmcFaults.OverstatesRakp2))]
    [InlineData(nameof(BmcFaults.PadsRakp2))]
    [InlineData(nameof(BmcFaults.WrongChecksums))]
    public async Task A_firmware_bug_is_worked_around_and_the_password_still_counts(params string[] faults)
    {
        await using var bmc = new SimulatedBmc(_options);
        Array.ForEach(faults, fault => typeof(BmcFaults).GetProperty(fault)!.SetValue(bmc.Faults, true));
        await using var stranger = new IpmiDevice(bmc.Port, password: "wrong", more: s_noRepeats);
        HasFailed(await stranger.RunAsync(FenceAction.Off), bmc, FenceFailure.Authentication, "the password is wrong");
        await using var device = new IpmiDevice(bmc.Port, more: s_noRepeats);
        await IsFencedAsync(bmc, device);
    }

    [Theory]
    [InlineData("the bmc key")]
    [InlineData("0x74686520626D63206b6579")]
    [InlineData("74686520626D63206b6579000000000000000000")]
    public async Task The_bmc_key_is_read_as_text_or_hexadecimal(string key)
    {
        await using var bmc = new SimulatedBmc(_options with { BmcKey = "the bmc key"u8.ToArray() });
        await using var device = new IpmiDevice(bmc.Port, more: ("bmcKey", "file:key"));
        await File.WriteAllTextAsync(device.BmcKeyFile, key, TestContext.Current.CancellationToken);
        await IsFencedAsync(bmc, device);
    }

    [Theory]
    [InlineData("the bmc key", "0x00", FenceFailure.Authentication)]
    [InlineData("the bmc key", "another key", FenceFailure.Authentication)]
    [InlineData("", "another key", FenceFailure.Authentication)]
    [InlineData("", "0xABC", FenceFailure.Configuration)]
    [InlineData("", "a key of more than 20 bytes", FenceFailure.Configuration)]
    public async Task A_missing_wrong_or_needless_bmc_key_is_named_and_not_shown(string atBmc, string key, FenceFailure failure)
    {
        await using var bmc = new SimulatedBmc(_options with { BmcKey = Encoding.UTF8.GetBytes(atBmc) });
        await using var device = new IpmiDevice(bmc.Port, more: ("bmcKey", "file:key"));
        await File.WriteAllTextAsync(device.BmcKeyFile, key, TestContext.Current.CancellationToken);
        var result = await device.RunAsync(FenceAction.Off);
        HasFailed(result, bmc, failure, "'bmcKey'");
        Assert.DoesNotContain(key, result.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Every_address_of_a_name_is_tried()
    {
        await using var bmc = new SimulatedBmc(_options);
        await using var silent = new SimulatedBmc(_options with { Address = IPAddress.Parse("127.0.0.2"), Port = bmc.Port });
        silent.Faults.Silent = true;
        using var folder = new TemporaryFolder();
        folder.Secret("password", "s3cret");
        IPAddress[] addresses = [IPAddress.Parse("127.0.0.3"), IPAddress.Parse("127.0.0.2"), IPAddress.Loopback];
        var options = new IpmiOptions(
            "bmc.invalid", bmc.Port, "admin"u8.ToArray(), "file:password", [Session.CipherSuite.Suite17], IpmiOptions.Operator,
            TimeSpan.FromMilliseconds(50), [])
        {
            Resolve = (_, _) => Task.FromResult(addresses),
        };
        await using var agent = new IpmiAgent(options, new SecretSource(folder.Path));
        var request = new FenceRequest("n1", FenceAction.Off, TimeSpan.FromSeconds(20));
        var result = await agent.ExecuteAsync(request, TestContext.Current.CancellationToken);
        Assert.True(result.Evidence == FenceEvidence.ObservedOff, result.Detail);
        await Eventually.Holds(() => silent.Requests > 0, "the silent address to have been tried");
    }

    private static async Task<string> IsFencedAsync(SimulatedBmc bmc, IpmiDevice device)
    {
        var result = await device.RunAsync(FenceAction.Off);
        Assert.True(result.Evidence == FenceEvidence.ObservedOff, result.Detail);
        await Eventually.Holds(() => bmc.SessionsHeld == 0, "every session to be given back");
        return result.Detail;
    }

    private static void HasFailed(FenceResult result, SimulatedBmc bmc, FenceFailure failure, params string[] words)
    {
        Assert.True(result.Failure == failure, result.ToString());
        Assert.All([$"127.0.0.1:{bmc.Port}", .. words], word => Assert.Contains(word, result.Detail, StringComparison.Ordinal));
        Assert.Empty(bmc.Controls);
    }
}
