using System.Globalization;
using Cluster.Api.Contract;

namespace Cluster.Api.Cli.Joining;

/// <summary>Says what a machine that joins still lacks, so that its daemon can fence others and be fenced.</summary>
internal static class FencingNeeds
{
    private const string FileScheme = "file:";

    /// <summary>One sentence for each thing; empty when nothing is missing, or the daemon that answered does not say.</summary>
    /// <param name="answer">What was answered.</param>
    /// <param name="own">What the operator said.</param>
    /// <param name="configuration">The configuration that was written: references are taken from its folder.</param>
    public static IReadOnlyList<string> Of(JoinDocument answer, LocalFencing own, string configuration)
    {
        if (answer.Fencing is not { } there)
        {
            return [];
        }

        var needs = new List<string>();
        string node = answer.Node.Name;
        if (there.Devices.Count == 0)
        {
            needs.Add($"No fence device of the cluster names {node}, so it can't be fenced. Add one: clusterctl device add ... --targets {node}");
        }

        string[] missing = [.. there.Secrets.Where(reference => !IsHere(reference, configuration))];
        if (missing.Length > 0)
        {
            needs.Add($"Fence devices of the cluster need these secrets on this machine; copy them from {there.From}: {string.Join(", ", missing)}");
        }

        if (there.FileTargets.Count > 0)
        {
            needs.Add($"{string.Join(", ", there.FileTargets)} can be fenced only by devices of {there.From}'s own file: make them devices of the cluster (clusterctl device add), "
                + "or copy fencing.devices, because the leader uses its own file");
        }

        if (there.PlugIns is { } plugIns && own.PlugIns is null)
        {
            needs.Add($"{there.From} loads fencing plug-ins from {plugIns}: copy them and set fencing.plugIns (--plug-ins)");
        }

        if (there.WatchdogTimeoutMs is { } timeout && own.Watchdog is null)
        {
            needs.Add(string.Create(
                CultureInfo.InvariantCulture, $"{there.From} uses a watchdog ({timeout / 1000.0:0.###} s), and {node} does not: add --watchdog, if its machine has one"));
        }

        if (there.PoisonPillDevices.Count > 0 && own.PoisonPillDevices.Count == 0)
        {
            needs.Add($"{there.From} reads poison pills from {string.Join(", ", there.PoisonPillDevices)}, and {node} does not: add --poison-pill");
        }

        return needs;
    }

    // What stands in the daemon's environment or in its credentials can't be seen from here.
    private static bool IsHere(string reference, string configuration) =>
        reference.StartsWith(FileScheme, StringComparison.Ordinal)
        && File.Exists(Path.GetFullPath(reference[FileScheme.Length..], Path.GetDirectoryName(configuration)!));
}
