using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Doctor.Checks;

/// <summary>
/// Ways between the leader and the other nodes that are up. Only these carry heartbeats.
/// </summary>
internal static class LinksCheck
{
    /// <summary>Many heartbeats long, whatever the profile.</summary>
    private const long LongestSilenceMs = 10_000;

    private const string Remedy = "check the network and firewalls on that path, for TCP and UDP; both ends log why they refuse each other";

    public static string Fine(Examination examination) => examination.Cluster.Nodes.Any(node => node.Suspect is not null)
        ? "the leader and the nodes that are not suspect reach each other"
        : "the leader and the other nodes reach each other";

    public static IEnumerable<Finding> Run(Examination examination)
    {
        string? leader = examination.Cluster.Quorum.Leader;
        HashSet<string> up =
            [.. from node in examination.Cluster.Nodes where node is { State: NodeState.Up, Suspect: null } select node.Name];
        return examination.Reports.SelectMany(report => report.Links
            .Where(link => up.Contains(link.Node) && (report.Node == leader || link.Node == leader))
            .Where(link => !report.Cluster.Attention.Any(item => item.Subject == link.Node && Judgements.CheckOf(item.Cause) == "links"))
            .SelectMany(link => Of(report.Node, link, report.Node == leader)));
    }

    private static IEnumerable<Finding> Of(string from, LinkDocument link, bool leads)
    {
        if (!link.Connected && !link.Paths.Any(Works))
        {
            yield return new Finding(Severity.Warning, $"{from} does not reach {link.Node}{Because(link.Paths.Select(path => path.LastError).FirstOrDefault(each => each is not null))}", Remedy);
        }
        else if (leads)
        {
            // Only the leader is sure to use every path all the time.
            foreach (PathDocument path in link.Paths.Where(path => !Works(path)))
            {
                yield return new Finding(Severity.Warning, $"{from} reaches {link.Node}, but not over {path.Address}{Because(path.LastError)}", Remedy);
            }
        }
    }

    private static bool Works(PathDocument path) => path.Connected || path.LastHeardMs < LongestSilenceMs;

    private static string Because(string? why) => why is null ? "" : $": {why}";
}
