using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using Cluster.Membership;

namespace Cluster.Fencing.Driver;

/// <summary>The devices of the cluster, or those of this daemon's file, with what probes and uses them.</summary>
internal sealed class DeviceSource(
    FenceDeviceSet devices, PathProber paths, bool isFile, Func<string, IReadOnlyList<string>, FenceProbe?, string?> unbound)
{
    private readonly ConditionalWeakTable<FenceDevice, ConcurrentDictionary<string, ulong>> _hashes = [];

    public FenceDeviceSet Devices => devices;

    public bool IsFile => isFile;

    public PathProber Paths => paths;

    public FenceExecutor Executor { get; } = new(devices);

    /// <summary>The newest view; null before the first.</summary>
    public FencingView? View { get; set; }

    /// <summary>
    /// Where only a few members probe a path: what the others have reported of it, in this daemon's configuration.
    /// </summary>
    public KnownPath[] ReportsOf(string name, string target) =>
        View is { Plan: not null } view && view.FindTarget(target) is { } node && KeyOf(name, target) is { } key
            ?
            [
                .. (isFile ? node.FilePaths : node.Paths)
                    .Where(path => path.Device == name && path.DeviceVersion == key.Version && path.Reporter != view.Self),
            ]
            : [];

    /// <summary>A prober's report that a device belongs to another machine. It stands in for a finding of this daemon.</summary>
    public KnownPath? ReportedWrong(string name, string target) =>
        Array.Find(ReportsOf(name, target), path => path.Failure == FenceDriver.Word(FenceFailure.WrongTarget));

    /// <summary>The devices of each level of a target, by their own level numbers.</summary>
    public IEnumerable<DeviceKey[]> LevelsOf(string target) => devices.Levels(target)
        .Select(level => devices.For(target, level).Select(device => KeyOf(device, target)).ToArray());

    /// <summary>A device in its present configuration; null if there is none of that name.</summary>
    public DeviceKey? KeyOf(string name, string target) => devices.Find(name) is { } device ? KeyOf(device, target) : null;

    /// <summary>Why a device that answered a probe like this might switch another machine; see <see cref="Placement"/>.</summary>
    public string? UnboundOf(string name, string target, FenceProbe? probe) =>
        unbound(target, paths.MachineOf(name, target).Identities, probe);

    /// <summary>What a device's agent says of it.</summary>
    /// <exception cref="FenceConfigurationException">The device can give no evidence for the target.</exception>
    public async Task<FenceAgentDescription> DescribeAsync(string name, string target, CancellationToken cancellation)
    {
        FenceAgentDescription about = await devices.DescribeAsync(name, cancellation).ConfigureAwait(false);
        if (ReadsState(about) && devices.Find(name) is { } device)
        {
            await RequireOwnAsync(device, about, target, cancellation).ConfigureAwait(false);
        }

        return isFile && about is { UnfencesAtJoin: true, OnRunsOnTarget: true }
            ? throw new FenceConfigurationException(
                $"Fence device '{name}' needs each node to unfence itself, which happens only for devices of the cluster. "
                + "Add it with 'clusterctl device add', and remove it from the configuration file.")
            : about;
    }

    /// <summary>Whether a device's evidence is a state that it reads. Self-fencing rests on time instead.</summary>
    public static bool ReadsState(FenceAgentDescription about) => about.Kind is FenceAgentKind.Power or FenceAgentKind.Fabric;

    /// <summary>The API refuses to add such a pair, but a change, a file or an earlier release can make one.</summary>
    private async Task RequireOwnAsync(
        FenceDevice device, FenceAgentDescription about, string target, CancellationToken cancellation)
    {
        foreach (FenceDevice other in devices.Devices.Where(other => SharedTargets.AreComparable(device, other)))
        {
            FenceAgentDescription otherAbout;
            try
            {
                otherAbout = await devices.DescribeAsync(other.Name, cancellation).ConfigureAwait(false);
            }
            catch (FenceConfigurationException)
            {
                // It switches nothing off, and has a complaint of its own.
                continue;
            }

            foreach ((string Own, string Other) targets in SharedTargets.Between(device, about, other, otherAbout))
            {
                if (targets.Own == target)
                {
                    throw new FenceConfigurationException(SharedTargets.Complaint(device, other, targets));
                }
            }
        }
    }

    private DeviceKey KeyOf(FenceDevice device, string target) => new(
        device.Name, isFile, isFile ? _hashes.GetValue(device, _ => new()).GetOrAdd(target, Hash, device) : device.Version);

    /// <summary>Covers what selects the machine, so that daemons with the same device in their files agree on it.</summary>
    private static ulong Hash(string target, FenceDevice device)
    {
        IEnumerable<string> parts =
        [
            device.Agent,
            .. device.Parameters.OrderBy(pair => pair.Key, StringComparer.Ordinal).Select(pair => $"{pair.Key}={pair.Value}"),
            .. device.PlugsOf(target),
        ];
        return BinaryPrimitives.ReadUInt64LittleEndian(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))));
    }
}
