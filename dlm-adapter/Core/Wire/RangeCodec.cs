using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.Mastering.Wire;

/// <summary>The range of a lock, to and from its Protocol Buffers form. Null stays null.</summary>
internal static class RangeCodec
{
    public static Proto.RangeTerms? Write(RangeTerms? terms)
    {
        if (terms is null)
        {
            return null;
        }

        var wire = new Proto.RangeTerms
        {
            First = terms.Range.First,
            Last = terms.Range.Last,
            Grows = terms.Grows,
            Family = terms.Family,
            Scope = terms.Scope,
            Process = terms.Process,
        };
        if (terms.Tests is LockMode tested)
        {
            wire.Tests = (uint)tested;
        }

        if (terms.Conflict is { } conflict)
        {
            wire.Conflict = new Proto.Conflict
            {
                Mode = (uint)conflict.Mode,
                First = conflict.Range.First,
                Last = conflict.Range.Last,
                Member = conflict.Member.Value,
                Node = conflict.Node.Value,
                Process = conflict.Process,
            };
        }

        return wire;
    }

    public static RangeTerms? Read(Proto.RangeTerms? wire) => wire is null ? null : new RangeTerms(Read(wire.First, wire.Last))
    {
        Grows = wire.Grows,
        Family = wire.Family,
        Scope = wire.Scope,
        Process = wire.Process,
        Tests = wire.HasTests ? BodyReader.Mode(wire.Tests) : null,
        Conflict = wire.Conflict is { } conflict ? Read(conflict) : null,
    };

    private static LockConflict Read(Proto.Conflict wire) => new(
        BodyReader.Mode(wire.Mode), Read(wire.First, wire.Last), new MemberId(wire.Member), new NodeId(wire.Node), wire.Process);

    private static LockRange Read(ulong first, ulong last) =>
        first <= last ? new LockRange(first, last) : throw BodyReader.Bad("last position of a range", last);
}
