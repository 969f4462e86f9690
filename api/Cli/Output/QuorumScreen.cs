using System.Globalization;
using Cluster.Api.Contract;
using Cluster.Api.Planning;
using Spectre.Console;

namespace Cluster.Api.Cli.Output;

/// <summary>How quorum stands.</summary>
internal static class QuorumScreen
{
    public static void Write(IAnsiConsole console, ClusterDocument cluster)
    {
        QuorumDocument quorum = cluster.Quorum;
        console.MarkupLine(Line(quorum));
        HealthScreen.WriteAge(console, quorum);
        Nodes(console, "voters", quorum.Voters);
        NodeDocument[] voters = [.. cluster.Nodes.Where(node => node.Voting && node.Contact is not null)];
        Nodes(console, "heard", [.. voters.Where(node => node.Contact!.Kind != ContactKind.None).Select(Heard)]);
        Nodes(console, "not heard", [.. voters.Where(node => node.Contact!.Kind == ContactKind.None).Select(Heard)]);
        Nodes(console, "learners", LargeCluster.AreMany(quorum.Learners) ? [LargeCluster.Few(quorum.Learners)] : quorum.Learners);
        Nodes(console, "leaving the voters", quorum.Outgoing);
        Nodes(console, "waits for", quorum.Missing);
        Nodes(console, "left to an operator", quorum.LeftToOperator);
        if (quorum.Policy is { } policy)
        {
            string[] said =
            [
                policy.TwoNode == true ? "two-node" : "",
                policy.WaitForAll == true ? "wait-for-all" : "",
                policy.LastManStanding == true ? "last man standing" : "",
                $"without quorum {policy.NoQuorum}",
                $"up to {policy.VotersWanted} voters",
            ];
            console.MarkupLine($"  {"policy",-20}{Screen.Text(string.Join(", ", said.Where(each => each.Length > 0)))}");
        }

        HealthScreen.WriteProblems(console, cluster);
    }

    private static string Heard(NodeDocument node) =>
        node.Contact is { Kind: ContactKind.None, ForMs: null } ? node.Name : $"{node.Name} ({HealthScreen.Heard(node)})";

    private static void Nodes(IAnsiConsole console, string what, IReadOnlyList<string> names)
    {
        if (names.Count > 0)
        {
            console.MarkupLine($"  {what,-20}{Screen.Text(string.Join(' ', names))}");
        }
    }

    /// <summary>Quorum, leader and lease on one line, in markup.</summary>
    public static string Line(QuorumDocument quorum)
    {
        string state = quorum.Quorate ? "[green]quorate[/]" : "[red]no quorum[/]";
        string lease = quorum.Lease.Held
            ? string.Create(CultureInfo.InvariantCulture, $"lease held, {quorum.Lease.RemainingMs} ms left")
            : "[red]no lease[/]";

        // Without quorum, a daemon of 0.6.0 counts the votes of its last known state.
        string up = quorum is { Quorate: false, NotHeard: null } ? "?" : quorum.VotesUp.ToString(CultureInfo.InvariantCulture);
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{state}: {up} of {quorum.Votes} votes up, {quorum.Majority} needed; leader {Markup.Escape(Words.Safe(quorum.Leader ?? "none"))}, "
            + $"term {quorum.Term}; {lease}");
    }
}
