using System.Runtime.InteropServices;

namespace Cluster.Linux;

// The calling process and its machine.
internal static unsafe partial class Libc
{
    public const int MCL_CURRENT = 1;
    public const int MCL_FUTURE = 2;
    public const int MCL_ONFAULT = 4;
    public const int SCHED_RR = 2;
    public const int SCHED_RESET_ON_FORK = 0x40000000;

    [LibraryImport(Library)]
    public static partial int getpgrp();

    [LibraryImport(Library)]
    public static partial int getpgid(int process);

    [LibraryImport(Library)]
    public static partial int setpgid(int process, int group);

    [LibraryImport(Library)]
    public static partial int setsid();

    [LibraryImport(Library, SetLastError = true)]
    public static partial int prctl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [LibraryImport(Library)]
    public static partial int sched_setscheduler(int thread, int policy, int* priority);

    [LibraryImport(Library)]
    public static partial int madvise(nuint from, nuint bytes, int advice);

    [LibraryImport(Library)]
    public static partial int mlock(nuint from, nuint bytes);

    [LibraryImport(Library)]
    public static partial int mlockall(int flags);

    [LibraryImport(Library)]
    public static partial void _exit(int code);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int reboot(int command);
}
