using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Runtime;

namespace Cluster.Api.Server.Settings;

/// <summary>Logs, once after a start, the file's warnings and each of its settings that is not in force.</summary>
internal static partial class FileSettingsWarning
{
    /// <summary>How many looks a node without quorum gets to replay its log, before what it knows is taken as it is.</summary>
    private const int LooksToReplay = 6;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(500);

    /// <summary>Ends when the node has had quorum and the cluster's settings, or stops.</summary>
    public static async Task RunAsync(
        DaemonConfiguration configuration, NodeRuntime runtime, ILogger log, CancellationToken cancellation)
    {
        foreach (string warning in configuration.Warnings)
        {
            LogWarning(log, warning);
        }

        FileSettings file = configuration.Settings;
        HashSet<SettingDifference> logged = [];
        try
        {
            for (long looks = 0; file.Lines.Count > 0; looks++)
            {
                // A node that knows its incarnation has applied the log up to its join.
                bool isQuorate = runtime.IsQuorate && runtime.Status.Incarnation.Value != 0;
                if (isQuorate || looks >= LooksToReplay)
                {
                    (SettingsView view, NodeNumbers nodes) = await runtime.ReadAsync(
                        (node, _) => (
                            SettingsView.Of(node, node.State),
                            new NodeNumbers([.. node.State.Nodes.Select(each => (each.Id, each.Name))])),
                        cancellation).ConfigureAwait(false);
                    foreach (SettingDifference each in file.Differences(view, nodes).Where(logged.Add))
                    {
                        LogDiffers(
                            log,
                            each.Place,
                            SettingsKeys.WithoutUnit(each.Key),
                            SettingsKeys.WithUnit(each.Key, each.InFile),
                            SettingsKeys.WithUnit(each.Key, each.InForce));
                    }

                    if (isQuorate && view.Version > 0)
                    {
                        return;
                    }
                }

                await Task.Delay(s_pause, cancellation).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or RuntimeStoppedException)
        {
            // The daemon is stopping.
        }
    }

    [LoggerMessage(5340, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger log, string warning);

    [LoggerMessage(
        5341,
        LogLevel.Warning,
        "{Place}: {Key} is {InFile} in the file, but {InForce} is in force. The file counts only at bootstrap: "
        + "change the setting with 'clusterctl settings set', or remove it from the file")]
    private static partial void LogDiffers(ILogger log, string place, string key, string inFile, string inForce);
}
