namespace Cluster.Locks.Contract;

/// <summary>What came of asking one writer for its value.</summary>
public enum GlimpseOutcome
{
    /// <summary>It answered.</summary>
    Answered,

    /// <summary>It did not answer within the glimpse's timeout. It still holds its lock.</summary>
    Silent,

    /// <summary>
    /// Its node is down, its session has ended, its lock is an orphan, or its <see cref="LockRequestOptions.OnGlimpse"/> threw.
    /// </summary>
    Failed,

    /// <summary>Its program or its lockd does not answer glimpses, as in release 0.6.0.</summary>
    TooOld,
}
