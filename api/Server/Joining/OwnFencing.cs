using Cluster.Api.Contract;
using Cluster.Api.Server.Configuration;
using Cluster.Fencing;
using Cluster.Fencing.Driver;
using Cluster.Membership.Protocol;

namespace Cluster.Api.Server.Joining;

/// <summary>What is this machine's own of fencing, and stands in no state of the cluster.</summary>
/// <param name="PlugIns">The folder of plug-ins; null for none.</param>
/// <param name="WatchdogTimeout">The timeout of its watchdog; null without one.</param>
/// <param name="PoisonPillDevices">The shared block devices on which it looks for pills.</param>
internal sealed record OwnFencing(string? PlugIns, TimeSpan? WatchdogTimeout, IReadOnlyList<string> PoisonPillDevices)
{
    public static OwnFencing Of(DaemonConfiguration configuration) =>
        new(configuration.PlugIns, configuration.Watchdog?.Timeout, configuration.PoisonPill?.Devices ?? []);

    /// <summary>What a node that joins is told.</summary>
    public JoinFencing Tell(FencingView view, FenceEngine engine, string node) => new()
    {
        From = view.Self,
        Devices = [.. (view.FindTarget(node)?.Levels ?? []).SelectMany(level => level.Devices).Distinct(StringComparer.Ordinal)],
        Secrets =
        [
            .. view.Devices.SelectMany(device => device.Config.Parameters).Select((DeviceParameter parameter) => parameter.Value)
                .Where(SecretSource.IsReference).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal),
        ],
        FileTargets = [.. view.Targets.Where(target => !target.IsOfCluster && engine.FileDevices.Levels(target.Node.Name).Count > 0).Select(target => target.Node.Name)],
        PlugIns = PlugIns,
        WatchdogTimeoutMs = (long?)WatchdogTimeout?.TotalMilliseconds,
        PoisonPillDevices = PoisonPillDevices,
    };
}
