using Cluster.Membership;
using Cluster.Runtime;

namespace Cluster.Fencing.Driver;

/// <summary>
/// Asks <see cref="FailoverRules"/> about fabric devices that the replicated state can't recognize: those of plug-ins, and
/// those in a daemon's file.
/// </summary>
internal static class CutCheck
{
    /// <summary>Why one of two nodes must not use a level on its own; null if it may.</summary>
    public static async Task<FenceResult?> RefuseInRaceAsync(
        DeviceSource source, IEnumerable<string> level, CancellationToken cancellation) =>
        FailoverRules.MayRace(await MeansOfAsync(source, level, cancellation).ConfigureAwait(false))
            ? null
            : FenceResult.Failed(FenceFailure.OnlyCutsOff, $"Nothing was cut off: {FailoverRules.NoProofOfTwo}.");

    /// <summary>Why the target of a fabric device would not fail over; null if it would, or if the state can tell.</summary>
    public static async Task<FailoverObstacle?> ObstacleAsync(
        DeviceSource source, NodeRuntime runtime, FencePath path, CancellationToken cancellation)
    {
        if (!source.IsFile && source.View?.FindDevice(path.Device) is { } known && FailoverForecast.IsFabric(known.Config))
        {
            return null;
        }

        string target = path.Target;
        IEnumerable<IEnumerable<string>> levels = source.IsFile
            ? source.LevelsOf(target).Select(level => level.Select(device => device.Name))
            : (source.View?.FindTarget(target)?.Levels ?? []).Select(level => level.Devices.AsEnumerable());
        FenceMeans[] means =
            await Task.WhenAll(levels.Select(level => MeansOfAsync(source, level, cancellation))).ConfigureAwait(false);
        return await runtime.ReadAsync(
            (node, _) => node.State.FindNode(target) is { } record
                ? new FailoverForecast(node.State, node.Settings).ObstacleOf(record, means)
                : null,
            cancellation).ConfigureAwait(false);
    }

    private static async Task<FenceMeans> MeansOfAsync(
        DeviceSource source, IEnumerable<string> level, CancellationToken cancellation)
    {
        FenceMeans means = FenceMeans.None;
        foreach (string name in level)
        {
            try
            {
                FenceAgentDescription about = await source.Devices.DescribeAsync(name, cancellation).ConfigureAwait(false);
                means |= about.IsPassive
                    ? FenceMeans.CrashDump
                    : FailoverRules.MeansOf(source.Devices.Find(name)?.Agent, about.Kind == FenceAgentKind.Fabric);
            }
            catch (FenceConfigurationException)
            {
                // Its level switches nothing, and its own probe reports that.
            }
        }

        return means;
    }
}
