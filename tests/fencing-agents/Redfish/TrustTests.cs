using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Cluster.Fencing.Tests;
using Cluster.Tests.RedfishSimulator;

namespace Cluster.Fencing.Redfish.Tests;

public sealed class TrustTests : RedfishTest
{
    private const string Address = "127.0.0.1";

    [Fact]
    public async Task A_certificate_that_nobody_vouches_for_is_not_told_the_password()
    {
        using var certificate = SimulatorCertificate.SelfSigned(Address);
        await StartAsync(options => options with { Certificate = certificate });
        var device = Device(("tls", "verify"));
        HasFailed(await device.RunAsync(FenceAction.Off), FenceFailure.Configuration, "not trusted", Print(certificate), "fingerprint");
        Assert.Empty(Service.Requests);
        var probe = await device.ProbeAsync();
        Assert.Equal((ProbeVerdict.Good, ProbeVerdict.Unknown, false), (probe.Reach, probe.Credentials, probe.IsSound));
    }

    [Fact]
    public async Task A_pinned_certificate_needs_no_ca_no_name_and_no_date()
    {
        using var certificate = SimulatorCertificate.SelfSigned("idrac.example.org", ended: TimeSpan.FromDays(3));
        await StartAsync(options => options with { Certificate = certificate });
        var pin = string.Join(':', Print(certificate).Chunk(2).Select(pair => new string(pair))).ToLowerInvariant();
        IsObservedOff(await Device(("tls", "verify"), ("fingerprint", $"{new string('0', 64)},{pin}")).RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task Another_certificate_than_the_pinned_one_is_refused_with_the_one_that_was_seen()
    {
        using var certificate = SimulatorCertificate.SelfSigned(Address);
        await StartAsync(options => options with { Certificate = certificate });
        HasFailed(
            await Device(("tls", "verify"), ("fingerprint", new string('a', 64))).RunAsync(FenceAction.Off),
            FenceFailure.Configuration, "not the pinned one", Print(certificate));
        Assert.Empty(Service.Requests);
    }

    [Fact]
    public async Task A_ca_of_ones_own_is_good_enough()
    {
        using var authority = SimulatorCertificate.Authority("BMC CA");
        using var certificate = SimulatorCertificate.Signed(Address, authority);
        using var folder = new TemporaryFolder();
        await StartAsync(options => options with { Certificate = certificate });
        IsObservedOff(await Device(("tls", "verify"), ("caFile", File(folder, authority))).RunAsync(FenceAction.Off));
    }

    [Theory]
    [InlineData(Address, 3, true, "expired")]
    [InlineData("10.0.0.1", 0, true, "not issued for 127.0.0.1")]
    [InlineData(Address, 0, false, "not trusted")]
    public async Task A_certificate_of_the_wrong_date_name_or_ca_is_refused_with_the_reason(string name, int endedDays, bool rightAuthority, string reason)
    {
        using var authority = SimulatorCertificate.Authority("BMC CA");
        using var other = SimulatorCertificate.Authority("another CA");
        using var certificate = SimulatorCertificate.Signed(name, authority, endedDays > 0 ? TimeSpan.FromDays(endedDays) : null);
        using var folder = new TemporaryFolder();
        await StartAsync(options => options with { Certificate = certificate });
        HasFailed(
            await Device(("tls", "verify"), ("caFile", File(folder, rightAuthority ? authority : other))).RunAsync(FenceAction.Off),
            FenceFailure.Configuration, reason);
        Assert.Empty(Service.Requests);
    }

    [Fact]
    public async Task A_certificate_for_another_name_is_good_when_the_device_says_so()
    {
        using var authority = SimulatorCertificate.Authority("BMC CA");
        using var certificate = SimulatorCertificate.Signed("idrac-1.example.org", authority);
        using var folder = new TemporaryFolder();
        await StartAsync(options => options with { Certificate = certificate });
        IsObservedOff(await Device(("tls", "verify"), ("caFile", File(folder, authority)), ("certificateName", "idrac-1.example.org")).RunAsync(FenceAction.Off));
    }

    [Fact]
    public async Task A_renewed_ca_file_takes_effect_with_the_next_action_and_a_lost_one_is_named()
    {
        using var authority = SimulatorCertificate.Authority("BMC CA");
        using var other = SimulatorCertificate.Authority("another CA");
        using var certificate = SimulatorCertificate.Signed(Address, authority);
        using var folder = new TemporaryFolder();
        await StartAsync(options => options with { Certificate = certificate });
        var file = File(folder, other);
        var device = Device(("tls", "verify"), ("caFile", file));
        Assert.False((await device.RunAsync(FenceAction.Status)).Succeeded);
        File(folder, authority);
        Assert.True((await device.RunAsync(FenceAction.Status)).Succeeded);
        global::System.IO.File.Delete(file);
        var lost = await device.RunAsync(FenceAction.Status);
        Assert.Equal(FenceFailure.Configuration, lost.Failure);
        Assert.Contains(file, lost.Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plain_http_says_so_in_each_outcome()
    {
        await StartAsync();
        var device = Device();
        Assert.Contains("in the clear", (await device.RunAsync(FenceAction.Off)).Detail, StringComparison.Ordinal);
        Assert.Contains("in the clear", (await device.ProbeAsync()).Detail, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Http_where_https_is_expected_is_told_apart()
    {
        await StartAsync();
        var result = await Device(("tls", "verify")).RunAsync(FenceAction.Off, ShortDeadline.Length);
        HasFailed(result, FenceFailure.Device, "TLS");
    }

    private static string Print(X509Certificate2 certificate) => certificate.GetCertHashString(HashAlgorithmName.SHA256);

    private static string File(TemporaryFolder folder, X509Certificate2 authority)
    {
        global::System.IO.File.WriteAllText(folder["ca.pem"], authority.ExportCertificatePem());
        return folder["ca.pem"];
    }
}
