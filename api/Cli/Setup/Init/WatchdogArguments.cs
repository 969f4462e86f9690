using System.CommandLine;
using Cluster.Api.Cli.Http;
using Cluster.Membership;

namespace Cluster.Api.Cli.Setup;

/// <summary>
/// The options of <c>clusterctl init</c> that let each node fence itself. A machine that loses its power takes its BMC along, so
/// only a watchdog then gives evidence without an operator.
/// </summary>
internal sealed class WatchdogArguments
{
    private readonly Option<string?> _device = new("--watchdog")
    {
        Description = "Arm this watchdog, such as /dev/watchdog, on each node but an arbiter, as a fencing level after IPMI. A "
            + "node then fails over even if its BMC is dead too. But every node is reset if the cluster loses its quorum.",
        HelpName = "DEVICE",
    };

    private readonly Option<string?> _module = new("--watchdog-module")
    {
        Description = "The watchdog's driver, such as ipmi_watchdog or softdog, which the daemon then loads.",
        HelpName = "NAME",
    };

    public Option[] Options => [_device, _module];

    /// <summary>The section <c>watchdog</c> of a node's description.</summary>
    /// <exception cref="CliException">The options are wrong.</exception>
    public string Section(ParseResult result) => (result.GetValue(_device), result.GetValue(_module)) switch
    {
        (null, null) => "false",
        (['/', ..] device, null) => $"{{ device: {YamlText.Quoted(device)} }}",
        (['/', ..] device, { } module) => $"{{ device: {YamlText.Quoted(device)}, module: {YamlText.Quoted(module)} }}",
        _ => throw new CliException(ExitCode.Usage, "--watchdog needs a device, as in --watchdog /dev/watchdog."),
    };

    /// <summary>Adds a device for each node with a watchdog, one each because an action blocks its device for long.</summary>
    /// <param name="text">The fencing file with the BMCs; null for none.</param>
    /// <param name="cluster">The cluster.</param>
    public static string? AddDevices(string? text, ClusterDescription cluster)
    {
        string[] devices =
        [
            .. from node in cluster.Nodes
               where node.Watchdog is not null
               let name = NodeRules.IsName($"dog-{node.Name}") ? $"dog-{node.Name}" : $"dog.{node.Id}"
               select $"  - name: {YamlText.Scalar(name)}\n    agent: watchdog\n    targets: {YamlText.List([node.Name])}\n"
                   + "    level: 2\n",
        ];
        return devices.Length == 0 ? text : (text ?? IpmiArguments.FileHead) + string.Concat(devices);
    }
}
