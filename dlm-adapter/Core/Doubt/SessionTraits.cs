namespace Cluster.Locks.Hosting;

/// <summary>What a session's client does when its connection has ended. The numbers are stored.</summary>
[Flags]
internal enum SessionTraits : byte
{
    /// <summary>It takes its locks for lost, and has no means to report that: a client of release 0.6.0.</summary>
    None = 0,

    /// <summary>It keeps its locks, and replays them.</summary>
    Resumes = 1 << 0,

    /// <summary>It reports when it has stopped using its locks.</summary>
    Reports = 1 << 1,

    /// <summary>It expects an answer to its goodbye.</summary>
    ConfirmsGoodbye = 1 << 2,
}
