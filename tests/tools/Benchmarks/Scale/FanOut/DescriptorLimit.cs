using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Benchmarks.Scale.FanOut;

/// <summary>How many descriptors this process and those it starts may have open (getrlimit(2), RLIMIT_NOFILE).</summary>
internal static partial class DescriptorLimit
{
    private const int OpenFiles = 7;

    /// <summary>Sees to it that so many may be open; raises the hard limit where that is permitted (CAP_SYS_RESOURCE).</summary>
    /// <exception cref="InvalidOperationException">It is not; the message says what to do.</exception>
    public static void Require(ulong wanted)
    {
        if (Get(OpenFiles, out Limit limit) != 0 || limit.Soft >= wanted)
        {
            return;
        }

        Limit raised = new() { Soft = wanted, Hard = Math.Max(limit.Hard, wanted) };
        if (Set(OpenFiles, raised) != 0)
        {
            throw new InvalidOperationException(string.Create(
                CultureInfo.InvariantCulture,
                $"{wanted} open files are needed, {limit.Soft} are allowed, and the limit could not be raised: run as root, or `ulimit -Hn {wanted}` first, or ask for fewer subscribers"));
        }
    }

    [LibraryImport("libc", EntryPoint = "getrlimit")]
    private static partial int Get(int resource, out Limit limit);

    [LibraryImport("libc", EntryPoint = "setrlimit")]
    private static partial int Set(int resource, in Limit limit);

    [StructLayout(LayoutKind.Sequential)]
    private struct Limit
    {
        public ulong Soft;
        public ulong Hard;
    }
}
