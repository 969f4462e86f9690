namespace Cluster.Locks.LinuxKernel.Core;

/// <summary>Lock space names. Each character stands for one byte of the kernel's name.</summary>
internal static class SpaceNames
{
    /// <summary>The CRC-32 of <c>dlm:ls:NAME</c> and its NUL: the id that dlm_controld gives, and that tools show.</summary>
    public static uint IdOf(string name)
    {
        uint crc = uint.MaxValue;
        foreach (char character in $"dlm:ls:{name}\0")
        {
            crc ^= (byte)character;
            for (int bit = 0; bit < 8; bit++)
            {
                crc = (crc >> 1) ^ ((crc & 1) * 0xEDB88320);
            }
        }

        return ~crc;
    }

    /// <summary>Why the name can't be used beside the others, or null.</summary>
    public static string? Problem(string name, IEnumerable<string> others)
    {
        // sysfs shows a slash as '!', and configfs can't hold one.
        if (name.Any(character => character is < ' ' or > '~' or '!'))
        {
            return "its name must be printable ASCII without '/' and '!'";
        }

        uint id = IdOf(name);
        return others.FirstOrDefault(other => other != name && IdOf(other) == id) is { } twin
            ? $"its name has the same checksum as that of {twin}; rename one of them"
            : null;
    }
}
