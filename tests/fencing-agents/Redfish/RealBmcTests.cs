using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Fencing.Tests;
using Cluster.Tests.BmcSimulator;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

/// <summary>BMCs that are old, slow, full or incomplete, and can be switched all the same.</summary>
public sealed class RealBmcTests : RedfishTest
{
    private const string ActionInfo = "/redfish/v1/Systems/System.1/ResetActionInfo";

    private static readonly X509Certificate2 s_certificate = SimulatorCertificate.SelfSignedRsa("bmc");
    private static readonly (string, string) s_pin = ("fingerprint", s_certificate.GetCertHashString(HashAlgorithmName.SHA256));
    private static readonly (string, string) s_tls = ("tls", "verify");

    [Theory]
    [InlineData(TlsCipherSuite.TLS_RSA_WITH_AES_256_GCM_SHA384)]
    [InlineData(TlsCipherSuite.TLS_RSA_WITH_AES_128_CBC_SHA)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA)]
    [InlineData(TlsCipherSuite.TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256)]
    [InlineData(null)]
    public async Task Legacy_ciphers_reach_old_and_new_firmware(TlsCipherSuite? suite)
    {
        await StartAsync(options => options with { Certificate = s_certificate, CipherSuite = suite });
        IsObservedOff(await Device(s_tls, s_pin, ("ciphers", "legacy")).RunAsync(FenceAction.Off));
    }

    [Theory]
    [InlineData("default", "ciphers=legacy")]
    [InlineData("legacy", "were offered too")]
    public async Task No_common_cipher_suite_is_named_with_the_remedy(string ciphers, string remedy)
    {
        // A suite that no system's default has: some distributions still offer RSA key exchange with AES.
        await StartAsync(options => options with
        {
            Certificate = s_certificate,
            CipherSuite = TlsCipherSuite.TLS_RSA_WITH_CAMELLIA_128_CBC_SHA,
        });
        var probe = await Device(s_tls, s_pin, ("ciphers", ciphers)).ProbeAsync(ShortDeadline.Length);
        Assert.False(probe.IsSound);
        Assert.All(["cipher suites", remedy, "127.0.0.1"], word => Assert.Contains(word, probe.Detail, StringComparison.Ordinal));
    }

    [Fact]
    [Tier(Tier.Full)]
    public async Task A_handshake_may_take_as_long_as_an_answer()
    {
        await StartAsync(options => options with
        {
            Certificate = s_certificate,
            BeforeHandshake = closed => Task.Delay(TimeSpan.FromSeconds(5.5), closed),
        });
        IsObservedOff(await Device(s_tls, s_pin, ("answerSeconds", "30")).RunAsync(FenceAction.Off, TimeSpan.FromSeconds(40)));
    }

    [Fact]
    public async Task A_handshake_that_gets_no_answer_is_named()
    {
        await StartAsync(options => options with
        {
            Certificate = s_certificate,
            BeforeHandshake = closed => Task.Delay(Timeout.Infinite, closed),
        });
        var result = await Device(s_tls, s_pin).RunAsync(FenceAction.Off, ShortDeadline.Length);
        HasFailed(result, FenceFailure.Unreachable, "TLS handshake", "answerSeconds");
    }

    [Theory]
    [InlineData(400, "CreateLimitReachedForResource")]
    [InlineData(401, "OemSeatsTaken")]
    [InlineData(403, "OemSeatsTaken")]
    [InlineData(400, "OemFailure")]
    [InlineData(403, "")]
    [InlineData(409, "")]
    [InlineData(429, "")]
    public async Task A_full_session_table_is_passed_by_basic_authentication(int status, string key)
    {
        await StartAsync(options => options with { MostSessions = 0 });
        Faults.NoRoom = (status, key);
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_full_table_without_basic_authentication_is_not_called_a_wrong_password()
    {
        await StartAsync(options => options with { MostSessions = 0 });
        (Faults.NoRoom, Faults.RefusesBasic) = ((400, "CreateLimitReachedForResource"), true);
        HasFailed(
            await Device().RunAsync(FenceAction.Off, ShortDeadline.Length), FenceFailure.Device, "no room for a session");
        Assert.Single(Service.Requests, "GET /redfish/v1/Systems");
    }

    [Theory]
    [InlineData(null)]
    [InlineData(BadAnswer.ServerError)]
    [InlineData(BadAnswer.Html)]
    [InlineData(BadAnswer.Cut)]
    [InlineData(BadAnswer.Bomb)]
    public async Task A_missing_or_broken_action_info_does_not_stop_force_off(BadAnswer? answer)
    {
        await StartAsync();
        (Faults.UsesActionInfo, Faults.LacksActionInfo) = (true, true);
        (Faults.BadPath, Faults.BadAnswer) = (answer is null ? null : ActionInfo, answer ?? default);
        Assert.True((await Device().ProbeAsync()).IsSound);
        IsObservedOff(await Device().RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task An_action_info_that_hangs_leaves_time_for_force_off()
    {
        await StartAsync();
        (Faults.UsesActionInfo, Faults.BadPath, Faults.BadAnswer) = (true, ActionInfo, BadAnswer.Silence);
        IsObservedOff(await Device().RunAsync(FenceAction.Off, TimeSpan.FromSeconds(6)));
    }

    [Theory]
    [InlineData("system", "vm150", false)]
    [InlineData("system", "vm150", true)]
    [InlineData("hostName", "host150", true)]
    public async Task The_last_of_many_systems_is_found(string parameter, string value, bool inPages)
    {
        var others = new MemoryPowerSwitch(on: true);
        await StartAsync(options => options with
        {
            Systems =
            [
                .. Enumerable.Range(1, 150)
                .Select(n => new SimulatedSystem($"vm{n}", n == 150 ? Power : others) { HostName = $"host{n}" }),
            ],
        });
        Faults.GivesMembersInPages = inPages;
        IsObservedOff(await Device((parameter, value)).RunAsync(FenceAction.Off));
        Assert.Equal((false, true), (Power.IsOn(), others.IsOn()));
    }
}
