using Cluster.Consensus;
using Cluster.Membership;

namespace Cluster.Locks.UserSpace.Protocol;

/// <summary>The range of a lock, between the wire and the lock model. Null, a plain lock, stays null.</summary>
internal static class RangeProtocol
{
    public static ByteRange? ToWire(this RangeTerms? terms) => terms is null ? null : new ByteRange
    {
        First = terms.Range.First,
        Last = terms.Range.Last,
        Grow = terms.Grows,
        Family = terms.Family,
        Process = terms.Process,
        Tests = terms.Tests?.ToWire() ?? Mode.Unspecified,
        Conflict = terms.Conflict is not { } conflict ? null : new Conflict
        {
            Mode = conflict.Mode.ToWire(),
            First = conflict.Range.First,
            Last = conflict.Range.Last,
            Member = conflict.Member.Value,
            Node = conflict.Node.Value,
            Process = conflict.Process,
        },
    };

    /// <summary>Reads the range of a request, without checking that it is not empty. Only a grant has a conflict.</summary>
    /// <param name="wire">The range.</param>
    /// <param name="scope">In lockd, the session's number: each client numbers its families as it likes.</param>
    /// <param name="process">Reported as the holder's process if the range names none.</param>
    /// <exception cref="InvalidDataException">No such mode.</exception>
    public static RangeTerms? ToTerms(this ByteRange? wire, ulong scope = 0, int process = 0) =>
        wire is null ? null : new RangeTerms(new LockRange(wire.First, wire.Last))
        {
            Grows = wire.Grow,
            Family = wire.Family,
            Scope = wire.Family == 0 ? 0 : scope,
            Process = wire.Process == 0 ? process : wire.Process,
            Tests = wire.Tests == Mode.Unspecified ? null : wire.Tests.ToLockMode(),
        };

    /// <summary>Reads the range of a grant.</summary>
    /// <exception cref="InvalidDataException">No such mode.</exception>
    public static RangeTerms? ToGrantedTerms(this ByteRange? wire) =>
        wire?.Conflict is not { } conflict ? wire.ToTerms() : wire.ToTerms()! with
        {
            Conflict = new LockConflict(
                conflict.Mode.ToLockMode(),
                new LockRange(conflict.First, conflict.Last),
                new MemberId(conflict.Member),
                new NodeId(conflict.Node),
                conflict.Process),
        };
}
