namespace Cluster.DotNext;

/// <summary>
/// Each takes back one repair of stock DotNext, so that a test can show that it is needed. Never set in production.
/// </summary>
[Flags]
internal enum DotNextMutations
{
    None = 0,

    /// <summary>A follower acknowledges entries before they are synced.</summary>
    AcknowledgesBeforeSync = 1,

    /// <summary>An append that overlaps the log truncates it, conflict or not.</summary>
    TruncatesOnOverlap = 2,

    /// <summary>A follower that needs a snapshot counts towards the commit index with the snapshot's.</summary>
    CountsSnapshots = 4,

    /// <summary>A voter that has restarted votes at once.</summary>
    VotesAtStart = 8,

    /// <summary>A leader answers a read without asking a majority.</summary>
    ReadsUnconfirmed = 16,

    /// <summary>The answer to a heartbeat waits for the disk.</summary>
    HeartbeatsWaitForDisk = 32,

    /// <summary>An election waits for every voter's answer or timeout.</summary>
    WaitsForAllVotes = 64,

    /// <summary>A voter that has answered a heartbeat votes as soon as DotNext's own timer lets it.</summary>
    VotesWithinPromise = 128,

    /// <summary>Every election has one election timeout, however slow the disks are.</summary>
    NeverWaitsLonger = 256,
}
