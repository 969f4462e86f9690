namespace Cluster.Api.Archive;

/// <summary>Why the archive can't be used.</summary>
public enum ArchiveFault
{
    /// <summary>The database is not reached, restarts, is full or too slow: it will do again by itself, or when somebody has mended it.</summary>
    Unavailable,

    /// <summary>The schema is not one that this release, cluster or configuration can use: somebody has to decide.</summary>
    Unusable,

    /// <summary>Another node writes with a newer term: this one was deposed.</summary>
    Deposed,

    /// <summary>The archive does not stand where the writer left it. It looks again, and goes on from there.</summary>
    Moved,
}
