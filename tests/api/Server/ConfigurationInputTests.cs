using System.Text;
using Cluster.Api.Server.Configuration;
using Cluster.Api.Server.Hosting;

namespace Cluster.Api.Server.Tests;

/// <summary>The daemon's file as people write it: every valid spelling, and each mistake at its own line.</summary>
public sealed class ConfigurationInputTests
{
    private const string Good = """
        cluster: demo
        node: n1
        nodes:
          - id: 1
            name: n1
            address: 127.0.0.1:7101
          - { id: 2, name: n2, address: "127.0.0.1:7102" }
        dataDirectory: data
        peerTls: plain
        api:
          listen: 127.0.0.1:7201
          socket: api.sock
        quorum:
          waitForAll: true
          lastManStanding: false
        timing:
          lease: 900ms
          clockRateBound: 1.2
        limits: { eventsRetained: 2000 }
        logLevel: information

        """;

    [Theory]
    [InlineData("true", "Yes", "ON", "y", "!!bool true", "'true'")]
    [InlineData("false", "no", "Off", "N", "~", "Null", "NULL", "!!null ''")]
    [InlineData("2000", "0x7D0", "0o3720", "0b111_1101_0000", "2_000", "2e3", "+2000", "2000.0", "02000", "!!int \"2000\"")]
    [InlineData("1.2", "12e-1", "+1.20", "!!float 1.2")]
    [InlineData("lease: 900ms", "leaseMs: 900", "leaseMs: 0.9s", "lease: 900 ms", "lease: 0.5sec400ms", "<<: { lease: 900ms }")]
    [InlineData("demo", "!!str demo", "|\n  demo", ">-\n  demo", "\"d\\x65mo\"", "&name demo", "\n  demo # comment")]
    [InlineData("id: 2,", "id: &two 2,", "id: &two !!int '2' ,", "&key id: 2,", "\"id\":2,")]
    [InlineData("2000 }", "&many 2000 }", "&many 2000, }")]
    [InlineData("127.0.0.1:7201", "localhost:7201", "LocalHost:7201")]
    [InlineData("information", "info", "INFO", "Information")]
    [InlineData("cluster:", "\uFEFFcluster:", "%YAML 1.2\n---\ncluster:", "---\n---\n\"cluster\":", "x-any: [1]\ncluster:")]
    [InlineData("\n", "\r\n", "\r", " \t\n")]
    [InlineData("information\n", "information\n...\n", "information\n---\n", "information\n\u001A")]
    public void Every_spelling_has_one_meaning(string usual, params string[] others) =>
        Assert.All(others, other => Assert.Equal(Meaning(Parse(Good)), Meaning(Parse(With(usual, other)))));

    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16", false)]
    [InlineData("utf-16BE", false)]
    [InlineData("utf-32", true)]
    [InlineData("utf-32BE", false)]
    public void Every_encoding_of_YAML_is_read(string name, bool marked)
    {
        using var folder = new TemporaryFolder();
        var encoding = Encoding.GetEncoding(name);
        File.WriteAllBytes(folder["n1.yaml"], encoding.GetBytes((marked ? "\uFEFF" : "") + With(": data", ": /données")));
        Assert.Equal("/données", ConfigurationFile.Load(folder["n1.yaml"]).DataDirectory);
    }

    [Fact]
    public void The_API_listens_at_a_name_and_takes_it_for_a_remote_address()
    {
        Assert.Throws<ConfigurationException>(() => Parse(With("127.0.0.1:7201", "n1.example:7201")));
        ApiConfiguration api = Parse(With("127.0.0.1:7201", "n1.example:7201\n  allowPlainRemote: true")).Api;

        Assert.Equal(("n1.example", "http://n1.example:7201/"), (api.ListenName, api.Advertise.ToString()));
        Assert.Null(api.Anonymous);
        Assert.Equal("127.0.0.1:7201", ListenSockets.AddressOf(api with { ListenName = "localhost" }).ToString());
    }

    [Fact]
    public void Own_keys_win_over_merged_ones_and_earlier_merged_ones_over_later()
    {
        DaemonConfiguration read = Parse(Good + """
            x-first: &first { agent: ipmi, level: 2 }
            x-second: &second { <<: { targets: [n2] }, agent: manual, level: 3, name: unused }
            fencing:
              devices:
                - { name: a, <<: [*first, *second], parameters: &shared { plug: 010, port: ~ } }
                - { <<: *second, level: 4, parameters: { <<: *shared, port: "null" } }
            """);
        Assert.Equal(
            ["a ipmi 2 n2 [plug, 010] [port, ~]", "unused manual 4 n2 [plug, 010] [port, null]"],
            read.Devices.Select(
                each => $"{each.Name} {each.Agent} {each.Level} {each.Targets[0]} {string.Join(' ', each.Parameters)}"));
    }

    [Theory]
    [InlineData("node1.example.com")]
    [InlineData("NODE1")]
    [InlineData("db_1")]
    [InlineData("10.0.0.1")]
    public void A_name_is_taken_as_it_is_written(string name)
    {
        DaemonConfiguration read = Parse(With("n1", name).Replace("demo", name, StringComparison.Ordinal));
        Assert.Equal((name, name), (read.Cluster, read.Self.Name));
    }

    [Theory]
    [InlineData("  listen", "\tlisten", 11, "tab")]
    [InlineData("  socket", "\tsocket", 12, "tab")]
    [InlineData("  socket", "\u00A0\u00A0socket", 12, "no-break space")]
    [InlineData(": data", ": \"data", 8, "quote \" that opens here")]
    [InlineData(": demo", ": \"demo", 1, "quote \" that opens here")]
    [InlineData(": demo", ": 'demo", 1, "quote ' that opens here")]
    [InlineData(": demo", ": [demo", 1, "bracket [ that opens here")]
    [InlineData("7102\" }", "7102\"", 7, "bracket { that opens here")]
    [InlineData(": data", ": \u201Cdata\u201D", 8, "typographic quotes")]
    [InlineData(": data", ": \"C:\\data\"", 8, "backslash")]
    [InlineData(": data", ": d\uFFFDta", 8, "UTF-8")]
    [InlineData(": data", ": !env DATA", 8, "tag is not supported")]
    [InlineData(": data", ": *data", 8, "has no anchor")]
    [InlineData(": data", ": {{ folder }}", 8, "fill in")]
    [InlineData(": data", ": ~/data", 8, "begins with '~'")]
    [InlineData(": data", ": $HOME/data", 8, "has a variable")]
    [InlineData(": data", ": data\nnode: n2", 9, "'node' is given twice, first on line 2")]
    [InlineData(": data", ": data\n---", 9, "second YAML document")]
    [InlineData(": data", ": data\0", 8, "NUL byte")]
    [InlineData(": data", ":data", 8, "no space after the colon")]
    [InlineData(": data", " = data", 8, "INI or TOML")]
    [InlineData("cluster:", "```yaml\ncluster:", 1, "Markdown")]
    [InlineData(": demo", ": ''", 1, "cluster: is empty")]
    [InlineData("cluster: demo", "# converted\ntotem {\n  version: 2\n}", 2, "corosync.conf")]
    [InlineData(": 127.0.0.1:7101", ": [::1]:7101", 6, "must be quoted")]
    [InlineData("address: 127.0.0.1:7101", "addresses:\n    - 10.0.0.1:7101\n    - [fd00::1]:7101", 8, "must be quoted")]
    [InlineData("address: 127.0.0.1:7101", "addresses:\n    - 10.0.0.1:7101\n    - 10.0.0.2", 8, "is not an address")]
    [InlineData("127.0.0.1:7101", "2001:db8::10:1", 6, "without a port")]
    [InlineData("127.0.0.1:7101", "0.0.0.0:7101", 6, "wildcard")]
    [InlineData("127.0.0.1:7101", "'[::]:7101'", 6, "wildcard")]
    [InlineData("127.0.0.1:7101", "239.255.1.1:5405", 6, "multicast")]
    [InlineData("127.0.0.1:7101", "127.0.0.300:7101", 6, "no valid IP address")]
    [InlineData("127.0.0.1:7101", "127.0.0.1.5:7101", 6, "no valid IP address")]
    [InlineData("127.0.0.1:7101", "127.O.0.1:7101", 6, "no valid IP address")]
    [InlineData("127.0.0.1:7101", "127.0.0-1:7101", 6, "no valid IP address")]
    [InlineData("127.0.0.1:7102", "127.1:7101", 7, "given twice")]
    [InlineData("127.0.0.1:7201", "127.0.0.1:7101", 11, "port 7101, which is the peer port of n1")]
    [InlineData("127.0.0.1:7201", "'::1'", 11, "is not an address")]
    [InlineData("information", "info\nmembers: { socket: ./api.sock }", 21, "is api.socket too")]
    [InlineData("name: n2", "name: N1", 7, "'N1' differs from 'n1' only by case")]
    [InlineData("name: n2", "name: n2.example.", 7, "is not a name")]
    [InlineData("information", "info\nfencing: { devices: [{ name: a, agent: manual, targets: [N2] }] }", 21, "'n2' by case")]
    [InlineData("waitForAll", "wait_for_all", 14, "did you mean 'waitForAll'?")]
    [InlineData("lease:", "token:", 17, "did you mean 'timing.tolerance'?")]
    [InlineData("timing:", "timming:", 16, "did you mean 'timing'?")]
    [InlineData("900ms", "900ms\n  leaseMs: 800", 18, "same setting as 'lease' on line 17")]
    [InlineData("true", "1", 14, "true or false")]
    [InlineData("1.2", ".nan", 18, "must be a number")]
    [InlineData("2000", "2000.5", 19, "whole number")]
    [InlineData("2000", "5", 19, "limits.eventsRetained: ")]
    public void A_mistake_is_refused_once_with_its_line_and_cause(string from, string to, int line, string cause)
    {
        string message = Refusal(With(from, to));
        Assert.StartsWith($"/etc/n1.yaml:{line}: ", message, StringComparison.Ordinal);
        Assert.Contains(cause, message, StringComparison.Ordinal);
        Assert.DoesNotContain('\n', message);
    }

    [Theory]
    [InlineData("127.0.0.1:7101", "fd00::1:7101", ":6: nodes[0].address: 'fd00::1:7101' is read as \"[fd00::1]:7101\"")]
    [InlineData("127.0.0.1:7101", "10.0.1:7101", "is read as \"10.0.0.1:7101\"")]
    [InlineData("information", "info\nwatchdog: ~", ":21: watchdog: has no value, and still arms")]
    public void What_the_release_took_and_may_not_be_meant_is_taken_with_a_warning(string from, string to, string warning)
    {
        Assert.Contains(warning, Assert.Single(Parse(With(from, to)).Warnings), StringComparison.Ordinal);
        Assert.Empty(Parse(Good).Warnings);
    }

    [Theory]
    [InlineData("127.0.0.1:7101", "0.0.0.0:7101", "wildcard", "0.0.0.0:7101")]
    [InlineData("127.0.0.1:7101", "fd00::1:700", "without a port", "[fd00::1]:700")]
    [InlineData("address: 127.0.0.1:7101", "addresses: ['', 'a:1']", "is not an address", "<a:1>")]
    [InlineData("address: 127.0.0.1:7101", "addresses: ['10.0.0.1:1', '10.1:1']", "given twice", "<10.0.0.1:1,10.1:1>")]
    [InlineData("127.0.0.1:7201", "'::1'", "with a port", "[::1]:0")]
    [InlineData("127.0.0.1:7201", "127.0.0.1:7102", "peer port of n2", "127.0.0.1:7102")]
    [InlineData(": data", ": ~/data", "begins with '~'", "/~/data")]
    [InlineData("api.sock", "!path a.sock", "tag is not supported", "/a.sock")]
    [InlineData("api.sock", "\u201Ca\u201D", "typographic quotes", "/\u201Ca\u201D")]
    [InlineData("api.sock", "$X/a", "has a variable", "/$X/a")]
    public void What_the_release_took_is_refused_only_for_a_node_without_data(string from, string to, string cause, string kept)
    {
        using var folder = new TemporaryFolder();
        File.WriteAllText(folder["n1.yaml"], With(from, to) + "members: { socket: /m }");
        string data = Directory.CreateDirectory(folder[from == ": data" ? "~/data" : "data"]).FullName;
        string refusal = Assert.Throws<ConfigurationException>(() => ConfigurationFile.Load(folder["n1.yaml"])).Message;
        Assert.Contains(cause, refusal, StringComparison.Ordinal);

        File.WriteAllText(Path.Combine(data, "identity"), "cluster=demo\nnode=1\n");
        DaemonConfiguration read = ConfigurationFile.Load(folder["n1.yaml"]);
        Assert.Equal(refusal, Assert.Single(read.Warnings));
        Assert.Contains(kept, $"<{string.Join(',', read.Self.Addresses)}> {Meaning(read)}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("null")]
    [InlineData("Null")]
    [InlineData("NULL")]
    [InlineData("~")]
    public void A_parameter_that_looks_like_null_keeps_its_text(string text) => Assert.Equal(
        text,
        Parse($"{Good}fencing: {{ devices: [{{ name: a, agent: ipmi, targets: [n2], parameters: {{ user: {text} }} }}] }}")
            .Devices[0].Parameters["user"]);

    [Fact]
    public void What_is_beyond_a_limit_is_refused_with_the_limit()
    {
        Assert.Contains("the limit is 32 levels", Refusal($"a: {new string('[', 100_000)}"), StringComparison.Ordinal);
        Assert.Contains("the limit is 32 levels", Refusal("a: &a [*a]"), StringComparison.Ordinal);
        Assert.Contains("the limit is 32 levels", Refusal("a: &a { <<: *a }"), StringComparison.Ordinal);
        Assert.Contains("aliases expanded", Refusal(Tower("[x]", below => $"[{below}]")), StringComparison.Ordinal);
        Assert.Contains("aliases expanded", Refusal(Tower("{}", below => $"{{ <<: [{below}] }}")), StringComparison.Ordinal);
        Assert.Contains(
            "aliases expanded", Refusal(Tower(new string('x', 100_000), below => $"[{below}]")), StringComparison.Ordinal);

        static string Tower(string first, Func<string, string> level) => $"a0: &a0 {first}\n" + string.Concat(
            Enumerable.Range(1, 14).Select(
                at => $"a{at}: &a{at} {level(string.Join(", ", Enumerable.Repeat($"*a{at - 1}", 9)))}\n"));
    }

    private static string With(string from, string to) => Good.Replace(from, to, StringComparison.Ordinal);

    private static string Meaning(DaemonConfiguration read) =>
        $"{read.Cluster} {read.DataDirectory} {read.Api} {read.Timing} {read.Quorum} {read.Limits} {read.LogLevel}";

    private static string Refusal(string text) => Assert.Throws<ConfigurationException>(() => Parse(text)).Message;

    private static DaemonConfiguration Parse(string text) => ConfigurationFile.Parse(text, "/etc/n1.yaml");
}
