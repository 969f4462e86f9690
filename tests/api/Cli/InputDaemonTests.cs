using Cluster.Api.Server.Tests.Support;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Tests;

[Tier(Tier.Full)]
public sealed class InputDaemonTests
{
    private static readonly string[] s_names = ["Node_1.example.org", "db.east", "db.west"];

    [Fact]
    public async Task Wide_names_work_over_TLS_and_an_edited_setting_is_warned_of_at_start_and_by_the_doctor()
    {
        using var folder = new TemporaryFolder();
        CertificateFolder.CreateAuthority(folder.Path, "My_Cluster.1", 1, DateTimeOffset.UtcNow);
        Array.ForEach(s_names, name => CertificateFolder.IssueNode(folder.Path, folder.Path, name, [], 1, DateTimeOffset.UtcNow));
        IReadOnlyList<int> ports = FreePorts.Take(3);
        string[] nodes = [.. s_names.Select((name, at) => $"{{ id: {at + 1}, name: {name}, address: 127.0.0.1:{ports[at]} }}")];
        string socket = $"unix:{folder["0.sock"]}";
        using ClusterdProcess second = Start(1, ""), third = Start(2, "");
        using (ClusterdProcess first = Start(0, ""))
        {
            await UntilAsync("nodes", "set", s_names[0], "--label", "topology.kubernetes.io/zone=eu-1a", "--who", "Ada");
            await Eventually.Holds(async () => (await OutAsync("settings")).Contains("version 1"), "the first settings");
            Assert.Contains("\"topology.kubernetes.io/zone\":\"eu-1a\"", await OutAsync("nodes", "show", s_names[0], "--json"));
            await UntilAsync("nodes", "add", "NEW_4.example.org", "--address", "127.0.0.1:1", "--dry-run", "--who", "Ada");
            string refusal = await OutAsync("nodes", "add", "DB.east", "--address", "127.0.0.1:1", "--who", "Ada");
            Assert.Contains("only by case", refusal);
            first.Terminate();
            Assert.DoesNotContain("in force", (await first.EndAsync()).Error);
        }

        using ClusterdProcess again = Start(0, "quorum: { lastManStanding: yes }");
        await Eventually.Holds(
            async () => (await OutAsync("doctor")).Contains($"lastManStanding is true in the configuration file of {s_names[0]}"),
            "the doctor's warning");
        await Eventually.Holds(() => again.Log.Contains("0.yaml:9: quorum.lastManStanding is true in the file"), "the warning");

        ClusterdProcess Start(int at, string more) => ClusterdProcess.Start("--config", folder.Secret($"{at}.yaml", $$"""
            cluster: My_Cluster.1
            node: {{s_names[at]}}
            nodes: [{{string.Join(", ", nodes)}}]
            dataDirectory: data{{at}}
            peerTls: { ca: ca.crt, certificate: {{s_names[at]}}.crt, key: {{s_names[at]}}.key }
            api: { listen: "127.0.0.1:0", socket: {{at}}.sock }
            members: { socket: m{{at}}.sock }
            timing: wan
            {{more}}
            """));

        Task UntilAsync(params string[] words) =>
            Eventually.Holds(async () => await new Terminal(socket).RunAsync(words) == 0, string.Join(' ', words));

        async Task<string> OutAsync(params string[] words)
        {
            var terminal = new Terminal(socket);
            await terminal.RunAsync(words);
            return terminal.Out + terminal.Error;
        }
    }
}
