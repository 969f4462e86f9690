using System.Globalization;
using Cluster.Tests.DevCluster;

namespace Cluster.Benchmarks.Scale;

/// <summary>Finds a node's daemon among the machine's processes.</summary>
internal static class NodeProcess
{
    /// <summary>The number of the daemon's process; null when it does not run.</summary>
    public static int? Find(NodeDefinition node)
    {
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            try
            {
                if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out int process)
                    && File.ReadAllText(Path.Combine(folder, "comm")).Trim() == "clusterd"
                    && new FileInfo(Path.Combine(folder, "cwd")).LinkTarget == node.Folder)
                {
                    return process;
                }
            }
            catch (IOException)
            {
                // It ended meanwhile.
            }
        }

        return null;
    }
}
