using System.Globalization;
using Cluster.Api.Cli.Output;
using Cluster.Recovery;

namespace Cluster.Api.Cli.Recovery;

/// <summary>What <c>recover</c> shows people.</summary>
internal static class SurvivorScreen
{
    /// <summary>What is in a survivor's folder.</summary>
    public static string Of(SurvivorReport report) => Words.Lines(
        Text($"{report.Directory}: node {report.Name} ({report.Node}) of cluster {report.Cluster}, recovery number {report.Founding}{(report.InUseBy is { } process ? Text($", in use by process {process}") : "")}"),
        Text($"  last entry {report.LastIndex} of term {report.LastTerm}; known to be committed through {report.CommittedThrough}; newest event {Time(report.NewestEventAt)}"),
        Text($"  voters {string.Join(", ", report.Voters)}; other nodes {string.Join(", ", report.Others)}"),
        "  With several survivors, use the one whose last entry has the highest term, then the highest index: run 'clusterctl recover DIR --check' on each.");

    /// <summary>What is lost, and what is vouched for.</summary>
    public static string Warning(SurvivorReport report, ulong after, bool allStopped) => Words.Lines(
        "",
        Text($"{report.Name} becomes the only voter of cluster {report.Cluster}. Changes committed after entry {report.LastIndex} are lost: settings, devices, added nodes and revoked tokens."),
        Text($"You confirm that the other voters ({string.Join(", ", report.Voters.Where(name => name != report.Name))}) are off, and that they will not come back with their old data."),
        allStopped ? "If they do come back, they must reach this node at once, or they can form a second cluster."
            : report.LeavesVotersOff ? "The recovered node fences them, and leaves them off."
            : "Disconnect their power, or disable clusterd there: the recovered node fences them, which by default powers them on again.",
        Text($"You confirm that no lock manager on {report.Name} has kept running since clusterd was stopped: its last changes may be missing from the log. Stop them all, or reboot the machine."),
        after == 0
            ? Text($"You confirm that the cluster was not recovered or restored since recovery number {report.Founding}. Otherwise give the last recovery number with --after.")
            : Text($"You confirm that {after} is the last recovery number that was used."),
        allStopped
            ? Text($"You confirm that nothing holds a lock on {string.Join(", ", report.Others)}: their locks are freed.")
            : "This does not release their locks: that happens when a fence device shows that they are off, or when you run 'clusterctl confirm' for each.");

    /// <summary>What was done, and what comes next.</summary>
    public static string Of(SurvivorReport report, SurvivorRecovery done, bool allStopped) => Words.Lines(
    [
        Text($"{report.Name} continues alone, from index {done.Start}. The previous log is kept in {done.FormerLog}."),
        Text($"The recovery number is {done.Founding}. Write it down: a later recovery or restore from older data needs the last such number as --after."),
        "Next:",
        Text($"  1. Start clusterd on {report.Name}, and check 'clusterctl status'."),
        .. report.WaitsForAll && done.Unproven.Count > 0 && (!report.LeavesVotersOff || report.Others.Except(report.Voters).Any())
            ? ["     It waits for all nodes (wait-for-all): 'clusterctl quorum assemble --force' continues without the lost ones."]
            : Array.Empty<string>(),
        done.Unproven.Count == 0
            ? "  2. No node has to be fenced or confirmed."
            : Text($"  2. These count as running until they are fenced, or confirmed with 'clusterctl confirm NODE': {string.Join(", ", done.Unproven)}."),
        allStopped
            ? "  3. Start the other nodes. Each daemon exits once, and joins with an empty log at its next start."
            : "  3. Other survivors, and lost nodes that are repaired: move their data folders away and start them; they receive the whole state.",
        "  4. Replace what is lost: 'clusterctl share NODE --replace', then 'clusterctl install' for the new machine. Then make a backup.",
    ]);

    private static string Time(DateTimeOffset? time) => time is { } at ? Text($"{at.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC") : "unknown";

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
