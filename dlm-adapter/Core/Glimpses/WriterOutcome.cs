namespace Cluster.Locks.Mastering;

/// <summary>What came of asking a writer for its value. The numbers are those on the wire.</summary>
public enum WriterOutcome : byte
{
    /// <summary>No answer yet; or the holder does not have the grant that was named, not yet or not any more.</summary>
    Open,

    Answered,

    /// <summary>It did not answer in time.</summary>
    Silent,

    /// <summary>Its node, process or session has ended, or its callback threw.</summary>
    Failed,

    /// <summary>It runs a release that answers no glimpses.</summary>
    TooOld,
}
