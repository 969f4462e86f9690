namespace Cluster.Locks.Hosting;

/// <summary>What a block of the record holds. The numbers are stored; none is 0, so that zeroed memory is no block.</summary>
internal enum RecordKind : byte
{
    Free = 1,
    Registration = 2,
    Session = 3,
    Lock = 4,

    /// <summary>See <see cref="GrantRecord.WritesBriefly"/>.</summary>
    BriefLock = 5,
}
