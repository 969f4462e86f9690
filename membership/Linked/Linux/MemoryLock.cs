using System.Globalization;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;

namespace Cluster.Linux;

/// <summary>Keeps a daemon in memory, so that it never waits for a disk to read its own code or data.</summary>
[Microsoft.CodeAnalysis.Embedded]
internal static class MemoryLock
{
    /// <summary>
    /// Locks each page of this process from its first use, and all its code at once: the code that fences or recovers has not run
    /// before it is needed. Does nothing without CAP_IPC_LOCK or an unlimited RLIMIT_MEMLOCK. Children inherit no lock.
    /// </summary>
    public static void Engage()
    {
        // The runtime reserves many gigabytes of addresses, and each stack is larger than its use.
        if (Libc.mlockall(Libc.MCL_CURRENT | Libc.MCL_FUTURE | Libc.MCL_ONFAULT) != 0)
        {
            return;
        }

        // A development build maps the whole framework, and loads and compiles its code on first use anyway.
        if (RuntimeFeature.IsDynamicCodeCompiled)
        {
            return;
        }

        // Loads OpenSSL, which heartbeats and links use.
        _ = SHA256.HashData([]);
        foreach ((nuint from, nuint to) in CodeIn(BestEffort.ReadText("/proc/self/maps") ?? ""))
        {
            _ = Libc.mlock(from, to - from);
        }
    }

    /// <summary>The readable ranges of every file that has an executable one; proc_pid_maps(5).</summary>
    private static IEnumerable<(nuint From, nuint To)> CodeIn(string maps) =>
        from line in maps.Split('\n')
        select line.Split(' ', 6, StringSplitOptions.RemoveEmptyEntries) into fields
        where fields is [_, ['r', ..], _, _, not "0", _]
        group fields by fields[5] into mapped
        where mapped.Any(fields => fields[1][2] == 'x')
        from fields in mapped
        select fields[0].Split('-') into range
        select (Address(range[0]), Address(range[1]));

    private static nuint Address(string hex) => nuint.Parse(hex, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}
