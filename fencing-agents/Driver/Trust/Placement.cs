using System.Collections.ObjectModel;

namespace Cluster.Fencing.Driver;

/// <summary>
/// A device belongs to a machine, and a scheduler chooses the machine of a pod. So a device is used for such a node only if the
/// node runs on the machine that is named for it, or the device reports the identity of the machine on which it runs (S9). Pure.
/// </summary>
/// <param name="Machines">By scheduled node, the machine to which its devices belong; empty if none is named.</param>
/// <param name="IsPinned">Whether the scheduler can put these nodes nowhere else.</param>
internal sealed record Placement(IReadOnlyDictionary<string, string> Machines, bool IsPinned)
{
    private const string Setting = "machines.nodes in the chart's values (outside the chart: CLUSTER_PLACEMENT)";

    public static Placement None { get; } = new(ReadOnlyDictionary<string, string>.Empty, IsPinned: false);

    /// <summary>Why a device might switch another machine than the node's, and what to do; null if it can be used.</summary>
    /// <param name="node">The node's name.</param>
    /// <param name="runsOn">The machine that its newest incarnation has published.</param>
    /// <param name="identities">That machine's own UUID and serial numbers.</param>
    /// <param name="probe">What the device reported; null if nothing.</param>
    public string? Doubt(string node, MachineName? runsOn, IReadOnlyList<string> identities, FenceProbe? probe)
    {
        string? named = Machines.GetValueOrDefault(node);
        bool isBound = runsOn is { } machine
            ? machine == MachineName.Of(string.IsNullOrEmpty(named) ? node : named)
            : named is null || (IsPinned && named.Length > 0);

        // A match with a parameter of the device is "good" too, but shows nothing about where the node runs.
        if (isBound || (probe is { Identity: ProbeVerdict.Good } && MachineIdentity.IsAmong(probe.SeenIdentity, identities)))
        {
            return null;
        }

        if (string.IsNullOrEmpty(named))
        {
            string now = runsOn is null ? "" : $" (now {runsOn})";
            return $"A scheduler chooses the machine of {node}{now}, and nothing shows that the device belongs to it. "
                + $"Set {Setting}, and give each pod the devices of its machine.";
        }

        return runsOn is null
            ? $"{node} has not reported its machine, so it may not run on {named}. Start it with clusterd 0.8.0 or later."
            : $"{node} runs on {runsOn}, but its devices are those of {named}. "
                + $"Move it there, or correct its devices and {Setting}.";
    }
}
