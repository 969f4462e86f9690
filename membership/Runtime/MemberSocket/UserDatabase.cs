using System.Globalization;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Runtime.MemberSocket;

/// <summary>The machine's users and groups, as its name service gives them (nsswitch.conf(5)). A lookup may block.</summary>
public static unsafe class UserDatabase
{
    /// <summary>The id that no group has: <c>(gid_t) -1</c>.</summary>
    internal const uint NoGroup = uint.MaxValue;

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
                Libc.NameEntry entry;
                if (Libc.getgrnam_r(name, &entry, buffer, (nuint)bytes, out nint found) != Libc.ERANGE)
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
                Libc.NameEntry entry;
                if (Libc.getpwuid_r(user, &entry, buffer, (nuint)bytes, out nint found) != Libc.ERANGE)
                {
                    return found == 0 ? null : Marshal.PtrToStringUTF8(entry.Name);
                }
            }
        }

        return null;
    }
}
