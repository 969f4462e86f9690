using System.Globalization;
using System.Runtime.InteropServices;
using System.Text;
using Cluster.Api.Cli.Http;
using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>This process's arguments and environment as bytes: as strings they would lose whatever is not UTF-8.</summary>
internal static unsafe class OwnProcess
{
    private const int SetProcessName = 15;

    public static string Path => Environment.ProcessPath!;

    /// <summary>The start in clock ticks since boot.</summary>
    public static ulong StartTicks() => ProcessStat.Read("/proc/self").StartTicks;

    /// <summary>The capabilities that a program started from here keeps, one bit each (capabilities(7)).</summary>
    public static ulong AmbientCapabilities() => File.ReadLines("/proc/self/status")
        .Where(line => line.StartsWith("CapAmb:", StringComparison.Ordinal))
        .Select(line => ulong.Parse(line.Split(':')[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture))
        .FirstOrDefault();

    public static byte[][] Arguments()
    {
        byte[] line = File.ReadAllBytes("/proc/self/cmdline");
        List<byte[]> arguments = [];
        foreach (Range argument in new ReadOnlySpan<byte>(line, 0, line.Length - 1).Split((byte)0))
        {
            arguments.Add(line[argument]);
        }

        return [.. arguments];
    }

    /// <summary>The environment with some variables replaced, or removed if their value is null.</summary>
    public static byte[][] Variables(params (string Name, string? Value)[] changes)
    {
        List<byte[]> variables = [];
        byte** next = *(byte***)NativeLibrary.GetExport(NativeLibrary.GetMainProgramHandle(), "environ");
        for (; next != null && *next != null; next++)
        {
            variables.Add(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(*next).ToArray());
        }

        foreach ((string name, string? value) in changes)
        {
            byte[] start = Encoding.UTF8.GetBytes($"{name}=");
            variables.RemoveAll(variable => variable.AsSpan().StartsWith(start));
            if (value is not null)
            {
                variables.Add([.. start, .. Encoding.UTF8.GetBytes(value)]);
            }
        }

        return [.. variables];
    }

    /// <summary>
    /// Returns only in a process that started with <see cref="Signals.Blocked"/> blocked. The runtime's threads exist before
    /// Main and inherit their mask, so the program is executed again to have it in all of them. The native program is spared
    /// that by start-lock.c, if "lock" is its first argument.
    /// </summary>
    public static void RestartWithSignalsBlocked()
    {
        if (Signals.Block())
        {
            string problem = Launch.Replace(Encoding.UTF8.GetBytes(Path), Arguments(), Variables());
            throw new CliException(LockJob.Failed, $"Can't execute {Path}: {problem}.");
        }
    }

    /// <summary>The name that ps and <c>clusterctl locks</c> show. For the main thread.</summary>
    public static void SetName(string name)
    {
        fixed (byte* text = Encoding.UTF8.GetBytes(name + '\0'))
        {
            Libc.Check(Libc.prctl(SetProcessName, (nuint)text, 0, 0, 0));
        }
    }
}
