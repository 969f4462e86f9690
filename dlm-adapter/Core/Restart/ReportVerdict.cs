namespace Cluster.Locks.Hosting;

/// <summary>What follows from a <see cref="HolderReport"/>, once the sessions that it names are closed.</summary>
internal enum ReportVerdict
{
    /// <summary>Nothing. The tickets and the record of grants release the process when its last session has gone.</summary>
    Done,

    /// <summary>Only the process knows which sessions it has left with that member, so it must report again.</summary>
    Repeat,

    /// <summary>The process is released from the member.</summary>
    Release,
}
