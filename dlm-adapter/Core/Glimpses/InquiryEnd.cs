namespace Cluster.Locks.Mastering;

/// <summary>How an inquiry ended.</summary>
public enum InquiryEnd : byte
{
    /// <summary>The lock is not held any more, or the lock space has ended.</summary>
    LockGone,

    /// <summary>The master answered.</summary>
    Reported,

    /// <summary>No master answered before the deadline.</summary>
    TimedOut,

    /// <summary>The master runs a release that takes no inquiries.</summary>
    MasterTooOld,
}
