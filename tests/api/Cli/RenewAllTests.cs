using System.Security.Cryptography.X509Certificates;
using Cluster.Api.Cli.Commands.Pki;
using Cluster.Api.Cli.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Tests;

public sealed class RenewAllTests : IDisposable
{
    private static readonly DateTimeOffset s_start = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly CertificateAuthority _authority = CertificateAuthority.Create("c", 3650, s_start);
    private readonly Dictionary<string, string> _members = new() { ["n1"] = "h1", ["n2"] = "h2", ["n3"] = "h3" };
    private readonly Dictionary<string, RenewalFacts> _machines = [];

    public RenewAllTests()
    {
        foreach ((string name, string host) in _members)
        {
            using X509Certificate2 certificate = _authority.Issue(name, [host], 365, s_start);
            _machines[$"root@{host}"] = new RenewalFacts(certificate.ExportCertificatePem(), true, _members, []);
        }
    }

    public void Dispose() => _authority.Dispose();

    [Theory]
    [InlineData(300)]
    [InlineData(400)]
    public async Task One_node_leads_to_all_and_a_second_run_changes_nothing(int day)
    {
        string key = CertificateIdentity.OfPem(_machines["root@h3"].Certificate)!.Key;

        Assert.Equal("n1 renewed, n2 renewed, n3 renewed", await RunAsync(day, "root@h1"));
        Assert.Equal("n1 unchanged, n2 unchanged, n3 unchanged", await RunAsync(day, "root@h1"));
        Assert.Equal(key, CertificateIdentity.OfPem(_machines["root@h3"].Certificate)!.Key);
    }

    [Fact]
    public async Task A_node_that_is_away_holds_up_no_other()
    {
        _machines.Remove("root@h2");

        Assert.Equal("n2 failed, n1 renewed, n3 renewed", await RunAsync(300, "root@h1"));
    }

    [Fact]
    public async Task Neither_a_revoked_nor_a_removed_node_is_renewed()
    {
        _machines["root@h1"] = _machines["root@h1"] with { Revoked = [new(true, "n2", "", s_start.ToUnixTimeSeconds())] };
        _members.Remove("n3");

        Assert.Equal("n2 failed, n3 failed, n1 renewed", await RunAsync(300, "root@h2", "root@h3"));
    }

    [Fact]
    public async Task A_node_without_quorum_does_not_vouch_for_itself()
    {
        _machines["root@h1"] = _machines["root@h1"] with { IsQuorate = false, Members = [] };

        Assert.Equal("n1 failed", await RunAsync(300, "root@h1"));
    }

    [Fact]
    public void A_certificate_of_another_CA_is_not_signed()
    {
        using CertificateAuthority other = CertificateAuthority.Create("c", 3650, s_start);
        using X509Certificate2 foreign = other.Issue("n1", [], 365, s_start);

        Assert.Throws<CertificateException>(() => _authority.Renew(foreign, 365, s_start));
    }

    private async Task<string> RunAsync(int day, params string[] destinations)
    {
        var renewal = new Renewal(_authority, AskAsync) { Within = TimeSpan.FromDays(90) };
        return string.Join(
            ", ", (await renewal.RunAsync(destinations, s_start.AddDays(day))).Select(each => $"{each.Node} {each.Outcome}"));
    }

    private Task<RenewalFacts> AskAsync(string destination, string certificate)
    {
        RenewalFacts facts = _machines.GetValueOrDefault(destination) ?? throw new CliException(ExitCode.Unreachable, "no route");
        _machines[destination] = certificate.Length == 0 ? facts : facts with { Certificate = certificate };
        return Task.FromResult(_machines[destination]);
    }
}
