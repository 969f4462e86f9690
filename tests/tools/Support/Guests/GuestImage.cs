using Cluster.Tests.Support;

namespace Cluster.Tests.DevCluster.Guests;

/// <summary>The kernels and tools that guests boot from, as <c>guest-image.sh</c> leaves them.</summary>
public static class GuestImage
{
    internal const string Emulator = "qemu-system-x86_64";

    /// <summary>The folder in <c>CLUSTER_GUESTS</c>, else <c>artifacts/guests</c> in the checkout.</summary>
    public static string Folder { get; } = Environment.GetEnvironmentVariable("CLUSTER_GUESTS") is { Length: > 0 } folder
        ? Path.GetFullPath(folder)
        : Path.Combine(ProgramPaths.Checkout ?? AppContext.BaseDirectory, "artifacts", "guests");

    /// <summary>The guests' root file system, as a folder on this machine.</summary>
    public static string Root => Path.Combine(Folder, "root");

    /// <summary>The kernel series that Debian 12 offers, and the newest of Debian 13's backports.</summary>
    public static IReadOnlyList<string> Kernels { get; } = [.. GuestLimits.Kernels, "7.3"];

    /// <summary>Null if guests can boot these kernels; else what is missing, and how to get it.</summary>
    public static string? Missing(params string[] kernels)
    {
        if (!Programs.Installed(Emulator, "mke2fs"))
        {
            return $"{Programs.Missing(Emulator, "mke2fs")}; install the packages qemu-system-x86 and e2fsprogs";
        }

        string[] parts = ["tools", .. kernels.Distinct().Select(kernel => $"kernel-{kernel}")];
        return parts.FirstOrDefault(part => !File.Exists(Path.Combine(Folder, $"{part}.stamp"))) is { } missing
            ? $"{Folder} lacks the guests' {missing}; in a checkout, './cluster guests' downloads them "
                + "(CLUSTER_GUESTS names another folder)"
            : null;
    }
}
