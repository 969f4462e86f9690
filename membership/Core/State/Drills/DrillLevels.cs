using Cluster.Membership.Protocol;

namespace Cluster.Membership;

/// <summary>A node's fencing levels as a drill sees them: which devices, what they select, and whether they would work.</summary>
internal static class DrillLevels
{
    /// <summary>The levels of the cluster's devices if these name the node, and otherwise those of a daemon's file.</summary>
    public static List<DrillLevel> Of(NodeRecord node, FenceTopology topology, IEnumerable<DrillLevel> ofFile) =>
        topology.Names(node) ? [.. topology.LevelsOf(node).Select(level => Of(level, node, topology))] : [.. ofFile];

    /// <summary>The devices of a level in their present configuration; those that were removed are left out.</summary>
    public static IEnumerable<DeviceKey> KeysOf(DrillLevel level, FenceTopology topology) => level.IsOfFile
        ? level.Devices.Select(device => new DeviceKey(device.Name, IsOfFile: true, device.Selection))
        : level.Devices.Select(device => topology.FindDevice(device.Name)).OfType<FenceDeviceRecord>().Select(DeviceKey.Of);

    /// <summary>Whether a level still has the same devices, and these select the same.</summary>
    public static bool IsUnchanged(DrillLevel level, NodeRecord node, FenceTopology topology) =>
        Of(node, topology, level.IsOfFile ? [level] : []).Contains(level);

    /// <summary>A proof is about one machine and one configuration, and ends when a device is disproved.</summary>
    public static bool StillHolds(LevelProof proof, NodeRecord node, FenceTopology topology) =>
        IsUnchanged(proof.Level, node, topology)
        && proof.Identities.All(known => node.Identities.Contains(known, StringComparer.OrdinalIgnoreCase))
        && KeysOf(proof.Level, topology).All(key => TrustRules.Find(node, key).Standing != DeviceStanding.StandingDisproved);

    /// <summary>Whether a level only waits for a crash dump. A daemon reports such a level of its file as broken.</summary>
    public static bool IsPassive(DrillLevel level, NodeRecord node, ClusterState state) =>
        !level.IsOfFile
        && state.PathsTo(node.Id).Any(path => path.State.IsPassive && level.Devices.Any(device => device.Name == path.Device));

    /// <summary>Why a level would not work now; null if nothing speaks against it.</summary>
    public static string? WhyBroken(DrillLevel level, NodeRecord node, ClusterState state)
    {
        foreach (DeviceKey key in KeysOf(level, state.Topology))
        {
            if (TrustRules.Find(node, key).Standing >= DeviceStanding.StandingOffWhileRunning)
            {
                return $"{key.Name} is not trusted for {node.Name}";
            }
        }

        if (level.IsOfFile)
        {
            return level.Broken.Length > 0 ? level.Broken : null;
        }

        if (IsPassive(level, node, state))
        {
            return "it only waits for a crash dump, so drill a level that stops the node";
        }

        FenceLevel devices = new(level.Number, [.. level.Devices.Select(device => device.Name)]);
        bool?[] verdicts =
            [.. state.Nodes.Where(other => other != node).Select(other => state.CanCarryOut(other, devices, node.Id))];
        return verdicts.Contains(false) && !verdicts.Contains(true) ? "its probes fail" : null;
    }

    public static string Names(DrillLevel level) => string.Join(", ", level.Devices.Select(device => device.Name));

    private static DrillLevel Of(FenceLevel level, NodeRecord node, FenceTopology topology) => new()
    {
        Number = level.Number,
        Devices =
        {
            level.Devices.Order(StringComparer.Ordinal)
                .Select(name => new DrillDevice { Name = name, Selection = Selection(topology.FindDevice(name)!, node.Name) }),
        },
    };

    /// <summary>FNV-1a over what <see cref="TrustRules.SelectAlike"/> compares. Proofs store it, so never change it.</summary>
    private static ulong Selection(FenceDeviceRecord device, string node)
    {
        IEnumerable<string> parts =
        [
            device.Config.Agent,
            device.Matcher.ListedByDevice ? "listed" : "named",
            .. device.Config.Parameters.Select(parameter => $"{parameter.Name}={parameter.Value}"),
            .. device.PlugsOf(node),
        ];
        ulong hash = 14695981039346656037;
        foreach (char each in string.Join('\0', parts))
        {
            hash = unchecked((hash ^ each) * 1099511628211);
        }

        return hash;
    }
}
