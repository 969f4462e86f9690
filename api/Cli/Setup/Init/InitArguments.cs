using System.CommandLine;
using System.Text.RegularExpressions;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Http;
using Cluster.Api.Planning.Input;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// A cluster as the command line describes it. It is turned into the text of a description, so one reader validates both.
/// </summary>
internal sealed partial class InitArguments
{
    private const string Source = "arguments";

    private readonly Argument<string?> _cluster = new("cluster")
    {
        Description = "The cluster's name.",
        HelpName = "CLUSTER",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Argument<string[]> _nodes = new("nodes")
    {
        Description = "Each node with its address, HOST or HOST:PORT (default port: 7100); for several networks "
            + "n1=10.0.0.1,10.1.0.1. A name alone is also the host name.",
        HelpName = "NODE=ADDRESS",
    };

    private readonly Option<string[]> _arbiters = new("--arbiter")
    {
        Description = "One of the nodes, which votes but runs no lock manager; may be repeated.",
        HelpName = "NODE",
    };

    private readonly Option<string[]> _spaces = new("--space")
    {
        Description = "A lock space that lockd serves; may be repeated. Default: one named 'default'.",
        HelpName = "NAME",
    };

    private readonly Option<bool> _noLockd = new("--no-lockd") { Description = "Do not configure or start lockd." };

    private readonly Option<bool> _remoteApi = new("--remote-api")
    {
        Description = "Serve the API by HTTPS on each node's address. Default: by HTTP on loopback only.",
    };

    private readonly IpmiArguments _ipmi = new();
    private readonly WatchdogArguments _watchdog = new();

    private Option[] Options => [.. _ipmi.Options, .. _watchdog.Options, _arbiters, _spaces, _noLockd, _remoteApi];

    public void AddTo(Command command)
    {
        command.Add(_cluster);
        command.Add(_nodes);
        Array.ForEach(Options, command.Add);
    }

    public bool AreGiven(ParseResult result) =>
        result.GetValue(_cluster) is not null || Options.Any(option => result.GetResult(option) is { Implicit: false });

    /// <exception cref="CliException">The arguments are wrong, or a password can't be read.</exception>
    public ClusterInput Read(ParseResult result, CliConsole console)
    {
        if (result.GetValue(_cluster) is not { } cluster || result.GetValue(_nodes) is not { Length: > 0 } nodes
            || cluster.Contains('=', StringComparison.Ordinal))
        {
            throw new CliException(
                ExitCode.Usage,
                "Name the cluster and its nodes, as in 'clusterctl init prod n1=10.0.0.1 n2=10.0.0.2 n3=10.0.0.3', "
                + "or use --file.");
        }

        if (nodes.Prepend(cluster).FirstOrDefault(each => each.StartsWith('-')) is { } unknown)
        {
            // The parser takes an unknown option for a node. Its value is not repeated, as it may be a password.
            throw new CliException(ExitCode.Usage, $"{unknown.Split('=')[0]} is not an option. See 'clusterctl init --help'.");
        }

        string[] arbiters = result.GetValue(_arbiters) ?? [];
        string[] spaces = result.GetValue(_spaces) ?? [];
        if (result.GetValue(_noLockd) && spaces.Length > 0)
        {
            throw new CliException(ExitCode.Usage, "--space needs lockd. Remove it, or remove --no-lockd.");
        }

        string[] lines =
        [
            $"cluster: {YamlText.Quoted(cluster)}",
            "nodes:",
            .. nodes.Select(node => node.Split('=', 2)).Select(parts =>
                $"  - {{ name: {YamlText.Quoted(parts[0])}, addresses: {YamlText.List(DeviceOptions.Split(parts[^1]))}, "
                + (arbiters.Contains(parts[0]) ? "arbiter: true }" : $"watchdog: {_watchdog.Section(result)} }}")),
            $"lockd: {(result.GetValue(_noLockd) ? "false" : $"{{ spaces: {YamlText.List(spaces)} }}")}",
            $"api: {{ remote: {Flag(result.GetValue(_remoteApi))} }}",
        ];
        try
        {
            ClusterDescription description = ClusterDescription.Of(YamlFile.Parse(string.Join('\n', lines), Source), Source);
            RequireNodes("--arbiter", arbiters, description);
            var secrets = new SharedSecrets();
            string? text = WatchdogArguments.AddDevices(_ipmi.Read(result, description, secrets, console), description);
            return new ClusterInput(
                description, text is null ? null : FencingFile.Of(YamlFile.Parse(text, Source), Source), text, secrets);
        }
        catch (ConfigurationException error)
        {
            throw new CliException(ExitCode.Usage, Place().Replace(error.Message, ""));
        }
    }

    /// <exception cref="CliException">A name is not among the nodes.</exception>
    public static void RequireNodes(string option, IEnumerable<string> names, ClusterDescription description)
    {
        string[] nodes = [.. description.Nodes.Select(node => node.Name)];
        if (names.Except(nodes).FirstOrDefault() is { } unknown)
        {
            throw new CliException(ExitCode.Usage, $"{option} names '{unknown}', but the nodes are {string.Join(", ", nodes)}.");
        }
    }

    private static string Flag(bool value) => value ? "true" : "false";

    /// <summary>The line and list index in a text that the user never sees.</summary>
    [GeneratedRegex($@"^{Source}(:\d+)*: |(?<=^{Source}(:\d+)*: \w+)\[\d+\]", RegexOptions.Multiline)]
    private static partial Regex Place();
}
