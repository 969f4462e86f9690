using System.Buffers.Binary;
using System.Runtime.InteropServices;
using Cluster.Linux;

namespace Cluster.Api.Server.Hosting;

/// <summary>
/// Opens the member socket, and only that, to the group of lock managers. A file has one group, and that is the admins', so the
/// second goes into its access control list (acl(5)). The kernel then refuses all others before they cost the daemon anything.
/// </summary>
internal static partial class MemberSocketAccess
{
    // The format of the attribute: linux/posix_acl_xattr.h and linux/posix_acl.h.
    private const uint AclVersion = 2;
    private const int EntryBytes = 8;
    private const ushort ReadAndWrite = 6;
    private const uint NoId = uint.MaxValue;

    private enum Tag : ushort
    {
        Owner = 0x01,
        OwningGroup = 0x04,
        NamedGroup = 0x08,
        Mask = 0x10,
        Others = 0x20,
    }

    /// <summary>Lets the group connect. A failure is only logged: the socket stays closed to it, and the node can vote.</summary>
    public static void Grant(string socket, uint group, ILogger log)
    {
        byte[] acl = AclWith(group);
        if (Libc.lsetxattr(socket, "system.posix_acl_access", acl, (nuint)acl.Length, flags: 0) != 0)
        {
            LogNotGranted(log, group, socket, Marshal.GetLastPInvokeErrorMessage());
        }
    }

    private static byte[] AclWith(uint group)
    {
        Tag[] tags = [Tag.Owner, Tag.OwningGroup, Tag.NamedGroup, Tag.Mask, Tag.Others];
        byte[] acl = new byte[sizeof(uint) + (tags.Length * EntryBytes)];
        BinaryPrimitives.WriteUInt32LittleEndian(acl, AclVersion);
        Span<byte> entry = acl.AsSpan(sizeof(uint));
        foreach (Tag tag in tags)
        {
            BinaryPrimitives.WriteUInt16LittleEndian(entry, (ushort)tag);
            BinaryPrimitives.WriteUInt16LittleEndian(entry[2..], tag == Tag.Others ? (ushort)0 : ReadAndWrite);
            BinaryPrimitives.WriteUInt32LittleEndian(entry[4..], tag == Tag.NamedGroup ? group : NoId);
            entry = entry[EntryBytes..];
        }

        return acl;
    }

    [LoggerMessage(
        5307,
        LogLevel.Error,
        "members.group: lock managers of group {Group} can't connect, because the access control list of {Socket} can't be set: "
            + "{Error}. Put members.socket on a file system with POSIX ACLs")]
    private static partial void LogNotGranted(ILogger log, uint group, string socket, string error);
}
