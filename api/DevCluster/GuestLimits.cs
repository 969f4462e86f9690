namespace Cluster.Tests.DevCluster;

/// <summary>What the demo and the QEMU harness in <c>tests/tools/Support/Guests</c> must agree on.</summary>
public static class GuestLimits
{
    /// <summary>The kernel series that Debian 12 offers.</summary>
    public static IReadOnlyList<string> Kernels { get; } = ["6.1", "6.12"];

    /// <summary>How long one step may take under emulation.</summary>
    public static TimeSpan Step => TimeSpan.FromMinutes(ProgramPaths.AreNative ? 3 : 10);
}
