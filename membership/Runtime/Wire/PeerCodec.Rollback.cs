using Cluster.Consensus;

namespace Cluster.Runtime.Wire;

// What a message carries about rolled-back disks.
internal static partial class PeerCodec
{
    private static Remembered? ToWire(Recollection? recollection) => recollection is null ? null : new Remembered
    {
        Entries = { recollection.Receipts.Select(ToWire) },
        RolledBack = recollection.IsRolledBack,
        LastResort = recollection.IsLastResort,
    };

    private static HeldEntry ToWire(Receipt receipt) =>
        new() { Node = receipt.Node.Value, Index = receipt.Index.Value, Term = receipt.Term.Value };

    private static Recollection? RecollectionFrom(Remembered? wire) => wire is null ? null : new Recollection(
        [.. wire.Entries.Select(held => new Receipt(new NodeId(held.Node), new LogIndex(held.Index), new Term(held.Term)))],
        wire.RolledBack,
        wire.LastResort);
}
