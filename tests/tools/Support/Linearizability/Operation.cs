namespace Cluster.Linearizability;

/// <summary>One operation of a recorded history. It took effect at one moment between its call and its answer.</summary>
/// <param name="Key">What it was on. Keys are checked apart: a history is linearizable when that of each key is.</param>
/// <param name="Client">Who called it; for people only, the times say what ran side by side.</param>
/// <param name="Called">
/// When it was called, since the beginning of the recording. An operation that is called at the very moment at which another one
/// is answered counts as concurrent with it.
/// </param>
/// <param name="Answered">
/// When its answer came. Null: never, and it took effect at any moment after the call, or not at all.
/// </param>
/// <param name="Call">What was asked and answered, in the words of the specification.</param>
public sealed record Operation<TCall>(string Key, int Client, TimeSpan Called, TimeSpan? Answered, TCall Call)
    where TCall : notnull
{
    /// <inheritdoc/>
    public override string ToString()
    {
        string answered = Answered is { } at ? $"{at.TotalMilliseconds,10:F4}" : "     never";
        return $"{Called.TotalMilliseconds,10:F4} .. {answered} ms  client {Client}: {Call}";
    }
}
