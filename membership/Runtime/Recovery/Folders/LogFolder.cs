using Cluster.Consensus;
using Cluster.Membership;
using Cluster.Storage;

namespace Cluster.Recovery;

/// <summary>Has a log begin with a state that no voter made.</summary>
internal static class LogFolder
{
    /// <summary>
    /// Replaces the whole log by a state. One record of the log refers to the snapshot, which is on disk before; so after a crash at any moment the log is the old one or the new one.
    /// </summary>
    /// <param name="log">The log.</param>
    /// <param name="state">The state.</param>
    /// <param name="term">The term that the node is in from then on; zero for a founder, which has yet to begin.</param>
    /// <exception cref="SnapshotNotSavedException">There is no space for the snapshot; the log is the old one.</exception>
    /// <exception cref="LogFailedException">The disk failed.</exception>
    public static void BeginWith(WriteAheadLog log, RefoundedState state, Term term)
    {
        var meta = new SnapshotMeta(state.Index, term, state.Configuration, state.Bytes.Length, Crc32C.Of(state.Bytes));
        log.Snapshots.Save(new Snapshot(meta, state.Bytes));
        List<LogWrite> writes = [LogWrite.UseSnapshot(2, meta, state.Index.Next, replacesLog: true)];
        if (term != Term.Zero)
        {
            // First: by itself it does no more than an election that was lost.
            writes.Insert(0, LogWrite.SaveHardState(1, new HardState(term, NodeId.None)));
        }

        log.Write(writes);
        log.Sync();
    }
}
