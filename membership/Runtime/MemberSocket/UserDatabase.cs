using System.Globalization;
using System.Runtime.InteropServices;

namespace Cluster.Runtime.MemberSocket;

/// <summary>The machine's users and groups, as its name service gives them (nsswitch.conf(5)). A lookup may block.</summary>
public static unsafe partial class UserDatabase
{
    /// <summary>The id that no group has: <c>(gid_t) -1</c>.</summary>
    internal const uint NoGroup = uint.MaxValue;

    private const int BufferTooSmall = 34; // ERANGE
    private const int FirstBufferBytes = 1024;
    private const int MaxBufferBytes = 16 * 1024 * 1024;

    /// <summary>Finds the id of a group. A number stands for itself, whether or not a group has it.</summary>
    /// <returns>Null if there is no such group, or the name service fails.</returns>
    public static uint? FindGroup(string nameOrNumber) =>
        uint.TryParse(nameOrNumber, NumberStyles.None, CultureInfo.InvariantCulture, out uint id)
            ? id == NoGroup ? null : id
            : GroupNamed(nameOrNumber);

    /// <summary>Whether the group is the one that is named after the user, and not one that users share.</summary>
    internal static bool IsOwnGroup(uint user, uint group) => NameOf(user) is { } name && GroupNamed(name) == group;

    private static uint? GroupNamed(string name)
    {
        for (int bytes = FirstBufferBytes; bytes <= MaxBufferBytes; bytes *= 4)
        {
            fixed (byte* buffer = new byte[bytes])
            {
                Entry entry;
                if (GetGroup(name, &entry, buffer, (nuint)bytes, out nint found) != BufferTooSmall)
                {
                    return found == 0 ? null : entry.Id;
                }
            }
        }

        return null;
    }

    private static string? NameOf(uint user)
    {
        for (int bytes = FirstBufferBytes; bytes <= MaxBufferBytes; bytes *= 4)
        {
            fixed (byte* buffer = new byte[bytes])
            {
                Entry entry;
                if (GetUser(user, &entry, buffer, (nuint)bytes, out nint found) != BufferTooSmall)
                {
                    return found == 0 ? null : Marshal.PtrToStringUTF8(entry.Name);
                }
            }
        }

        return null;
    }

    [LibraryImport("libc", EntryPoint = "getgrnam_r", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetGroup(string name, Entry* entry, byte* buffer, nuint bytes, out nint found);

    [LibraryImport("libc", EntryPoint = "getpwuid_r")]
    private static partial int GetUser(uint user, Entry* entry, byte* buffer, nuint bytes, out nint found);

    /// <summary>How both <c>struct group</c> and <c>struct passwd</c> begin, with room for the rest of either.</summary>
    [StructLayout(LayoutKind.Sequential, Size = 64)]
    private struct Entry
    {
        public nint Name;
        public nint Password;
        public uint Id;
    }
}
