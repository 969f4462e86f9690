using System.Globalization;
using Cluster.Linux;

namespace Cluster.Locks.LinuxKernel.Reporting;

/// <summary>How far the kernel's recovery is. The group does not show it: that is ready once all kernels are stopped.</summary>
internal static class KernelRecovery
{
    // Bits of recover_status. Each has a twin for "on all nodes", which only the node with the lowest id sets.
    private const int DirectoryDone = 0x04;
    private const int Done = 0x40;

    /// <summary>What a lock space that was started waits for; null once it has recovered.</summary>
    /// <param name="folder">The lock space in sysfs.</param>
    /// <param name="status">Names the nodes.</param>
    public static string? WaitsFor(string folder, SpaceStatus status)
    {
        if (Read(folder, "recover_status", NumberStyles.HexNumber) is not { } reached)
        {
            return $"the kernel, whose state can't be read from {folder}";
        }

        if ((reached & Done) != 0)
        {
            return null;
        }

        // The node that was asked last, which is the one that is being waited for.
        int? asked = Read(folder, "recover_nodeid", NumberStyles.Integer);
        string? peer = status.Nodes.FirstOrDefault(node => node.NodeId == asked && node.Member != status.Member).Name;
        string step = (reached & DirectoryDone) == 0 ? "members and directory" : "locks";
        return $"the kernel's recovery of {step}{(peer is null ? "" : $", with {peer} over TCP port 21064")}";
    }

    private static int? Read(string folder, string name, NumberStyles style)
    {
        string? text = BestEffort.ReadText(Path.Combine(folder, name));
        return int.TryParse(text, style, CultureInfo.InvariantCulture, out int value) ? value : null;
    }
}
