using System.Globalization;
using Cluster.Tests.DevCluster.Guests;

namespace Cluster.Kernel.Tests;

/// <summary>What the environment chooses for the tests in guests.</summary>
internal static class KernelSettings
{
    /// <summary><c>CLUSTER_KERNELS=6.1,6.12</c>; by default all that the image has.</summary>
    public static IReadOnlyList<string> Kernels =>
        Environment.GetEnvironmentVariable("CLUSTER_KERNELS") is { Length: > 0 } text
            ? [.. text.Split(',').Select(Known)]
            : GuestImage.Kernels;

    /// <summary><c>CLUSTER_FAILOVERS=10</c>: how many guests fail on each kernel.</summary>
    public static int Failovers => Environment.GetEnvironmentVariable("CLUSTER_FAILOVERS") switch
    {
        null or "" => 10,
        string text when int.TryParse(text, CultureInfo.InvariantCulture, out int count) && count > 0 => count,
        string text => throw new FormatException($"CLUSTER_FAILOVERS={text}: write a number, at least 1"),
    };

    private static string Known(string kernel) => GuestImage.Kernels.Contains(kernel)
        ? kernel
        : throw new FormatException($"CLUSTER_KERNELS names '{kernel}': choose from {string.Join(',', GuestImage.Kernels)}");
}
