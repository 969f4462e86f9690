using System.ComponentModel;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>Starts programs with a process group and a signal mask, which .NET's Process class can't.</summary>
internal static unsafe class Launch
{
    private const short WithGroup = 0x02;
    private const short WithDefaultSignals = 0x04;
    private const short WithMask = 0x08;

    /// <summary>Starts a child, which inherits the descriptors that this process inherited.</summary>
    /// <param name="program">Looked up in PATH, unless it has a slash.</param>
    /// <param name="arguments">Its name first.</param>
    /// <param name="variables">Its whole environment.</param>
    /// <param name="group">Its process group: null for this one's, 0 for a new one.</param>
    /// <param name="blocked">Its signal mask.</param>
    /// <exception cref="Win32Exception">It was not started.</exception>
    public static int Spawn(byte[] program, byte[][] arguments, byte[][] variables, int? group, int[] blocked)
    {
        using NativeStrings argv = new(arguments);
        using NativeStrings envp = new(variables);
        long* attributes = stackalloc long[64]; // posix_spawnattr_t has 336 bytes, and owns no memory.
        Check(Libc.posix_spawnattr_init(attributes));
        short flags = (short)(WithDefaultSignals | WithMask | (group is null ? 0 : WithGroup));
        Check(Libc.posix_spawnattr_setflags(attributes, flags));
        Check(Libc.posix_spawnattr_setpgroup(attributes, group ?? 0));
        Check(Libc.posix_spawnattr_setsigmask(attributes, Libc.SignalSet(blocked)));
        Check(Libc.posix_spawnattr_setsigdefault(attributes, Libc.SignalSet([Signals.Pipe]))); // The runtime ignores it.
        Check(Libc.posix_spawnp(out int process, [.. program, 0], null, attributes, argv.Pointers, envp.Pointers));
        return process;
    }

    /// <summary>Replaces this process; returns only with the reason for a failure.</summary>
    public static string Replace(byte[] path, byte[][] arguments, byte[][] variables)
    {
        using NativeStrings argv = new(arguments);
        using NativeStrings envp = new(variables);
        _ = Libc.execve([.. path, 0], argv.Pointers, envp.Pointers);
        return Marshal.GetLastPInvokeErrorMessage();
    }

    private static void Check(int error)
    {
        if (error != 0)
        {
            throw new Win32Exception(error);
        }
    }

    /// <summary>A list of C strings that ends with a null pointer.</summary>
    private sealed class NativeStrings(byte[][] strings) : IDisposable
    {
        public nint[] Pointers { get; } = [.. strings.Select(Copy), 0];

        public void Dispose() => Array.ForEach(Pointers, Marshal.FreeHGlobal);

        private static nint Copy(byte[] text)
        {
            nint copy = Marshal.AllocHGlobal(text.Length + 1);
            Marshal.Copy(text, 0, copy, text.Length);
            Marshal.WriteByte(copy, text.Length, 0);
            return copy;
        }
    }
}
