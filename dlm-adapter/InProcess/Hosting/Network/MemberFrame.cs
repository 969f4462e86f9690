using System.Buffers.Binary;
using Cluster.Locks.Mastering.Wire;
using Cluster.Membership;
using Cluster.Transport;

namespace Cluster.Locks.Hosting;

/// <summary>A message on its way from one member to another, as <see cref="MemberNetwork"/> describes it.</summary>
internal sealed class MemberFrame(MemberId to, MemberId from, EncodedMessage message) : OutgoingFrame
{
    public override int Length => MemberNetwork.HeaderBytes + message.Length;

    public override void Write(Span<byte> body) => Write(to, from, message, body);

    public static void Write(MemberId to, MemberId from, in EncodedMessage message, Span<byte> body)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(body, to.Value);
        BinaryPrimitives.WriteUInt64LittleEndian(body[8..], from.Value);
        message.Write(body[MemberNetwork.HeaderBytes..]);
    }
}
