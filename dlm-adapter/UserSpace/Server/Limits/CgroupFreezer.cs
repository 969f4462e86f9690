using Cluster.Linux;

namespace Cluster.Locks.UserSpace.Server;

/// <summary>Finds processes that are frozen, as by <c>docker pause</c>. In /proc they only seem to sleep.</summary>
internal static class CgroupFreezer
{
    /// <summary>False also if that can't be read. The state of a cgroup includes that of its ancestors.</summary>
    /// <param name="process">Its folder in /proc.</param>
    /// <param name="root">Where the hierarchies are mounted.</param>
    public static bool IsFrozen(string process, string root = "/sys/fs/cgroup") =>
        Array.Exists(LinesOf($"{process}/cgroup"), line => line.Split(':', 3) switch
        {
            [_, "freezer", var group] => LinesOf($"{root}/freezer{group}/freezer.state") is ["FROZEN"],
            [_, "", var group] => IsFrozenInV2($"{root}{group}") || IsFrozenInV2($"{root}/unified{group}"),
            _ => false,
        });

    private static bool IsFrozenInV2(string group) => LinesOf($"{group}/cgroup.events").Contains("frozen 1");

    private static string[] LinesOf(string path) => File.Exists(path) ? BestEffort.Read(() => File.ReadAllLines(path)) ?? [] : [];
}
