using System.CommandLine;

namespace Cluster.Api.Cli.Help;

/// <summary>What takes the place of the words that an administrator knows from <c>pcs</c>.</summary>
internal static class PcsHints
{
    private static readonly (string Words, string Hint)[] s_hints =
    [
        ("resource resources", "Resources run in services: see 'clusterctl service --help'."),
        ("stonith", "Fence devices are under 'clusterctl device' and 'topology'. 'clusterctl fence NODE' fences a node."),
        ("standby", "To move everything off a node: clusterctl drain NODE --wait"),
        ("unstandby", "To let a drained node work again: clusterctl drain NODE --end"),
        ("cleanup refresh failcount", "To forget a service's failures and try it again: clusterctl service start SERVICE"),
        ("config cib", "To print settings, fence devices and services: clusterctl export"),
        ("property", "Properties are under 'clusterctl settings'. For maintenance-mode: clusterctl service unmanage SERVICE"),
        ("unmaintenance", "To end a node's maintenance: clusterctl maintenance NODE --end"),
        ("constraint location colocation order ban", "There are no constraints. A service's resources run together and in "
            + "their order, and its keys 'nodes' and 'prefer' place it: clusterctl service apply -f FILE"),
        ("clear", "A move leaves no constraint behind, so there is nothing to clear."),
        ("enable", "To start a service: clusterctl service start SERVICE. To enable a node: systemctl enable --now clusterd"),
        ("disable", "To stop a service: clusterctl service stop SERVICE"),
        ("create update", "Services and fence devices come from files: clusterctl service apply, clusterctl device apply"),
        ("delete", "Use 'remove': clusterctl service remove, clusterctl device remove, clusterctl nodes remove"),
        ("cluster setup", "To create a cluster: clusterctl init. To start a node: systemctl start clusterd. To stop all: "
            + "clusterctl shutdown"),
        ("node", "Nodes are under 'clusterctl nodes'; see also 'drain' and 'maintenance'."),
        ("host auth", "Nodes know each other by certificates, which 'clusterctl init' and 'share' issue."),
        ("level", "Fencing levels are under 'clusterctl topology'."),
        ("sbd", "A watchdog is set up in clusterd.yaml, and its shared disks with 'clusterctl disk'."),
        ("qdevice", "An arbiter takes the place of a quorum device: clusterctl nodes add --help"),
        ("alert", "Programs that run on events are hooks, set up in clusterd.yaml. 'clusterctl events -f' shows the events."),
        ("acl", "Access is by roles: clusterctl token issue --role, or clusterctl pki user"),
    ];

    /// <summary>One line for each such word that the command line does not take; the more specific word comes last.</summary>
    public static string[] For(ParseResult parsed) => parsed.Errors.Count == 0 ? [] :
    [
        .. from word in parsed.UnmatchedTokens.Take(2)
           from each in s_hints
           where each.Words.Split(' ').Contains(word)
           select $"'{word}' is a word of pcs. {each.Hint}",
    ];
}
