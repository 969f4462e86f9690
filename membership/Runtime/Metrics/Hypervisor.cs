using System.Runtime.Intrinsics.X86;
using Cluster.Linux;

namespace Cluster.Runtime.Metrics;

/// <summary>Whether this machine is virtual. Only advice depends on it.</summary>
internal static class Hypervisor
{
    private static readonly string[] s_products = ["KVM", "QEMU", "VMware", "Virtual", "Compute Engine", "OpenStack"];

    /// <summary>On x86, hypervisors set bit 31 of ECX in CPUID leaf 1. Elsewhere the firmware's product name has to do.</summary>
    public static bool IsPresent => X86Base.IsSupported
        ? X86Base.CpuId(1, 0).Ecx < 0
        : BestEffort.ReadText("/sys/class/dmi/id/product_name") is { } product
            && s_products.Any(known => product.Contains(known, StringComparison.Ordinal));
}
