namespace Cluster.Locks.Contract;

/// <summary>The result of <see cref="ILockSpace.GlimpseAsync"/>.</summary>
public sealed class LockGlimpse
{
    internal static readonly TimeSpan MaxTimeout = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan DefaultTimeout = TimeSpan.FromSeconds(1);

    internal LockGlimpse(
        ReadOnlyMemory<byte> stored, bool isStoredValid, IReadOnlyList<GlimpsedWriter> writers, bool hasMoreWriters)
    {
        GlimpsedWriter? newest = writers.FirstOrDefault(writer => !writer.Value.IsEmpty);
        Stored = stored;
        IsStoredValid = isStoredValid;
        Writers = writers;
        HasMoreWriters = hasMoreWriters;
        Value = newest?.Value ?? stored;
        IsCurrent = (newest?.IsValueValid ?? isStoredValid) && !hasMoreWriters
            && writers.All(writer => writer.Outcome == GlimpseOutcome.Answered);
    }

    /// <summary>The value of the newest writer that answered with one; else the value block that the master stores.</summary>
    public ReadOnlyMemory<byte> Value { get; }

    /// <summary>
    /// True if <see cref="Value"/> was the present value at some moment during the glimpse. False if it is marked as not valid,
    /// or a writer did not answer: see <see cref="Writers"/>.
    /// </summary>
    public bool IsCurrent { get; }

    /// <summary>The holders in PW or EX, the newest grant first. Only range locks allow more than one.</summary>
    public IReadOnlyList<GlimpsedWriter> Writers { get; }

    /// <summary>True if there are more than the 128 writers that a glimpse asks.</summary>
    public bool HasMoreWriters { get; }

    internal ReadOnlyMemory<byte> Stored { get; }

    internal bool IsStoredValid { get; }

    /// <exception cref="ArgumentException">The timeout is out of its bounds.</exception>
    internal static TimeSpan CheckTimeout(TimeSpan? timeout) => timeout is not { } given ? DefaultTimeout
        : given > TimeSpan.Zero && given <= MaxTimeout ? given
        : throw new ArgumentException($"a glimpse's timeout is positive and at most a minute, not {given}", nameof(timeout));
}
