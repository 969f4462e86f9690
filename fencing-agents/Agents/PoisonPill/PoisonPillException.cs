namespace Cluster.Fencing.PoisonPill;

/// <summary>A device can't be used for poison pills. The message says which, what is wrong and what to do.</summary>
public sealed class PoisonPillException : Exception
{
    /// <summary>With a message for the operator.</summary>
    public PoisonPillException(string message)
        : base(message)
    {
    }

    /// <summary>The devices' errors, if all that is wrong is that too few can be read; otherwise null.</summary>
    public string? Unreadable { get; init; }
}
