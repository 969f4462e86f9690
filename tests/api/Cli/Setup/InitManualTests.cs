using System.Text.RegularExpressions;
using Cluster.Api.Cli.Setup;
using Cluster.Api.Server.Configuration;
using Cluster.Tests.DevCluster;
using YamlDotNet.RepresentationModel;
using static Cluster.Api.Cli.Tests.SetupBench;

namespace Cluster.Api.Cli.Tests;

/// <summary>What the manual shows for a node's files can be given to <c>clusterctl init</c>.</summary>
public sealed class InitManualTests : IDisposable
{
    private const string OneNode = "cluster: prod\nnodes: [{ name: n1, address: 10.0.0.1 }]\n";

    /// <summary>The sections that a description has at its top, or spells in its own way.</summary>
    private static readonly string[] s_described =
        ["cluster", "node", "nodes", "joined", "dataDirectory", "consensus", "peerTls", "fencing", "watchdog", "poisonPill"];

    private readonly SetupBench _bench = new();

    private static string[] Sections =>
    [
        .. Regex.Matches(Page("reference/configuration.md").Split("## The node's own keys")[1].Split("\n## ")[0], @"\n\| `(\w+)")
            .Select(row => row.Groups[1].Value).Except(s_described),
    ];

    public void Dispose() => _bench.Dispose();

    [Fact]
    public void Every_option_of_lockd_arrives_with_every_value_that_is_shown()
    {
        IEnumerable<string> options = Regex.Matches(Page("reference/lockd.md"), @"\n\| `(--[\w-]+)")
            .Select(row => row.Groups[1].Value).Except(["--membership-socket", "--client-socket", "--grpc-socket"]);
        string manual = string.Concat(
            Directory.GetFiles(Path.Combine(RepositoryLayout.Root, "docs"), "*.md", SearchOption.AllDirectories).Select(Page));
        string[] shown =
        [
            .. Regex.Matches(manual, $@"({string.Join('|', options)})( '?[^\s`""'$\\]+|(?=`))")
                .Select(match => match.Value.Replace("'", "", StringComparison.Ordinal)).Append("--listen [::]:7300").Distinct(),
        ];

        Assert.Contains("--allow-space jobs-*", shown);
        Assert.All(shown, option =>
        {
            ClusterDescription cluster = Described($"{OneNode}lockd: {{ options: {YamlText.List(option.Split(' '))} }}");
            string line = NodeFiles.LockdOptions(cluster, cluster.Nodes[0])!;
            Assert.EndsWith($"{option}\"\n", line, StringComparison.Ordinal);
            Assert.Single(Regex.Matches(line, "--listen"));
        });
    }

    [Fact]
    public void Every_section_of_the_configuration_is_taken() => Assert.All(Sections, section =>
    {
        ClusterDescription cluster = Described($"{OneNode}daemon: {{ {section}: {{ key: value }} }}");
        Assert.Matches($@"\n{section}:[\s{{]+key: value", NodeFiles.Configuration(cluster, cluster.Nodes[0]));
    });

    [Fact]
    public async Task Every_example_of_a_section_is_installed_with_the_files_that_it_names()
    {
        string[] sections = Sections;
        ManualBlock[] examples = [.. ManualBlock.In("yaml").Where(block => sections.Contains(block.Code.Split(':')[0]))];
        Assert.NotEmpty(examples);
        foreach ((int number, ManualBlock example) in examples.Index())
        {
            string[] files = [.. Regex.Matches(example.Code, @"/etc/cluster/([\w./-]+)").Select(path => path.Groups[1].Value)];
            Array.ForEach(files, file => _bench.Write($"{number}/{file}", Password));
            YamlNode section = YamlFile.Parse(example.Code, example.Page)!;
            string description = _bench.Write($"{number}/cluster.yaml", $"{OneNode}daemon: {YamlText.Of(section)}");

            Succeeded(await _bench.InitAsync($"{number}/prod", "-f", description));
            Succeeded(await _bench.InstallAsync($"{number}/prod/n1.share", $"{number}/n1"));

            Assert.Equal("n1", ConfigurationFile.Load(_bench[$"{number}/n1/etc/cluster/clusterd.yaml"]).Self.Name);
            Assert.All(files, file => Assert.Equal(Password, File.ReadAllText(_bench[$"{number}/n1/etc/cluster/{file}"])));
        }
    }

    [Fact]
    public void An_address_is_given_to_one_node_and_not_to_all()
    {
        const string Nodes = """
            cluster: prod
            nodes:
              - { name: n1, address: 10.0.0.1, lockdOptions: [--listen, "10.1.0.1:7301"], daemon: { logLevel: debug } }
              - { name: n2, address: 10.0.0.2 }
            daemon: { logLevel: error }

            """;
        ClusterDescription cluster = Described(Nodes);
        string[] files =
            [.. cluster.Nodes.Select(node => NodeFiles.Configuration(cluster, node) + NodeFiles.LockdOptions(cluster, node))];

        Assert.Matches("(?s)logLevel: debug.*\"--space default --listen 10.1.0.1:7301\"", files[0]);
        Assert.Matches("(?s)logLevel: error.*\"--listen 10.0.0.2:7300 --space default\"", files[1]);
        Assert.Matches("fits only one node", Assert.Throws<ConfigurationException>(
            () => Described($"{Nodes}lockd: {{ options: ['--advertise=10.0.0.1:7300'] }}")).Message);
    }

    private static string Page(string path) => File.ReadAllText(Path.Combine(RepositoryLayout.Root, "docs", path));

    private static ClusterDescription Described(string text) => ClusterDescription.Of(YamlFile.Parse(text, "c.yaml"), "c.yaml");
}
