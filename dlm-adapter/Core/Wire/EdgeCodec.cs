using Cluster.Membership;
using Google.Protobuf.Collections;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>Edges of the wait-for graph to and from their Protocol Buffers form.</summary>
internal static class EdgeCodec
{
    public static IEnumerable<Proto.WaitEdge> Write(IReadOnlyList<WaitEdge> edges)
    {
        Invariant.Check(edges.Count is > 0 and <= WaitEdge.MostInSearch, "a search has edges, and not too many");
        return edges.Select(Write);
    }

    public static IEnumerable<Proto.Blocker> Write(IReadOnlyList<LockBlocker> blockers)
    {
        Invariant.Check(blockers.Count <= LockMessageCodec.MaxBatch, "a batch of locks fits one message");
        return blockers.Select(Write);
    }

    public static LockBlocker[] Read(RepeatedField<Proto.Blocker> wire)
    {
        BodyReader.CheckBatch(wire.Count);
        return [.. wire.Select(Read)];
    }

    /// <param name="wire">The edges.</param>
    /// <param name="endsOpen">The last one, and only that, is without a blocker.</param>
    public static WaitEdge[] Read(RepeatedField<Proto.WaitEdge> wire, bool endsOpen)
    {
        if (wire.Count is 0 or > WaitEdge.MostInSearch)
        {
            throw BodyReader.Bad("number of edges", (ulong)wire.Count);
        }

        var edges = new WaitEdge[wire.Count];
        for (int i = 0; i < edges.Length; i++)
        {
            edges[i] = Read(wire[i]);
            if (edges[i].Blocker is null != (endsOpen && i == edges.Length - 1))
            {
                throw BodyReader.Bad("lack or surplus of a blocker at edge", (ulong)i);
            }
        }

        return edges;
    }

    private static Proto.WaitEdge Write(WaitEdge edge) => new()
    {
        Resource = edge.Resource.Text,
        Member = edge.Waiter.Owner.Value,
        Number = edge.Waiter.Number,
        Operation = edge.Operation,
        Wanted = (uint)edge.Wanted,
        Owner = edge.Owner ?? string.Empty,
        Priority = edge.Priority,
        Since = edge.Since.Ticks,
        Blocker = edge.Blocker is { } blocker ? Write(blocker) : null,
    };

    private static Proto.Blocker Write(LockBlocker blocker) => new()
    {
        Member = blocker.Id.Owner.Value,
        Number = blocker.Id.Number,
        Operation = blocker.Operation,
        Mode = (uint)blocker.Mode,
        BehindMember = blocker.Behind.Owner.Value,
        BehindNumber = blocker.Behind.Number,
        BehindOperation = blocker.BehindOperation,
    };

    private static WaitEdge Read(Proto.WaitEdge wire)
    {
        if (wire.Owner.Length > WaitTerms.MaxOwnerLength)
        {
            throw BodyReader.Bad("length of an owner's name", (ulong)wire.Owner.Length);
        }

        return new WaitEdge(
            BodyReader.Name(wire.Resource),
            Id(wire.Member, wire.Number),
            BodyReader.Operation(wire.Operation),
            BodyReader.Mode(wire.Wanted),
            wire.Owner.Length == 0 ? null : wire.Owner,
            wire.Priority,
            new TimeSpan(wire.Since),
            wire.Blocker is null ? null : Read(wire.Blocker));
    }

    private static LockBlocker Read(Proto.Blocker wire) => new(
        Id(wire.Member, wire.Number),
        BodyReader.Operation(wire.Operation),
        BodyReader.Mode(wire.Mode),
        new LockId(new MemberId(wire.BehindMember), wire.BehindNumber),
        wire.BehindOperation);

    private static LockId Id(ulong member, ulong number) =>
        new(new MemberId(BodyReader.Positive(member, "member")), BodyReader.Positive(number, "number"));
}
