namespace Cluster.Fencing.Driver;

/// <summary>
/// Compares what two devices switch. A copied device reads "on" like its original, so no probe can find that mistake.
/// </summary>
internal static class SharedTargets
{
    /// <summary>
    /// The pairs of different targets, this device's first, for which both would switch the same machine or plug.
    /// </summary>
    public static IEnumerable<(string Own, string Other)> Between(
        FenceDevice device, FenceAgentDescription about, FenceDevice other, FenceAgentDescription? otherAbout) =>
        from own in Switched(device, about)
        join theirs in Switched(other, otherAbout) on own.Key equals theirs.Key
        where own.Target != theirs.Target
        select (own.Target, theirs.Target);

    /// <summary>Whether two devices can overlap at all.</summary>
    public static bool AreComparable(FenceDevice device, FenceDevice other) =>
        other.Name != device.Name && !other.Disabled && !device.Disabled && other.Agent == device.Agent;

    public static string Complaint(FenceDevice device, FenceDevice other, (string Own, string Other) targets) =>
        $"Fence device '{device.Name}': it would switch the same machine or plug for {targets.Own} as "
        + $"device '{other.Name}' does for {targets.Other}. "
        + "Neither gives evidence while that is so. Correct the address or plug of one of them.";

    // If the agent does not say what it switches, equal parameters with an equal plug are the same thing.
    private static IEnumerable<(string Target, string Key)> Switched(FenceDevice device, FenceAgentDescription? about)
    {
        if (about?.SwitchedByTarget is { } switched)
        {
            return switched.SelectMany(entry => entry.Value.Select(key => (entry.Key, key)));
        }

        string parameters =
            string.Join('\n', device.Parameters.Select(pair => $"{pair.Key}={pair.Value}").Order(StringComparer.Ordinal));
        return device.Plugs.SelectMany(
            entry => entry.Value.Select(plug => (entry.Key, $"{parameters}\n{FencePlugRules.Canonical(plug)}")));
    }
}
