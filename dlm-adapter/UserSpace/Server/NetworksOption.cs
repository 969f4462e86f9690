using System.CommandLine;
using System.Net;
using Cluster.Linux;
using Cluster.Locks.Hosting;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>
/// <c>--networks</c>. Its default depends on who chose <c>--listen</c>. An operator's address is a restriction, whereas
/// <c>clusterctl init</c> writes the node's first address, and in release 0.7.0 did so without this option.
/// </summary>
internal sealed class NetworksOption : Option<string?>
{
    // Set by lockd.service.
    private const string FileVariable = "LOCKD_ENV_FILE";
    private const string InitHeader = "# Written by 'clusterctl init'";

    public NetworksOption()
        : base("--networks")
    {
        Description = "all: also listen on the node's other addresses, with the port of --listen. listen: only on --listen. "
            + "Default: listen, unless 'clusterctl init' wrote the service's --listen.";
        AcceptOnlyFromAmong("all", "listen");
    }

    public ListenScope Read(ParseResult parsed, IPEndPoint listen) => ScopeOf(
        parsed.GetValue(this),
        listen,
        Environment.GetEnvironmentVariable(FileVariable) is { Length: > 0 } path ? BestEffort.ReadText(path) : null);

    /// <summary>Decides by the option's value, or else by the text of the service's <c>lockd.env</c>.</summary>
    internal static ListenScope ScopeOf(string? word, IPEndPoint listen, string? file) => word switch
    {
        "all" => ListenScope.Node,
        null when IsFromInit(listen, file ?? "") => ListenScope.NodeIfFirst,
        _ => ListenScope.Given,
    };

    private static bool IsFromInit(IPEndPoint listen, string file) => file.StartsWith(InitHeader, StringComparison.Ordinal)
        && file.Split('\n').Any(line => line.Split(' ', '"') is ["LOCKD_OPTIONS=", "--listen", var text, ..]
            && IPEndPoint.TryParse(text, out IPEndPoint? written) && written.Equals(listen));
}
