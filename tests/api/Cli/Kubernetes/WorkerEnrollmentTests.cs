using System.Net;
using System.Text.Json.Nodes;
using Cluster.Api.Cli.Kubernetes;
using Cluster.Api.Cli.Kubernetes.Issuing;
using Cluster.Api.Cli.Kubernetes.Workers;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing.Kubernetes;
using Cluster.Transport.Security;
using YamlDotNet.RepresentationModel;

namespace Cluster.Api.Cli.Tests;

/// <summary>A worker's request, its folder and its daemon's file.</summary>
public sealed class WorkerEnrollmentTests : IDisposable
{
    private static readonly RosterEntry s_initial = new(1, "a", "[2001:db8::1]:7100", "key-a");
    private static readonly Enrollment s_enrollment = new("a", s_initial, s_initial, "certificate", "ca", "");
    private readonly TemporaryFolder _root = new();

    private StateFolder Folder => new(_root.Path);

    public void Dispose() => _root.Dispose();

    [Theory]
    [InlineData("workers", "a", "a", "[2001:db8::1]:7100", "")]
    [InlineData("default", "a", "a", "[2001:db8::1]:7100", "only a pod of")]
    [InlineData("workers", "", "a", "[2001:db8::1]:7100", "only a pod of")]
    [InlineData("workers", "b", "b", "[2001:db8::1]:7100", "does not select")]
    [InlineData("workers", "a", "b", "[2001:db8::1]:7100", "only for the name a")]
    [InlineData("workers", "a", "a", "[2001:db8::2]:7100", "its address")]
    [InlineData("workers", "a", "a", "\\\"", "was not made by")]
    public void A_request_counts_only_for_the_pods_own_node(string account, string on, string name, string address, string reason)
    {
        JsonObject node = JsonNode.Parse("""
            { "metadata": { "name": "a" }, "status": { "addresses": [{ "address": "a" }, { "address": "2001:db8:0::1" }] } }
            """)!.AsObject();
        JsonObject request = JsonNode.Parse($$"""
            {
              "metadata": { "annotations": { "{{WorkerClaim.Annotation}}": "{ \"address\": \"{{address}}\" }" } },
              "spec": {
                "username": "system:serviceaccount:locks:{{account}}",
                "extra": { "authentication.kubernetes.io/node-name": ["{{on}}"] },
                "request": "{{KubeJson.Encode(NodeKey.Draw(name).RequestPem)}}"
              }
            }
            """)!.AsObject();

        (Applicant? applicant, string refusal) = Applicant.Check(request, new Installation("locks", "workers"), [node]);

        Assert.Equal(reason.Length == 0, applicant is not null);
        Assert.Contains(reason, refusal, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("node-1/enrolled")]
    [InlineData("enrollment.json")]
    [InlineData("pki/node.key")]
    public void A_key_lasts_as_long_as_the_data(string lost)
    {
        Folder.PrepareKey("a");
        string key = File.ReadAllText(Folder.KeyFile);
        Folder.PrepareKey("a");
        Folder.Save(s_enrollment);
        Assert.Equal((key, s_enrollment), (File.ReadAllText(Folder.KeyFile), Folder.Read()!));

        File.Delete(_root[lost]);
        Assert.Null(Folder.Read());
        Folder.PrepareKey("a");

        Assert.Null(Folder.Read());
        Assert.NotEqual(key, File.ReadAllText(Folder.KeyFile));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Folder.KeyFile));
    }

    [Fact]
    public void The_daemon_has_no_configuration_once_its_data_is_gone()
    {
        Folder.PrepareKey("a");
        Folder.Save(s_enrollment);
        Folder.Configure(1, "first");
        Folder.Configure(1, "second");
        Assert.Equal("second", YamlFile.ReadText(Folder.ConfigurationFile, ""));

        Directory.Move(Folder.DataOf(1), _root["damaged"]);

        Assert.Throws<ConfigurationException>(() => YamlFile.ReadText(Folder.ConfigurationFile, ""));
    }

    [Fact]
    public void A_certificate_is_renewed_at_half_its_time_and_with_the_ca()
    {
        DateTimeOffset now = DateTimeOffset.UtcNow;
        using var authority = CertificateAuthority.Create("test", 1000, now);
        Enrollment own = s_enrollment with { Certificate = authority.Sign(NodeKey.Draw("a").RequestPem, "a", [], 100, now) };
        var roster = new Roster(s_initial, [s_initial]);

        Assert.True(own.IsCurrent(roster, "ca", now.AddDays(49)));
        Assert.False(own.IsCurrent(roster, "ca", now.AddDays(51)));
        Assert.False(own.IsCurrent(roster, "next ca", now));
        Assert.False(own.IsCurrent(roster.Without("a"), "ca", now));
    }

    [Theory]
    [InlineData(1u)]
    [InlineData(5u)]
    public void The_daemon_reads_the_file_of_a_worker_with_a_long_name_and_ipv6(uint id)
    {
        string node = $"{new string('w', 53)}.rack-7.example.org";
        string name = MemberNames.Of(node);
        var common = (YamlMappingNode)YamlFile.Parse($$"""
            cluster: test
            quorum: { votersWanted: 5 }
            kubernetes: { server: "https://127.0.0.1:1", fencers: [{{(id == 1 ? node : "other")}}], tokenFile: /fencer, }
            fencing:
              devices:
                - { name: bmc, agent: ipmi, targets: [{{node}}, later], parameters: { password: "file:/bmc" } }
            """, "common.yaml")!;
        Enrollment own = s_enrollment with { Self = new RosterEntry(id, name, "[2001:db8::5]:7100", "key") };

        DaemonConfiguration read = ConfigurationFile.Parse(WorkerConfiguration.Of(common, own, Folder, 7200), _root["c.yaml"]);

        Assert.NotEqual(name, MemberNames.Of(node + "2"));
        Assert.Equal((id, name, id == 1), (read.Self.Id, read.Self.Name, read.IsFounder));
        Assert.Equal(new IPEndPoint(IPAddress.IPv6Any, 7200), read.Api.Listen);
        Assert.Equal($"{name} later", string.Join(' ', Assert.Single(read.Devices).Targets));
        Assert.Equal(id == 1 ? name : "other", Assert.Single(read.Kubernetes!.Fencers));
        Assert.Equal(id == 1 ? "/fencer" : KubeAccess.PodTokenFile, read.Kubernetes.Access.TokenFile);
    }
}
