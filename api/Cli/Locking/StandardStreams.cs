using System.Text;
using Cluster.Linux;

namespace Cluster.Api.Cli.Locking;

/// <summary>Standard streams that may be closed, full or hung up. None of that may end a process that guards a lock.</summary>
internal static class StandardStreams
{
    /// <summary>A writer that drops what it can't write.</summary>
    public static TextWriter Open(int descriptor)
    {
        // A closed one is filled, so that no pipe or socket gets its number. The command finds it closed again.
        for (int standard = 0; standard <= 2; standard++)
        {
            if (Libc.fcntl(standard, Libc.F_GETFD, 0) < 0)
            {
                _ = Libc.open("/dev/null", Libc.O_RDWR | Libc.O_CLOEXEC);
            }
        }

        // With close-on-exec it was not inherited, and may be a file of the runtime's.
        return Libc.fcntl(descriptor, Libc.F_GETFD, 0) == 0 ? new Writer(descriptor) : TextWriter.Null;
    }

    private sealed class Writer(int descriptor) : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void WriteLine(string? value) => Write(value + NewLine);

        public override unsafe void Write(string? value)
        {
            byte[] text = Encoding.GetBytes(value ?? "");
            fixed (byte* bytes = text)
            {
                for (nint at = 0, count = 1; count > 0 && at < text.Length; at += count)
                {
                    count = Libc.write(descriptor, bytes + at, (nuint)(text.Length - at));
                }
            }
        }
    }
}
