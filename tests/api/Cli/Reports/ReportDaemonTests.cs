using System.Text.RegularExpressions;
using Cluster.Api.Contract;
using Cluster.Api.Server.Hosting;
using Cluster.Api.Server.Tests.Support;

namespace Cluster.Api.Cli.Tests.Reports;

/// <summary>Reports of real daemons. A script stands in for journalctl.</summary>
[Tier(Tier.Default)]
public sealed class ReportDaemonTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    [Tier(Tier.Full)]
    public async Task It_explains_a_fence_with_the_lines_from_before_the_reboot_and_needs_no_quorum()
    {
        Dictionary<string, string> victim = WithJournal();
        await using var nodes = new ProcessNodes(3)
        {
            LogLevel = "information",
            Extra = ProcessNodes.WanWithoutTolerance,
            EnvironmentOf = at => at == 2 ? victim : new() { ["JOURNAL_STREAM"] = "" },
        };
        await nodes.StartAsync(0, 1, 2);
        await AddDeviceAsync(nodes, "n3", new { agent = Agent($"kill -9 {nodes[2].Id}") });
        await nodes.UntilAsync(0, "n3 is ready", now => $"{now.GetProperty("nodes")[2].GetProperty("readiness")}" == "ready");

        Journal("clusterd", nodes[2].Log.Split('\n', StringSplitOptions.RemoveEmptyEntries));
        Journal("lockd", "the lease is late");
        Journal("cluster-dlmd", "recovery waits");
        Journal("cluster-services", "web is running");
        Journal("kernel", "eth0: link is down");
        nodes[2].Pause();
        await nodes[2].EndAsync();
        await nodes.UntilAsync(0, "n3 is fenced", now => $"{now.GetProperty("nodes")[2].GetProperty("evidence")}" != "none");
        victim[Daemon.BootIdVariable] = "second";
        await nodes.StartAsync(2);
        await nodes.AllUpAsync(0);

        Dictionary<string, string> report = await UnpackedReport.MakeAsync($"unix:{nodes.SocketOf(0)}");
        string[] lastLines = ["n3 clusterd: ", "n3 lockd: the lease is late", "n3 cluster-dlmd: recovery", "n3 kernel: eth0"];
        AssertOrder(report["summary.txt"], ["reboot n3", "why: silent for", "off from n", "succeeded", .. lastLines]);
        AssertOrder(report["timeline.txt"], [.. lastLines, "node-down", "node-fenced", "n3 --- new boot", "node-up"]);
        Assert.Contains("web is running", report["nodes/n3/log.txt"]);
        Assert.Contains("why: silent for", report["output"]);
        Assert.Contains("as n2 sees it", report["nodes/n2/status.txt"]);
        Assert.Contains("The API is listening", report["nodes/n2/log.txt"]);

        nodes[1].Pause();
        nodes[2].Crash();
        await nodes.UntilAsync(0, "quorum is lost", now => !now.GetProperty("quorum").GetProperty("quorate").GetBoolean());
        report = await UnpackedReport.MakeAsync($"unix:{nodes.SocketOf(0)}");
        AssertOrder(report["summary.txt"], ["n2: missing: no answer", "n3: missing", "why: silent", "log of n3 is missing"]);
    }

    [Fact]
    public async Task No_planted_secret_is_in_it_even_if_a_program_logged_it()
    {
        Dictionary<string, string> variables = WithJournal();
        variables["BMC"] = "planted-variable";
        variables["CREDENTIALS_DIRECTORY"] = _folder.Path;
        variables["ftp_proxy"] = "http://ann:planted-proxy@127.0.0.1";
        _folder.Secret("unit", "planted-credential");
        await using var nodes = new ProcessNodes(2)
        {
            Extra = "timing: wan",
            EnvironmentOf = at => at == 0 ? variables : new() { ["JOURNAL_STREAM"] = "" },
        };
        await nodes.StartAsync(0, 1);
        string password = $"file:{_folder.Secret("device", "planted-replicated")}";
        await AddDeviceAsync(nodes, "n1", new { agent = Agent("true"), password, extra = "planted-parameter" });

        // Added after the start, so that nothing is contacted, and so that it may have what the daemon would refuse.
        string file = Path.Combine(nodes.Folder, "n1.yaml");
        File.WriteAllText(file, File.ReadAllText(file).Replace("peerTls: plain", "", StringComparison.Ordinal) + $$"""

            # was planted-comment
            x-unused: planted-extension
            x-used: &shared planted-anchor
            peerTls: { key: {{_folder.Secret("key", "A\nplanted-key\nZ")}}, caKey: {{_folder.Secret("ca", "planted-ca")}} }
            archive: { connection: "Host=db;Password=planted-connection", password: "credential:unit" }
            telemetry: { authorization: "file:{{_folder.Secret("header", "Custom planted-header")}}" }
            kubernetes: { tokenFile: {{_folder.Secret("account", "planted-account")}} }
            fencing:
              devices:
                - parameters:
                    address: bmc.example
                    password: "file:{{_folder.Secret("bmc", "planted/file\n")}}"
                    bmcKey: env:BMC
                    community: planted-literal
                    pin: *shared
                    passwd_script: echo planted-script
                    url: https://ann:planted-user@pdu.example/planted-path?code=planted-query
            """);
        File.WriteAllText(Path.Combine(nodes.Folder, "lockd.env"), "# planted\nOTHER=planted\nLOCKD_OPTIONS=\"--space a\"\n");
        SecretToken token = SecretToken.Draw(null);
        Journal(
            "clusterd",
            "a hook printed planted-variable planted-proxy planted-credential planted-replicated planted-parameter",
            "planted-anchor planted-key planted-ca planted-header planted-account planted/file planted%2Ffile",
            $"planted-literal planted-user planted-path planted-query {token.Text()} Bearer planted-bearer passwd=planted",
            "https://bob:planted@host eyJplanted.planted.planted {\"token\":\"planted\"}");
        Journal("kernel", "Kernel command line: netroot=iscsi:ann:planted");

        Dictionary<string, string> report = await UnpackedReport.MakeAsync($"unix:{nodes.SocketOf(1)}");
        Assert.All(report.Values, text => Assert.DoesNotContain("planted", text));
        Assert.All(report.Values, text => Assert.DoesNotContain(token.Secret, text));
        Assert.Contains("a hook printed *** ***", report["timeline.txt"]);
        AssertOrder(report["nodes/n1/configuration.json"], ["Host=db", "bmc.example", "env:BMC", "https://pdu.example/***"]);
        Assert.Contains("--space a", report["nodes/n1/lockd.env"]);

        File.AppendAllText(file, "\nbroken: *planted");
        _folder.Script("journalctl", "#!/bin/sh\necho no journal >&2; exit 1\n");
        report = await UnpackedReport.MakeAsync($"unix:{nodes.SocketOf(0)}");
        Assert.All(report.Values, text => Assert.DoesNotContain("planted", text));
        Assert.Contains("configuration.json is missing", report["summary.txt"]);
        Assert.Contains("journalctl failed: no journal", report["summary.txt"]);
    }

    private static void AssertOrder(string text, string[] parts)
    {
        bool isInOrder = Regex.IsMatch(text, string.Join(".*?", parts.Select(Regex.Escape)), RegexOptions.Singleline);
        Assert.True(isInOrder, $"expected {string.Join(" < ", parts)} in:\n{text}");
    }

    private static async Task AddDeviceAsync(ProcessNodes nodes, string target, object parameters)
    {
        await nodes.AllUpAsync(0);
        await nodes.UntilAsync(0, "the feature level of devices", now => now.GetProperty("featureLevel").GetInt32() >= 4);
        var device = new { agent = "exec", targets = new { names = new[] { target } }, parameters };
        using var added = await nodes.PutAsync(0, "/v1/fencing/devices/switch", AnyJson.Of(new { who = "ann", device }));
        Assert.True(added.IsSuccessStatusCode, await added.Content.ReadAsStringAsync());
    }

    /// <summary>An agent that runs a command at its first power-off.</summary>
    private string Agent(string off) => _folder.Script("fence_test", $"""
        #!/bin/sh
        cd {_folder.Path}
        case "$(sed -n 's/^action=//p')" in
          metadata)
            echo '<resource-agent name="fence_test" shortdesc="A test"><parameters>'
            printf '<parameter name="%s"><content type="string"/></parameter>' plug password extra
            echo '</parameters><actions>'
            printf '<action name="%s"/>' on off status monitor
            echo '</actions></resource-agent>' ;;
          off) mkdir once && {off}; touch off ;;
          on) rm -f off ;;
          status) test ! -e off || exit 2 ;;
        esac
        """);

    private Dictionary<string, string> WithJournal()
    {
        _folder.Script("journalctl", $"""
            #!/bin/sh
            for match; do
              name=$(echo "$match" | sed -n 's/^--unit=\(.*\).service$/\1/p; s/^_TRANSPORT=//p')
              test ! -e "{_folder.Path}/$name.journal" || tac "{_folder.Path}/$name.journal"
            done
            """);
        return new()
        {
            ["PATH"] = $"{_folder.Path}:{Environment.GetEnvironmentVariable("PATH")}",
            ["JOURNAL_STREAM"] = "1:1",
            [Daemon.BootIdVariable] = "first",
        };
    }

    private void Journal(string source, params string[] lines) => File.AppendAllLines(
        _folder[$"{source}.journal"],
        lines.Select(line => AnyJson.Of(new Dictionary<string, string>
        {
            ["__REALTIME_TIMESTAMP"] = $"{(DateTime.UtcNow - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond}",
            ["_BOOT_ID"] = "first",
            ["_HOSTNAME"] = Environment.MachineName,
            ["SYSLOG_IDENTIFIER"] = source,
            ["MESSAGE"] = line,
        })));
}
