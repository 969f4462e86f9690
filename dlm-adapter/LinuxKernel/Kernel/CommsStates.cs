using System.Globalization;
using Cluster.Linux;
using Cluster.Locks.LinuxKernel.Core;

namespace Cluster.Locks.LinuxKernel.Kernel;

/// <summary>The states of the kernel's connections, in debugfs.</summary>
internal static class CommsStates
{
    private const uint Buckets = 32;

    /// <summary>
    /// The connection at which dlm_midcomms_shutdown stands, which goes through a hash table of node ids. The removal of any
    /// other node's entry would wait with it.
    /// </summary>
    public static Input.Lingers? Awaited(string space, string top = "/sys/kernel/debug/dlm/comms") => (
        from folder in BestEffort.Read(() => Directory.GetDirectories(top)) ?? []
        let node = uint.Parse(Path.GetFileName(folder), CultureInfo.InvariantCulture)
        let state = BestEffort.ReadText($"{folder}/state")?.Trim()
        where state is not (null or "CLOSED")
        orderby node % Buckets, state == "ESTABLISHED"
        select new Input.Lingers(space, node, WasHeard: state is not ("ESTABLISHED" or "FIN_WAIT1"))).FirstOrDefault();
}
