using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.RegularExpressions;
using Cluster.Api.Server.Tests.Support;
using Cluster.Client;
using Cluster.Transport.Security;

namespace Cluster.Api.Server.Tests;

/// <summary>A reload of a real daemon succeeds only if it then serves. Otherwise the node goes on as it was.</summary>
[Tier(Tier.Default)]
public sealed class ReloadTests
{
    [Fact]
    public Task A_daemon_whose_new_port_is_taken_keeps_its_members_and_the_former_configuration() => ReloadWithAsync(0..1);

    [Fact]
    [Tier(Tier.Full)]
    public Task So_does_one_that_can_t_listen_for_its_peers_or_gets_no_lease_from_them() => ReloadWithAsync(1..);

    private static async Task ReloadWithAsync(Range tried)
    {
        await using var nodes = new ProcessNodes(3)
        {
            Hosted = [0, 1],
            Extra = "timing: { profile: wan, tolerance: 60s }",
        };
        await nodes.StartAsync(0, 1, 2);
        await nodes.AllUpAsync(2);
        string file = Path.Combine(nodes.Folder, "n3.yaml");
        string good = (await File.ReadAllTextAsync(file))
            .Replace("members: {", "members: { restartGrace: 60s,", StringComparison.Ordinal);
        await using MembershipClient client =
            await MembershipClient.ConnectAsync(Path.Combine(nodes.Folder, "n3-m.sock"), default);
        await Eventually.Ends(client.JoinGroupAsync(new("g", "127.0.0.1:1"), default), "the join");
        string members = await MembersAsync();
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();
        CertificateFolder.CreateAuthority(nodes.Folder, "test", 1, DateTimeOffset.UtcNow);
        CertificateFolder.IssueNode(nodes.Folder, nodes.Folder, "n3", ["127.0.0.1"], 1, DateTimeOffset.UtcNow);
        string ownEntry = Regex.Match(good, "name: n3, address: \"[^\"]*").Value;
        (string From, string To, string Reason)[] mistakes =
        [
            ("127.0.0.1:0", $"{taken.LocalEndpoint}", "the API can't listen"),
            (ownEntry, $"name: n3, address: \"{taken.LocalEndpoint}", $"{taken.LocalEndpoint}"),
            ("peerTls: plain", "peerTls: { ca: ca.crt, certificate: n3.crt, key: n3.key }", "got no lease"),
        ];

        foreach ((string from, string to, string reason) in mistakes[tried])
        {
            (int code, string errors) = await ReloadAsync(good.Replace(from, to, StringComparison.Ordinal));

            Assert.True(code == 1 && errors.Contains("former configuration", StringComparison.Ordinal), errors + nodes[2].Log);
            Assert.Contains(reason, errors, StringComparison.Ordinal);
            await nodes.UntilAsync(0, "the item", cluster => OptionalPartTests.SubjectsOf(cluster, "reload-failed") is ["n3"]);
        }

        Assert.Equal((0, ""), await ReloadAsync($"{good}\n# corrected\n"));
        Assert.Empty(OptionalPartTests.SubjectsOf(await nodes.AllUpAsync(2), "reload-failed"));
        await Eventually.Holds(() => client.Lease.IsHeld, "the member's lease");
        Assert.Equal(members, await MembersAsync());

        async Task<string> MembersAsync() => JsonElement.Parse(await nodes.GetAsync(2, "/v1/groups/g"))
            .GetProperty("members")[0].GetProperty("member").GetRawText();

        async Task<(int Code, string Errors)> ReloadAsync(string text)
        {
            await File.WriteAllTextAsync(file, text);
            using ClusterdProcess reload = ClusterdProcess.Start("--config", file, "--restart");
            return await reload.EndAsync();
        }
    }
}
