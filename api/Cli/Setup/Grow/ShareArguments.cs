using System.CommandLine;
using Cluster.Api.Cli.Commands;
using Cluster.Api.Cli.Commands.Fencing;
using Cluster.Api.Cli.Commands.Nodes;
using Cluster.Api.Cli.Http;
using Cluster.Transport.Security;

namespace Cluster.Api.Cli.Setup;

/// <summary>The arguments of <c>clusterctl share</c> that describe the node.</summary>
internal sealed class ShareArguments
{
    private readonly Argument<string> _node = new("node")
    {
        Description = "The node with its address, as for 'clusterctl init'. With --replace, a name alone keeps the addresses.",
        HelpName = "NODE=ADDRESS",
    };

    private readonly Option<bool> _replace = new("--replace")
    {
        Description = "Remove the node of this name, which must be fenced or have left, and keep its votes, labels and devices.",
    };

    private readonly Option<string?> _bmc = new("--ipmi")
    {
        Description = "Fence the node by IPMI, through the BMC at HOST or HOST:PORT.",
        HelpName = "BMC",
    };

    private readonly Option<string?> _user = new("--ipmi-user")
    {
        Description = "The user at that BMC. Default: as at the other BMCs.",
        HelpName = "USER",
    };

    private readonly Option<string?> _password = new("--ipmi-password-file")
    {
        Description = "File with that user's password, which needs --ssh for every running member. Default: as at the others.",
        HelpName = "FILE",
    };

    private readonly Option<string[]> _parameters = new("--ipmi-param")
    {
        Description = "A further parameter of the IPMI device, such as privilege=administrator; may be repeated.",
        HelpName = "NAME=VALUE",
    };

    private readonly Option<string?> _watchdog = new("--watchdog")
    {
        Description = "The node's watchdog, or 'none' for neither a watchdog nor poison pills. Default: as on the member.",
        HelpName = "DEVICE",
    };

    private readonly Option<string[]> _identities = new("--identity")
    {
        Description = "The machine's UUID or serial number; may be repeated. Default: read from its firmware.",
        HelpName = "TEXT",
    };

    private readonly Option<string[]> _labels = NodeOptions.Labels();
    private readonly Option<bool> _arbiter = NodeOptions.Arbiter();
    private readonly Option<string?> _who = CommonOptions.WhoOption();

    public void AddTo(Command command)
    {
        command.Add(_node);
        Array.ForEach<Option>(
            [_replace, _bmc, _user, _password, _parameters, _watchdog, _identities, _labels, _arbiter, _who], command.Add);
    }

    /// <exception cref="CliException">The arguments are wrong, or the password can't be read.</exception>
    public ShareRequest Read(ParseResult result, string authority, CliConsole console)
    {
        string[] node = result.GetRequiredValue(_node).Split('=', 2);
        string[] addresses = node.Length > 1 ? DeviceOptions.Split(node[1]) : [];
        string? fault = !PeerName.IsName(node[0]) || node[0] == "ca"
                ? $"'{node[0]}' can't name a node. Use {PeerName.NameRule}, and not 'ca'."
            : node.Length > 1 && addresses.Length == 0 ? $"{node[0]} has no address. Write {node[0]}=HOST."
            : result.GetValue(_watchdog) is not (null or "none" or ['/', ..])
                ? "--watchdog takes a device, such as /dev/watchdog, or 'none'."
            : null;
        return fault is not null ? throw new CliException(ExitCode.Usage, fault) : new ShareRequest
        {
            Who = CommonOptions.Who(result, _who, console),
            Name = node[0],
            Addresses = addresses,
            Authority = authority,
            Identities = result.GetValue(_identities) ?? [],
            Ipmi = ReadIpmi(result, node[0]),
            Password = result.GetValue(_password) is { } file ? SharedSecrets.Read(file) : null,
            Labels = NodeOptions.LabelsOf(result.GetValue(_labels)),
            IsArbiter = result.GetValue(_arbiter),
            Replaces = result.GetValue(_replace),
            Watchdog = result.GetValue(_watchdog),
        };
    }

    private Dictionary<string, string> ReadIpmi(ParseResult result, string node)
    {
        if (result.GetValue(_bmc) is not { } bmc)
        {
            Option[] dependent = [_user, _password, _parameters];
            return dependent.FirstOrDefault(option => result.GetResult(option) is { Implicit: false }) is { } idle
                ? throw new CliException(ExitCode.Usage, $"{idle.Name} needs the BMC's address: add --ipmi BMC.")
                : [];
        }

        // NODE=BMC is how init takes it.
        Dictionary<string, string> parameters = new(
            IpmiArguments.AddressOf(node, bmc.StartsWith($"{node}=", StringComparison.Ordinal) ? bmc[(node.Length + 1)..] : bmc)
                .Concat(IpmiArguments.Further(result.GetValue(_parameters) ?? [])));
        if (result.GetValue(_user) is { } user)
        {
            parameters["user"] = user;
        }

        return parameters;
    }
}
