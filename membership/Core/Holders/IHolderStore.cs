namespace Cluster.Membership;

/// <summary>The machine of a <see cref="HolderTable{THolder}"/>: its clock, processes and lasting files.</summary>
/// <typeparam name="THolder">What the daemon knows of a holder.</typeparam>
public interface IHolderStore<in THolder>
{
    /// <summary>The time since any fixed moment.</summary>
    TimeSpan Now { get; }

    /// <summary>True only if it is proven that nothing of the process runs.</summary>
    bool HasEnded(ProcessKey process);

    /// <summary>Stores a holder as one that is not evicted. Returns null, or why that has failed.</summary>
    string? TryWrite(THolder holder);

    /// <summary>This may fail, since a file too many only makes the next daemon wait for that process.</summary>
    void Delete(THolder holder);

    /// <summary>Stores that a holder is evicted, and starts the timeout of its policy.</summary>
    /// <param name="holder">The holder.</param>
    /// <param name="isLate">False once it has let go, has ended or is registered again.</param>
    void StartTimeout(THolder holder, Func<bool> isLate);
}
