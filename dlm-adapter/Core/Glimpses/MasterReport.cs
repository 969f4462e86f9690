namespace Cluster.Locks.Mastering;

/// <summary>A master's answer to an inquiry. Only the parts that belong to its <see cref="InquiryTopic"/> are set.</summary>
public sealed record MasterReport
{
    /// <summary>With a value block each, this many fit one message of lockd.</summary>
    public const int MaxWriters = 128;

    /// <summary>The most tokens that one inquiry reserves.</summary>
    public const int MaxTokens = 4096;

    /// <summary>The locks in PW or EX, the newest grant first.</summary>
    public IReadOnlyList<Writer> Writers { get; init; } = [];

    /// <summary>There are more than <see cref="MaxWriters"/>.</summary>
    public bool HasMoreWriters { get; init; }

    /// <summary>The value block that the master stores.</summary>
    public ValueContents Value { get; init; }

    public bool IsValueValid { get; init; }

    /// <summary>A mode that waits for the lock; NL if none does.</summary>
    public LockMode Blocked { get; init; }

    /// <summary>The first of the reserved tokens, which follow each other; none if the master refused.</summary>
    public FencingToken FirstToken { get; init; }
}
